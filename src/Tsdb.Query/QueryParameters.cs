using Tsdb.Model.Placement;

namespace Tsdb.Query;

/// <summary>What one request may say beside its query; what it leaves out is the engine's default.</summary>
public sealed record QueryParameters
{
    /// <summary>The parameters of a request that says nothing.</summary>
    public static QueryParameters Default { get; } = new();

    /// <summary>Whose series are queried.</summary>
    public TenantId Tenant { get; init; }

    /// <summary>What the query takes its memory from, such as its tenant's share; null for <see cref="QueryEngineOptions.Memory"/>.</summary>
    public QueryMemory? Memory { get; init; }

    /// <summary>How far back an instant selector looks for a sample; null for <see cref="QueryEngineOptions.Lookback"/>.</summary>
    public TimeSpan? Lookback { get; init; }

    /// <summary>How long the query may run; never longer than <see cref="QueryEngineOptions.Timeout"/>.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>Is told how far the query is while it runs; null when nobody watches.</summary>
    public QueryProgress? Progress { get; init; }

    /// <summary>
    /// Has work executed on a thread that helps with a large query, without waiting for it; each work ends by itself and throws nothing. The default is the
    /// thread pool.
    /// </summary>
    public Action<IThreadPoolWorkItem> CallHelper { get; init; } = static work => ThreadPool.UnsafeQueueUserWorkItem(work, preferLocal: false);

    /// <summary>
    /// Called on every thread that evaluates the query, between series and now and then within those that take long: it may wait, to let other work go
    /// first, until the token says that the query must end. It throws nothing. Null for nothing.
    /// </summary>
    public Action<CancellationToken>? GiveWay { get; init; }

    /// <summary>Whether the result has the plan, and whether the query is run for it.</summary>
    public ExplainMode Explain { get; init; }

    /// <summary>Most series to return; 0 for all. More are left out and <see cref="Results.QueryResult.IsTruncated"/> is set.</summary>
    public int Limit { get; init; }
}
