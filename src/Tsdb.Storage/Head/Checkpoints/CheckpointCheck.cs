using System.Buffers;
using Tsdb.Model.Labels;
using Tsdb.Model.Writing;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Head.Series;

namespace Tsdb.Storage.Head.Checkpoints;

/// <summary>Verifies a checkpoint without loading it. The reader itself checks the checksums, the structure and all references.</summary>
/// <param name="rebuildsLabels">Whether to also rebuild each label set and check its order and hash, which takes the memory of a series table.</param>
internal sealed class CheckpointCheck(bool rebuildsLabels) : ICheckpointVisitor
{
    private readonly SeriesTable? _series = rebuildsLabels ? new SeriesTable() : null;
    private readonly ArrayBufferWriter<byte> _labels = new();

    /// <inheritdoc/>
    public void OnHeader(in CheckpointHeader header)
    {
        // The reader has already validated the header.
    }

    /// <inheritdoc/>
    public bool OnSeries(uint slot, ReadOnlySpan<byte> canonicalLabels) => true;

    /// <inheritdoc/>
    public bool OnPair(LabelView label) => _series?.TryRestorePair(label) ?? true;

    /// <inheritdoc/>
    public void OnLabelSet(uint slot, ReadOnlySpan<byte> pairs) => _series?.RestoreEncoded(slot, pairs);

    /// <inheritdoc/>
    public bool OnHash(uint slot, uint hash)
    {
        if (_series is null)
        {
            return true;
        }

        _labels.ResetWrittenCount();
        _series.CopyLabels(slot, _labels);
        return CanonicalLabels.IsCanonical(_labels.WrittenSpan) && SeriesTable.HashOf(_labels.WrittenSpan) == hash;
    }

    /// <inheritdoc/>
    public bool OnChunk(uint slot, in ChunkSlice chunk, bool isLast) => true;

    /// <inheritdoc/>
    public bool OnOpaque(HistogramColumns opaque) => true;
}
