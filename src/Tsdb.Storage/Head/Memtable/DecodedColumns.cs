using System.Buffers;
using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using Tsdb.Encoding;
using Tsdb.Encoding.Columns;
using Tsdb.Model.Errors;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Chunks.Reading;

namespace Tsdb.Storage.Head.Memtable;

/// <summary>
/// Keeps the series of a memtable that are read again and again decoded, so that dashboards neither decode nor merge the same chunks at each refresh.
/// </summary>
/// <remarks>
/// A series is kept by the reader with whom one and a half times its samples would have been decoded: so reading costs less than twice what it would without,
/// and a glance at a series that was read once keeps nothing. Leaves are always read where they lie. Safe for concurrent use; the writer never
/// touches this, readers notice by <see cref="LaneWrites"/> what it did.
/// </remarks>
/// <param name="memtable">What is read.</param>
/// <param name="lanes">Its lanes.</param>
/// <param name="leaves">Its leaves.</param>
/// <param name="limitBytes">The most memory to take; beyond it everything is dropped, and kept again as it is read.</param>
internal sealed class DecodedColumns(ShardMemtable memtable, ChunkLane?[] lanes, LeafAppender leaves, long limitBytes)
{
    private const int SeriesRemembered = 1 << 14;
    private const int LargestShare = 8; // of the memory, for one series

    private readonly ConcurrentDictionary<uint, DecodedSeries> _series = new();
    private readonly ulong[] _decoded = new ulong[SeriesRemembered]; // slot and samples decoded, of the last series with such a slot
    private DecodedSeries? _latest; // whose timestamps the next series probably has, too
    private long _usedBytes;

    /// <summary>As <see cref="ShardMemtable.CollectChunks"/>, for a reader that decodes what it gets.</summary>
    public void Collect(uint slot, TimeRange range, long rank, List<ChunkSlice> into)
    {
        int first = into.Count;
        _series.TryGetValue(slot, out DecodedSeries? series);
        Collect(series, slot, range, rank, into);
        uint toDecode = CountToDecode(CollectionsMarshal.AsSpan(into)[first..]);
        if (toDecode > 0 && CountDecoded(slot, toDecode) is var before && before >= toDecode && TryKeep(slot, series, (long)before + toDecode) is { } kept)
        {
            CollectionsMarshal.SetCount(into, first);
            Collect(kept, slot, range, rank, into);
        }
    }

    private void Collect(DecodedSeries? series, uint slot, TimeRange range, long rank, List<ChunkSlice> into)
    {
        int first = into.Count;
        if (series is null || !TryCollect(series, slot, range, rank, into))
        {
            CollectionsMarshal.SetCount(into, first);
            memtable.CollectChunks(slot, range, rank, into);
        }
    }

    // False when more has changed than that newer samples came. What came late is looked for last: it may be older than what was gathered before it.
    private bool TryCollect(DecodedSeries series, uint slot, TimeRange range, long rank, List<ChunkSlice> into)
    {
        series.Collect(range, rank, into);
        bool isSame = LaneWrites.Of(lanes, slot).InOrder == series.Writes.InOrder;
        if (!isSame || !leaves.IsEmpty)
        {
            int rest = into.Count;
            memtable.CollectChunks(slot, range, rank, into);
            int kept = rest;
            foreach (ref readonly ChunkSlice chunk in CollectionsMarshal.AsSpan(into)[rest..])
            {
                if (chunk.Codec == ChunkCodec.Raw)
                {
                    into[kept++] = chunk;
                }
                else if (!isSame && chunk.Rank == rank && chunk.MaxTimeNs > series.Column.MaxTimeNs)
                {
                    into[kept++] = series.RestOf(chunk);
                }
            }

            CollectionsMarshal.SetCount(into, kept);
        }

        return LaneWrites.Of(lanes, slot).HasSameLate(series.Writes) && !HasDeleted(slot);
    }

    private static uint CountToDecode(ReadOnlySpan<ChunkSlice> chunks)
    {
        uint count = 0;
        foreach (ref readonly ChunkSlice chunk in chunks)
        {
            count += chunk.Codec == ChunkCodec.Gorilla ? (uint)chunk.Count : 0;
        }

        return count;
    }

    // Adds to what was decoded of a series, and returns what it was before. Of readers at the same time one may not count.
    private uint CountDecoded(uint slot, uint count)
    {
        ref ulong decoded = ref _decoded[slot % SeriesRemembered];
        uint before = decoded >> 32 == slot ? (uint)decoded : 0;
        decoded = ((ulong)slot << 32) | (uint)Math.Min((ulong)before + count, uint.MaxValue);
        return before;
    }

    private bool HasDeleted(uint slot)
    {
        foreach (ChunkLane? lane in lanes)
        {
            if (lane?.DeletedOf(slot) is not null)
            {
                return true;
            }
        }

        return false;
    }

    // Null when it does not pay yet, or the writer is at it.
    private DecodedSeries? TryKeep(uint slot, DecodedSeries? before, long samplesDecoded)
    {
        LaneWrites writes = LaneWrites.Of(lanes, slot);
        var chunks = new List<ChunkSlice>();
        Collect(before, slot, TimeRange.All, 0, chunks);
        chunks.RemoveAll(static chunk => chunk is { Codec: ChunkCodec.Raw, Sealed: null });
        int most = chunks.Sum(chunk => chunk.Count);
        if (samplesDecoded < most + (most / 2))
        {
            return null;
        }

        _decoded[slot % SeriesRemembered] = 0;
        if (most * 16L > limitBytes / LargestShare || HasDeleted(slot))
        {
            return null;
        }

        long[] timestampsNs = ArrayPool<long>.Shared.Rent(most);
        double[] values = ArrayPool<double>.Shared.Rent(most);
        try
        {
            int count = Read(chunks, timestampsNs, values);
            return LaneWrites.Of(lanes, slot).HasSameLate(writes)
                ? Keep(slot, timestampsNs.AsSpan(0, count), PackedValues.Of(values.AsSpan(0, count)), writes, before)
                : null;
        }
        catch (CorruptionException)
        {
            return null; // whoever wants the damaged chunk is told when it is decoded
        }
        finally
        {
            ArrayPool<long>.Shared.Return(timestampsNs);
            ArrayPool<double>.Shared.Return(values);
        }
    }

    private static int Read(List<ChunkSlice> chunks, Span<long> timestampsNs, Span<double> values)
    {
        using var reader = new MergedColumnReader();
        reader.Begin(chunks, TimeRange.All);
        int count = 0;
        while (reader.MoveNext())
        {
            reader.Read(timestampsNs[count..], values[count..]);
            count += reader.Current.Count;
        }

        return count;
    }

    private DecodedSeries Keep(uint slot, ReadOnlySpan<long> timestampsNs, PackedValues values, LaneWrites writes, DecodedSeries? before)
    {
        DecodedSeries? latest = Volatile.Read(ref _latest);
        bool isShared = latest is not null && timestampsNs.SequenceEqual(latest.TimestampsNs);
        DecodedSeries series = isShared
            ? new DecodedSeries(latest!.TimestampsNs, latest.Column, values, writes, ownsTimes: false)
            : new DecodedSeries(timestampsNs.ToArray(), TimestampColumn.Of(timestampsNs), values, writes, ownsTimes: true);
        if (Interlocked.Add(ref _usedBytes, series.MemoryBytes - (before?.MemoryBytes ?? 0)) > limitBytes)
        {
            _series.Clear();
            Volatile.Write(ref _usedBytes, series.MemoryBytes);
        }

        _series[slot] = series;
        Volatile.Write(ref _latest, series);
        return series;
    }
}
