namespace Tsdb.Model.Placement;

/// <summary>Divides the memory of a process, from which all default memory limits derive.</summary>
/// <param name="ProcessBytes">The memory that the process may use.</param>
/// <param name="Divisor">The database may plan with 1 of this many parts of it.</param>
internal readonly record struct MemoryBudget(long ProcessBytes, int Divisor)
{
    private const long MinShareBytes = 64L << 20; // smaller limits would reject ordinary requests

    /// <summary>The budget of a server: the GC's heap limit, which respects the container's, or else the machine's memory.</summary>
    public static MemoryBudget Server { get; } = new(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes, Divisor: 1);

    /// <summary>The budget of the library, which shares its process with an application.</summary>
    public static MemoryBudget Guest { get; } = Server with { Divisor = 2 };

    /// <summary>The database's part of the memory.</summary>
    public long Bytes => ProcessBytes / Divisor;

    /// <summary>The limit of all running queries.</summary>
    public long QueryBytes => Share(4);

    /// <summary>The limit of all request bodies in flight.</summary>
    public long RequestBytes => Share(8);

    /// <summary>The limit of each write protocol's series cache. An unused protocol keeps its cache, which must leave memory for the others.</summary>
    public long SeriesCacheBytes => Share(4);

    /// <summary>The heap size above which new series are rejected, so that memory remains for queries and requests. The heap includes the host's.</summary>
    public long NewSeriesHeapBytes => Math.Max(MinShareBytes, (ProcessBytes - (Bytes / 2)) >> 20 << 20);

    /// <summary>Returns the library's limit of all queries, which leaves room for a limit per query that the application has set.</summary>
    /// <remarks>The plain copy of a result takes up to 5 times as much as the result.</remarks>
    public long QueryBytesFor(long bytesPerQuery)
    {
        const long MaxDerivedBytes = 2L << 30;
        long withCopy = Math.Min(6 * Math.Min(bytesPerQuery, MaxDerivedBytes), NewSeriesHeapBytes);
        return Math.Max(bytesPerQuery, Math.Min(MaxDerivedBytes, Math.Max(QueryBytes, withCopy)));
    }

    private long Share(int divisor) => Math.Max(MinShareBytes / Divisor, Bytes / divisor >> 20 << 20);
}
