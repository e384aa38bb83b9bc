using Tsdb.Codecs;
using Tsdb.Codecs.Chunks;
using Tsdb.Model.Time;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Head.Memtable;

namespace Tsdb.Storage.Tests.Head.Memtable;

/// <summary>A reference reader for memtables: decodes every slice, lets the higher rank win, and checks the slices' invariants.</summary>
internal static class MemtableContent
{
    /// <summary>The rank of leaves, relative to the in-order chunks.</summary>
    public const int LeafRank = ShardMemtable.RankCount - 1;

    private const long Rank = 10;

    /// <summary>The samples in a range, value bits by timestamp.</summary>
    public static SortedDictionary<long, long> Read(ShardMemtable memtable, uint slot, TimeRange range)
    {
        var slices = new List<ChunkSlice>();
        memtable.CollectChunks(slot, range, Rank, slices);

        var merged = new SortedDictionary<long, long>();
        for (long rank = Rank; rank < Rank + ShardMemtable.RankCount; rank++)
        {
            ChunkCodec codec = rank - Rank == LeafRank ? ChunkCodec.Raw : ChunkCodec.Gorilla;
            AddAll([.. slices.Where(slice => slice.Rank == rank)], codec, range, merged);
        }

        return merged;
    }

    /// <summary>Writes the maximum timestamp to every lane, so that all further samples of the series go to leaves.</summary>
    public static void FillLanes(ShardMemtable memtable, uint slot)
    {
        for (int lane = 0; lane < LeafRank; lane++)
        {
            memtable.Append(slot, long.MaxValue, lane);
        }
    }

    /// <summary>Decodes a slice.</summary>
    public static (long[] TimestampsNs, double[] Values) Decode(in ChunkSlice slice)
    {
        long[] timestampsNs = new long[slice.Count];
        double[] values = new double[slice.Count];
        Check(ChunkDecoder.TryDecode(slice.Codec, slice.Bytes, slice.Unit, slice.Count, timestampsNs, values), "a slice does not decode");
        return (timestampsNs, values);
    }

    private static void AddAll(ChunkSlice[] slices, ChunkCodec codec, TimeRange range, SortedDictionary<long, long> into)
    {
        long? last = null;
        foreach (ChunkSlice slice in slices)
        {
            (long[] timestampsNs, double[] values) = Decode(slice);
            Check(slice.Codec == codec, "the rank does not match the codec");
            Check(timestampsNs[0] == slice.MinTimeNs, "the first sample is not at the slice's minimum");
            Check(timestampsNs[^1] <= slice.MaxTimeNs, "the last sample is after the slice's maximum");
            for (int i = 0; i < slice.Count; i++)
            {
                Check(last is null || timestampsNs[i] > last, "slices of one rank overlap or descend");
                last = timestampsNs[i];
                if (range.Contains(timestampsNs[i]) && slice.Hidden?.Contains(timestampsNs[i]) != true)
                {
                    into[timestampsNs[i]] = BitConverter.DoubleToInt64Bits(values[i]);
                }
            }
        }
    }

    private static void Check(bool holds, string otherwise)
    {
        if (!holds)
        {
            Assert.Fail(otherwise);
        }
    }
}
