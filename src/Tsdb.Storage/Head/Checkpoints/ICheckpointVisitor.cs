using Tsdb.Model.Writing;
using Tsdb.Storage.Chunks;

namespace Tsdb.Storage.Head.Checkpoints;

/// <summary>
/// Receives the header, series, chunks and histograms of a checkpoint, in that order and by ascending slot. A call returns false if its input is inconsistent
/// with earlier calls.
/// </summary>
internal interface ICheckpointVisitor
{
    void OnHeader(in CheckpointHeader header);

    /// <summary>Defines a slot. The labels are valid only during the call.</summary>
    bool OnSeries(uint slot, ReadOnlySpan<byte> canonicalLabels);

    /// <summary>Receives a chunk or leaf, by rank and oldest first within a rank. Its bytes are valid only during the call.</summary>
    bool OnChunk(uint slot, in ChunkSlice chunk, bool isLast);

    /// <summary>Receives histogram samples of any slots, valid only during the call.</summary>
    bool OnHistograms(HistogramColumns histograms);
}
