using System.IO.Hashing;
using System.Runtime.InteropServices;
using Tsdb.Model.Histograms;
using Tsdb.Model.Placement;

namespace Tsdb.Ingest.Writing;

/// <summary>Remembers of many counters since when they count, as senders say that with each sample. Safe for concurrent use.</summary>
/// <remarks>Of two series in one place the later one counts. Whatever was forgotten is written again, which changes nothing.</remarks>
internal sealed class StartTimes
{
    private const int PlaceBits = 18;

    private ulong[]? _starts; // 2 MB, from the first start that is told: few senders tell any

    /// <summary>What a histogram was when it began: the same buckets without observations.</summary>
    public static IntegerHistogram ZeroOf(NativeHistogram histogram) =>
        new() { Schema = histogram.Schema, ZeroThreshold = histogram.ZeroThreshold, CustomBounds = histogram.CustomBounds, Count = 0 };

    /// <summary>Says whether a start is known.</summary>
    public bool IsKnown(SeriesHandle series, long startMs) =>
        Volatile.Read(ref _starts) is { } starts && Volatile.Read(ref starts[PlaceOf(series)]) == Mark(series, startMs);

    /// <summary>Remembers a start.</summary>
    public void Remember(SeriesHandle series, long startMs) =>
        Volatile.Write(ref LazyInitializer.EnsureInitialized(ref _starts, () => new ulong[1 << PlaceBits])[PlaceOf(series)], Mark(series, startMs));

    private static int PlaceOf(SeriesHandle series) => (int)(HashOf(series, 0) >> (64 - PlaceBits));

    private static ulong Mark(SeriesHandle series, long startMs) => HashOf(series, startMs) | 1; // 0 is an empty place

    private static ulong HashOf(SeriesHandle series, long startMs)
    {
        ReadOnlySpan<long> content = [series.Shard, series.Series.Value, startMs];
        return XxHash3.HashToUInt64(MemoryMarshal.AsBytes(content));
    }
}
