using Tsdb.Codecs.Opaque;

namespace Tsdb.Storage.Chunks;

/// <summary>A frame that has a chunk of each of many series. The <see cref="ChunkSlice.Bytes"/> of all of them are those of the whole frame.</summary>
internal interface IPackedChunks : ISharedColumns
{
    /// <summary>The number of values in the frame.</summary>
    int SampleCount { get; }

    /// <summary>Replaces the contents of a buffer by the samples of an opaque chunk. Returns false if the encoding is invalid.</summary>
    bool TryDecodeOpaque(in ChunkSlice chunk, OpaqueSamples samples);
}
