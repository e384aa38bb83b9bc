using Tsdb.Model.Labels;
using Tsdb.Model.Writing;
using Tsdb.Storage.Chunks;

namespace Tsdb.Storage.Head.Checkpoints;

/// <summary>
/// Receives the header, series, chunks and opaque values of a checkpoint, in that order and by ascending slot. The reader has verified that every slot
/// and pair is defined before its use. A call returns false if its input is otherwise inconsistent with earlier calls.
/// </summary>
internal interface ICheckpointVisitor
{
    void OnHeader(in CheckpointHeader header);

    /// <summary>Defines a slot in versions 1 and 2. The labels are valid only during the call.</summary>
    bool OnSeries(uint slot, ReadOnlySpan<byte> canonicalLabels);

    /// <summary>Defines the pair with the next number, starting at 0. The label is valid only during the call.</summary>
    bool OnPair(LabelView label);

    /// <summary>Defines a slot by the varint numbers of its pairs, which are valid only during the call.</summary>
    void OnLabelSet(uint slot, ReadOnlySpan<byte> pairs);

    /// <summary>Receives the hash of a slot's labels: once for each slot, in any order, after all label sets.</summary>
    bool OnHash(uint slot, uint hash);

    /// <summary>Receives a chunk or leaf, by rank and oldest first within a rank. Its bytes are valid only during the call.</summary>
    bool OnChunk(uint slot, in ChunkSlice chunk, bool isLast);

    /// <summary>Receives opaque samples of any slots, valid only during the call.</summary>
    bool OnOpaque(HistogramColumns opaque);
}
