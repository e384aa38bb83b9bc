using Tsdb.Model.Placement;
using Tsdb.Query.Evaluation;

namespace Tsdb.Query;

/// <summary>Per-request query parameters. Unset values use the engine's defaults.</summary>
public sealed record QueryParameters
{
    /// <summary>The default parameters.</summary>
    public static QueryParameters Default { get; } = new();

    /// <summary>The tenant to query.</summary>
    internal TenantId Tenant { get; init; }

    /// <summary>The memory budget to charge, such as the tenant's share; null for <see cref="QueryEngineOptions.Memory"/>.</summary>
    public QueryMemory? Memory { get; init; }

    /// <summary>How far back an instant selector looks for a sample; null for <see cref="QueryEngineOptions.Lookback"/>.</summary>
    public TimeSpan? Lookback { get; init; }

    /// <summary>How long the query may run; never longer than <see cref="QueryEngineOptions.Timeout"/>.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>Receives progress updates while the query runs; may be null.</summary>
    internal QueryProgress? Progress { get; init; }

    /// <summary>
    /// Schedules a work item of a large query on another thread without waiting for it. Work items always terminate and never throw. Defaults to the thread
    /// pool.
    /// </summary>
    internal Action<IThreadPoolWorkItem> CallHelper { get; init; } = OnThreadPool;

    /// <summary>The default of <see cref="CallHelper"/>.</summary>
    internal static void OnThreadPool(IThreadPoolWorkItem work) => ThreadPool.UnsafeQueueUserWorkItem(work, preferLocal: false);

    /// <summary>
    /// An optional throttling callback, called on each evaluating thread between series and periodically within long ones. It may block to let other work run,
    /// until the token is canceled. It must not throw.
    /// </summary>
    internal Action<CancellationToken>? GiveWay { get; init; }

    /// <summary>True to evaluate every step of a range query or subquery, without reading or filling the result cache.</summary>
    public bool BypassCache { get; init; }

    /// <summary>Whether the result includes the plan, and whether the query is executed.</summary>
    internal ExplainMode Explain { get; init; }

    /// <summary>
    /// The maximum number of series to return; 0 for no limit. Excess series are omitted and <see cref="Results.QueryResult.IsTruncated"/> is set.
    /// </summary>
    public int Limit { get; init; }

    /// <summary>Overrides <see cref="QueryEngineOptions.AllowPartialResults"/>, unless it is null.</summary>
    internal bool? AllowsPartial { get; init; }

    /// <summary>The only series to read; null for all of the tenant.</summary>
    internal ISeriesScope? Scope { get; init; }

    /// <summary>True to keep the syntax tree for as long as the query's string object lives. Thousands of rules would overflow the parser's cache.</summary>
    internal bool IsRecurring { get; init; }
}
