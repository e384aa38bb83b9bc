using Tsdb.Model.Schema;
using Tsdb.Query;

namespace Tsdb.Sql;

/// <summary>The parameters of a SQL query.</summary>
internal sealed record SqlRequest
{
    public string? Database { get; init; }

    public string? RetentionPolicy { get; init; }

    /// <summary>Returns a parameter by its name without the dollar sign; null if there is none.</summary>
    public Func<string, BoundValue?>? Values { get; init; }

    /// <summary>Changes the parsed query before it is bound.</summary>
    public Func<Syntax.QueryNode, Syntax.QueryNode>? Rewrite { get; init; }

    /// <summary>How long the query may take; never longer than the engine's timeout, unless it <see cref="IsStreamed"/>.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>The value of <c>now()</c>; null for the clock's.</summary>
    public long? NowNs { get; init; }

    /// <summary>Set to repeat a query as of a past time: see <see cref="Optimizing.PastView"/>. Requires <see cref="PushesDown"/>.</summary>
    public long? AsOfNs { get; init; }

    /// <summary>True if the reader sets the pace. The engine's timeout then applies to each batch.</summary>
    public bool IsStreamed { get; init; }

    public QueryMemory? Memory { get; init; }

    public QueryProgress? Progress { get; init; }

    /// <inheritdoc cref="QueryParameters.AllowsPartial"/>
    public bool? AllowsPartial { get; init; }

    /// <summary>True to fail if the database does not exist, even if the query reads no table.</summary>
    public bool RequiresDatabase { get; init; }

    /// <summary>For a reader that tells numbers and text apart, the column that must be a number; null to show every mixed column as text.</summary>
    /// <remarks>Any other mixed column then keeps the type that it began with, so that a stray value does not swap labels and numbers.</remarks>
    public string? NumericColumn { get; init; }

    /// <summary>True to mark the keys of the result's groups, and to add those that the query does not select.</summary>
    public bool FindsKeys { get; init; }

    public Action<CancellationToken>? GiveWay { get; init; }

    /// <inheritdoc cref="QueryParameters.CallHelper"/>
    public Action<IThreadPoolWorkItem> CallHelper { get; init; } = QueryParameters.OnThreadPool;

    /// <summary>False to read whole tables, which must give the same result.</summary>
    public bool PushesDown { get; init; } = true;

    /// <summary>The size of an input from which a join or window streams, which must give the same rows; null for a part of the memory limit.</summary>
    public long? HeldBytes { get; init; }

    public int BatchRows { get; init; } = 4096;
}
