using Tsdb.Model.Writing;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Head.Checkpoints;

/// <summary>Verifies that a checkpoint is readable and that every chunk and histogram belongs to a series it defines.</summary>
internal sealed class CheckpointCheck : ICheckpointVisitor
{
    private readonly SlotSet _slots = new();

    /// <inheritdoc/>
    public void OnHeader(in CheckpointHeader header)
    {
        // The reader has already validated the header.
    }

    /// <inheritdoc/>
    public bool OnSeries(uint slot, ReadOnlySpan<byte> canonicalLabels)
    {
        _slots.Add(slot);
        return true;
    }

    /// <inheritdoc/>
    public bool OnChunk(uint slot, in ChunkSlice chunk, bool isLast) => _slots.Contains(slot);

    /// <inheritdoc/>
    public bool OnHistograms(HistogramColumns histograms) => _slots.ContainsAll(histograms.Series);
}
