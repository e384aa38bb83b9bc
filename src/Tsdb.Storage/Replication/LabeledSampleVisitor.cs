using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Writing;
using Tsdb.Storage.State;
using Tsdb.Storage.Wal.Replay;

namespace Tsdb.Storage.Replication;

/// <summary>Resolves the slots in one shard's WAL records to labels, and passes each sample to a callback.</summary>
internal sealed class LabeledSampleVisitor(LabeledSampleVisitor.OnSample onSample) : IWalVisitor
{
    private readonly Dictionary<uint, LabelSet> _series = [];

    /// <summary>Receives a sample. The opaque value is empty for a float sample.</summary>
    public delegate void OnSample(LabelSet series, long timestampNs, double value, ReadOnlySpan<byte> encoded);

    public void OnSeries(TenantId tenant, SequenceNumber sequence, uint slot, ReadOnlySpan<byte> canonicalLabels) =>
        _series[slot] = LabelSet.FromCanonical(canonicalLabels);

    public void OnSamples(TenantId tenant, SequenceNumber sequence, ReadOnlySpan<uint> slots, ReadOnlySpan<long> timestampsNs, ReadOnlySpan<double> values)
    {
        for (int i = 0; i < slots.Length; i++)
        {
            onSample(_series[slots[i]], timestampsNs[i], values[i], []);
        }
    }

    public void OnOpaque(TenantId tenant, SequenceNumber sequence, HistogramColumns opaque)
    {
        for (int i = 0; i < opaque.Count; i++)
        {
            onSample(_series[opaque.Series[i]], opaque.TimestampsNs[i], 0, opaque.EncodedAt(i));
        }
    }

    /// <summary>Collects the last state record of each key; null to skip them.</summary>
    public HashSet<StateRecord>? State { get; init; }

    /// <inheritdoc/>
    public void OnState(IReadOnlyList<StateRecord> records)
    {
        State?.ExceptWith(records);
        State?.UnionWith(records);
    }
}
