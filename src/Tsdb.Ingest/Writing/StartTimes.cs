using System.IO.Hashing;
using System.Runtime.InteropServices;
using Tsdb.Model.Histograms;
using Tsdb.Model.Placement;

namespace Tsdb.Ingest.Writing;

/// <summary>A cache of counter start times already passed to the engine, since senders repeat them with every sample. Thread-safe.</summary>
/// <remarks>On a slot collision the later series wins. It only saves work: the engine drops a zero that comes again.</remarks>
internal sealed class StartTimes
{
    /// <summary>The maximum age of a start time relative to its sample. A longer gap has lost more than the start.</summary>
    public const long MaxAgeMs = 10 * 60 * 1000;

    private const int SlotBits = 18;

    private ulong[]? _starts; // 2 MiB, allocated lazily because few senders report start times

    /// <summary>Returns an empty histogram with the same schema and bounds.</summary>
    public static IntegerHistogram ZeroOf(NativeHistogram histogram) =>
        new() { Schema = histogram.Schema, ZeroThreshold = histogram.ZeroThreshold, CustomBounds = histogram.CustomBounds, Count = 0 };

    /// <summary>Returns the zero that precedes a sample, encoded; empty for a float.</summary>
    public static byte[] EncodeZeroOf(NativeHistogram? histogram) => histogram is null ? [] : HistogramCodec.Encode(ZeroOf(histogram));

    /// <summary>Returns true if a start time qualifies for a zero sample: it must be shortly before the sample.</summary>
    public static bool IsRecent(long startMs, long timestampMs) => startMs > 0 && startMs < timestampMs && timestampMs - startMs <= MaxAgeMs;

    public bool IsKnown(SeriesHandle series, long startMs) =>
        Volatile.Read(ref _starts) is { } starts && Volatile.Read(ref starts[SlotOf(series)]) == Fingerprint(series, startMs);

    public void Remember(SeriesHandle series, long startMs) =>
        Volatile.Write(ref LazyInitializer.EnsureInitialized(ref _starts, () => new ulong[1 << SlotBits])[SlotOf(series)], Fingerprint(series, startMs));

    private static int SlotOf(SeriesHandle series) => (int)(HashOf(series, 0) >> (64 - SlotBits));

    private static ulong Fingerprint(SeriesHandle series, long startMs) => HashOf(series, startMs) | 1; // 0 is an empty slot

    private static ulong HashOf(SeriesHandle series, long startMs)
    {
        ReadOnlySpan<long> content = [series.Shard, series.Series.Value, startMs];
        return XxHash3.HashToUInt64(MemoryMarshal.AsBytes(content));
    }
}
