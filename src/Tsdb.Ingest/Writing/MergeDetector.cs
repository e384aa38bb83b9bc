using System.Diagnostics.Metrics;
using Tsdb.Ingest.SeriesKeys;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;

namespace Tsdb.Ingest.Writing;

/// <summary>Counts and logs the series to which relabeling gives the labels of another one. Thread-safe.</summary>
/// <remarks>The table has a fixed size, so a merge can be missed if some 100,000 other new series arrive between its two series.</remarks>
internal sealed class MergeDetector(ThrottledWarning warning)
{
    private const int Slots = 1 << 20;

    private readonly ulong[] _inputs = new ulong[Slots]; // by the hash of a result: 32 more bits of that hash, and 32 of the last input
    private long _count;

    public void Observe(Meter meter) => meter.CreateObservableCounter(
        "ingest_series_merged", () => Volatile.Read(ref _count), "{series}", "Times that relabeling gave a series the labels of another one.");

    /// <summary>Records the labels of a series before and after relabeling.</summary>
    public void Add(TenantId tenant, ReadOnlySpan<byte> input, ReadOnlySpan<byte> result)
    {
        if (result.IsEmpty)
        {
            return;
        }

        ulong hash = KeyDigest.Of(result, tenant.Value).Low;
        ulong entry = (hash << 32) | (uint)KeyDigest.Of(input).Low;
        ulong previous = Interlocked.Exchange(ref _inputs[((hash >> 32) ^ tenant.Value) % Slots], entry);
        if (previous != entry && previous >> 32 == entry >> 32)
        {
            Interlocked.Increment(ref _count);
            warning.Log(
                $"Relabeling merges {LabelSet.FromTrusted(input)} with another series into {LabelSet.FromTrusted(result)}, so their samples are mixed. "
                + "Keep a label that tells them apart (setting Write:RelabelConfig)");
        }
    }
}
