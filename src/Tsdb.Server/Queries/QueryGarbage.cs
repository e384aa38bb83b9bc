namespace Tsdb.Server.Queries;

/// <summary>
/// Has the runtime collect what queries have left. By itself the collector lets garbage pile up, in ever new memory that the system has to clear first, and
/// keeps large arrays, of up to several times what all queries together may hold, while the server is idle. Safe for concurrent use.
/// </summary>
internal sealed class QueryGarbage
{
    /// <summary>
    /// Bytes allocated between two collections of young objects, at least; the memory they free is used again while it is in the processor's caches.
    /// </summary>
    public const long BytesBetween = 8L << 20;

    /// <summary>Bytes by which the heap grows between two full collections, at least.</summary>
    public const long MostGrowthBytes = 192L << 20;

    private long _allocatedBytes; // when this last collected, or was first asked; by Interlocked
    private long _heapBytes = GC.GetTotalMemory(forceFullCollection: false); // after the last full collection; by Interlocked

    /// <summary>Collects if enough was allocated since the last time; to be called when a query has let go of its memory.</summary>
    /// <returns>True if it was enough.</returns>
    public bool CollectIfMuch()
    {
        long allocated = GC.GetTotalAllocatedBytes();
        Interlocked.CompareExchange(ref _allocatedBytes, allocated, 0); // what the start has left is no reason to hold up the second query
        long before = Interlocked.Read(ref _allocatedBytes);
        if (allocated - before < BytesBetween || Interlocked.CompareExchange(ref _allocatedBytes, allocated, before) != before)
        {
            return false;
        }

        GC.Collect(0, GCCollectionMode.Forced, blocking: true);
        if (GC.GetTotalMemory(forceFullCollection: false) - Interlocked.Read(ref _heapBytes) >= MostGrowthBytes)
        {
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
            Interlocked.Exchange(ref _heapBytes, GC.GetTotalMemory(forceFullCollection: false));
        }

        return true;
    }
}
