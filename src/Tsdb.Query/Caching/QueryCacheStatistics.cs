namespace Tsdb.Query.Caching;

/// <summary>The activity and size of an engine's cache of range query results.</summary>
internal sealed class QueryCacheStatistics
{
    internal QueryCacheStatistics(long hits, long misses, long heldBytes) => (Hits, Misses, HeldBytes) = (hits, misses, heldBytes);

    /// <summary>Range queries that reused cached steps.</summary>
    public long Hits { get; }

    /// <summary>Range queries that were large enough to cache, but were evaluated in full. Excludes those that bypassed the cache.</summary>
    public long Misses { get; }

    /// <summary>The memory that cached results hold.</summary>
    public long HeldBytes { get; }
}
