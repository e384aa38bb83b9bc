using Tsdb.InfluxQL.Storage;
using Tsdb.Model.Schema;
using Tsdb.Query;
using Tsdb.Tables.Storage;

namespace Tsdb.InfluxQL;

/// <summary>The parameters of an InfluxQL request.</summary>
public sealed record InfluxQueryParameters
{
    /// <summary>The database of the statements that name none. Series that were written without a database are in <c>tsdb</c>.</summary>
    public string? Database { get; init; }

    /// <summary>The retention policy of the statements that name none; null for the default policy.</summary>
    public string? RetentionPolicy { get; init; }

    /// <summary>The values of the bound parameters, by name without the dollar sign.</summary>
    public IReadOnlyDictionary<string, FieldValue>? Values { get; init; }

    /// <summary>How long all statements may run together; never longer than <see cref="QueryEngineOptions.Timeout"/>.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>The memory budget to charge; null for <see cref="QueryEngineOptions.Memory"/>.</summary>
    public QueryMemory? Memory { get; init; }

    /// <summary>Receives progress updates; may be null.</summary>
    internal QueryProgress? Progress { get; init; }

    /// <inheritdoc cref="QueryParameters.AllowsPartial"/>
    internal bool? AllowsPartial { get; init; }

    /// <inheritdoc cref="QueryParameters.GiveWay"/>
    internal Action<CancellationToken>? GiveWay { get; init; }

    /// <inheritdoc cref="QueryParameters.CallHelper"/>
    internal Action<IThreadPoolWorkItem> CallHelper { get; init; } = QueryParameters.OnThreadPool;

    /// <summary>Further bound parameters, of any kind.</summary>
    internal IReadOnlyDictionary<string, BoundValue>? BoundValues { get; init; }

    /// <summary>True to add <see cref="QueryHint"/> messages. They are optional, because a client may take any message for missing data.</summary>
    internal bool WantsHints { get; init; }

    internal IRunningQueries? Running { get; init; }

    /// <inheritdoc cref="StatementContext.RequireAdmin"/>
    internal Action RequireAdmin { get; init; } = () => { };

    /// <summary>Returns the value of a bound parameter; null if there is none.</summary>
    internal BoundValue? ValueOf(string name) =>
        Values?.GetValueOrDefault(name) is { IsNull: false } value ? new BoundScalar(value) : BoundValues?.GetValueOrDefault(name);
}
