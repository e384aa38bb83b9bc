using Tsdb.Codecs.Chunks;
using Tsdb.Storage.Chunks;

namespace Tsdb.Storage.Head.Memtable;

/// <summary>Restores the chunks that a memtable cannot copy.</summary>
internal static class ChunkReplay
{
    /// <summary>Appends the samples of a chunk one by one; returns false if it is invalid.</summary>
    public static bool TryAppendAll(this ShardMemtable memtable, uint slot, in ChunkSlice chunk)
    {
        long[] timestampsNs = new long[chunk.Count];
        double[] values = new double[chunk.Count];
        if (!ChunkDecoder.TryDecode(chunk.Codec, chunk.Bytes, chunk.Unit, chunk.Count, timestampsNs, values))
        {
            return false;
        }

        for (int i = 0; i < chunk.Count; i++)
        {
            memtable.Append(slot, timestampsNs[i], values[i]);
        }

        return true;
    }
}
