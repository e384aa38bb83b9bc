namespace Tsdb.Server.Queries;

/// <summary>
/// Triggers garbage collections after queries. Left alone, the GC lets garbage accumulate in fresh pages that the kernel must zero, and an idle server retains
/// large arrays of up to several times the query memory limit. Safe for concurrent use.
/// </summary>
internal sealed class QueryGarbage
{
    /// <summary>The minimum allocation between gen 0 collections. Small, so that freed memory is reused while still in the CPU caches.</summary>
    public const long BytesBetween = 8L << 20;

    /// <summary>The heap growth that triggers a full collection.</summary>
    public const long MaxGrowthBytes = 192L << 20;

    private long _allocatedBytes; // at the last collection or the first call; accessed with Interlocked
    private long _heapBytes = GC.GetTotalMemory(forceFullCollection: false); // after the last full collection; accessed with Interlocked

    /// <summary>Collects if enough was allocated since the last collection. Call it after a query has released its memory.</summary>
    /// <returns>True if it collected.</returns>
    public bool CollectIfDue()
    {
        long allocated = GC.GetTotalAllocatedBytes();
        Interlocked.CompareExchange(ref _allocatedBytes, allocated, 0); // startup garbage must not delay the second query
        long before = Interlocked.Read(ref _allocatedBytes);
        if (allocated - before < BytesBetween || Interlocked.CompareExchange(ref _allocatedBytes, allocated, before) != before)
        {
            return false;
        }

        GC.Collect(0, GCCollectionMode.Forced, blocking: true);
        if (GC.GetTotalMemory(forceFullCollection: false) - Interlocked.Read(ref _heapBytes) >= MaxGrowthBytes)
        {
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
            Interlocked.Exchange(ref _heapBytes, GC.GetTotalMemory(forceFullCollection: false));
        }

        return true;
    }
}
