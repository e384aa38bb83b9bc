using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Writing;
using Tsdb.Storage.Wal.Replay;

namespace Tsdb.Tool.Inspecting;

/// <summary>A WAL visitor that discards everything, for verification.</summary>
internal sealed class NullWalVisitor : IWalVisitor
{
    /// <inheritdoc/>
    public void OnSeries(TenantId tenant, SequenceNumber sequence, uint slot, ReadOnlySpan<byte> canonicalLabels)
    {
    }

    /// <inheritdoc/>
    public void OnOpaque(TenantId tenant, SequenceNumber sequence, HistogramColumns histograms)
    {
    }

    /// <inheritdoc/>
    public void OnSamples(
        TenantId tenant, SequenceNumber sequence, ReadOnlySpan<uint> slots, ReadOnlySpan<long> timestampsNs, ReadOnlySpan<double> values)
    {
    }
}
