using Tsdb.Storage.Head.Memtable;

namespace Tsdb.Storage.Selecting;

/// <summary>Prefetches the labels and samples of the next series of a cursor, so that their cache misses overlap.</summary>
/// <remarks>The head stores series in order of arrival, which scatters those of one metric. A block stores them together, and needs no prefetching.</remarks>
internal static class SeriesPrefetch
{
    private const int MaxSeries = 32;

    /// <summary>Prefetches consecutive series of one source, and returns their count.</summary>
    /// <param name="snapshot">The sources.</param>
    /// <param name="series">The series.</param>
    /// <param name="position">The position of the first.</param>
    /// <param name="toDecode">As in <see cref="SourceSnapshot.CollectChunks"/>.</param>
    public static int Run(SourceSnapshot snapshot, PartJoiner series, int position, bool toDecode)
    {
        ReadOnlySpan<int> heads = series.Heads[position..];
        int source = series[heads[0]].Source;
        if (source >= snapshot.Series.Length)
        {
            return heads.Length; // the series of the head come first
        }

        Span<uint> slots = stackalloc uint[MaxSeries];
        int count = 0;
        for (; count < Math.Min(MaxSeries, heads.Length) && series[heads[count]].Source == source; count++)
        {
            slots[count] = series[heads[count]].Series;
        }

        snapshot.Series[source].PrefetchPairs(slots[..count]);
        foreach (ShardMemtable memtable in snapshot.Memtables[source])
        {
            if (toDecode)
            {
                memtable.PrefetchColumns(slots[..count]);
            }
            else
            {
                memtable.PrefetchChunks(slots[..count]);
            }
        }

        return count;
    }
}
