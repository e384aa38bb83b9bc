using System.Buffers;
using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using Tsdb.Codecs;
using Tsdb.Codecs.Columns;
using Tsdb.Model.Errors;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Chunks.Reading;

namespace Tsdb.Storage.Head.Memtable;

/// <summary>
/// Caches the decoded samples of frequently read series of a memtable, so that dashboards do not decode and merge the same chunks on every refresh.
/// </summary>
/// <remarks>
/// A series is cached once readers have decoded 1.5 times its sample count. Reads thus cost less than twice the uncached cost, and a series read once is not
/// cached. Leaves are always read in place. Thread-safe: the writer never touches the cache, and readers detect writes through <see cref="LaneWrites"/>.
/// </remarks>
/// <param name="memtable">The memtable to read.</param>
/// <param name="lanes">Its lanes.</param>
/// <param name="leaves">Its leaves.</param>
/// <param name="limitBytes">The memory limit. Exceeding it clears the whole cache.</param>
internal sealed class DecodedColumns(ShardMemtable memtable, ChunkLane?[] lanes, LeafAppender leaves, long limitBytes)
{
    private const int TrackedSeries = 1 << 14;
    private const int MaxShareDivisor = 8; // one series may use at most 1/8 of the limit

    private readonly ConcurrentDictionary<uint, DecodedSeries> _series = new();
    private readonly ulong[] _decoded = new ulong[TrackedSeries]; // direct-mapped by slot: the slot and its count of decoded samples
    private readonly uint[] _needed = new uint[TrackedSeries]; // likewise: the count at which caching is considered again, which walks all chunks
    private DecodedSeries? _latest; // the next series probably has the same timestamps
    private long _usedBytes;

    /// <summary>Like <see cref="ShardMemtable.CollectChunks"/>, for a reader that decodes the chunks.</summary>
    public void Collect(uint slot, TimeRange range, long rank, List<ChunkSlice> into)
    {
        int first = into.Count;
        _series.TryGetValue(slot, out DecodedSeries? series);
        Collect(series, slot, range, rank, into);
        uint toDecode = CountToDecode(CollectionsMarshal.AsSpan(into)[first..]);
        if (toDecode > 0 && CountDecoded(slot, toDecode) is var before && before >= toDecode && TryCache(slot, series, (long)before + toDecode) is { } kept)
        {
            CollectionsMarshal.SetCount(into, first);
            Collect(kept, slot, range, rank, into);
        }
    }

    /// <summary>Prefetches what <see cref="Collect(uint, TimeRange, long, List{ChunkSlice})"/> reads of a few series.</summary>
    public void Prefetch(ReadOnlySpan<uint> slots)
    {
        Span<uint> encoded = stackalloc uint[slots.Length];
        int count = 0;
        foreach (uint slot in slots)
        {
            if (_series.TryGetValue(slot, out DecodedSeries? series))
            {
                LaneWrites.Prefetch(lanes, slot);
                series.Prefetch();
            }
            else
            {
                encoded[count++] = slot;
            }
        }

        memtable.PrefetchChunks(encoded[..count]);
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

    // Returns false if the series changed other than by in-order appends. Late writes are checked last, because they may be older than the samples already
    // collected.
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

    // Adds to a series' count of decoded samples and returns the previous count. Concurrent updates may be lost.
    private uint CountDecoded(uint slot, uint count)
    {
        ref ulong decoded = ref _decoded[slot % TrackedSeries];
        uint before = decoded >> 32 == slot ? (uint)decoded : 0;
        if (before == 0)
        {
            _needed[slot % TrackedSeries] = 0;
        }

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

    // Returns null if caching is not worthwhile yet, or a write interfered.
    private DecodedSeries? TryCache(uint slot, DecodedSeries? before, long samplesDecoded)
    {
        LaneWrites writes = LaneWrites.Of(lanes, slot);
        if (samplesDecoded < _needed[slot % TrackedSeries] || !writes.AreLinked(lanes, slot))
        {
            return null;
        }

        var chunks = new List<ChunkSlice>();
        Collect(before, slot, TimeRange.All, 0, chunks);
        chunks.RemoveAll(static chunk => chunk is { Codec: ChunkCodec.Raw, Sealed: null });
        int maxCount = chunks.Sum(chunk => chunk.Count);
        if (samplesDecoded < maxCount + (maxCount / 2))
        {
            _needed[slot % TrackedSeries] = (uint)(maxCount + (maxCount / 2));
            return null;
        }

        _decoded[slot % TrackedSeries] = 0;
        if (maxCount * 16L > limitBytes / MaxShareDivisor || HasDeleted(slot))
        {
            return null;
        }

        long[] timestampsNs = ArrayPool<long>.Shared.Rent(maxCount);
        double[] values = ArrayPool<double>.Shared.Rent(maxCount);
        try
        {
            int count = Read(chunks, timestampsNs, values);
            return LaneWrites.Of(lanes, slot).HasSameLate(writes)
                ? Cache(slot, timestampsNs.AsSpan(0, count), PackedValues.Of(values.AsSpan(0, count)), writes, before)
                : null;
        }
        catch (CorruptionException)
        {
            return null; // the reader that decodes the corrupt chunk gets the error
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
        reader.Reset(chunks, TimeRange.All);
        int count = 0;
        while (reader.MoveNext())
        {
            reader.Read(timestampsNs[count..], values[count..]);
            count += reader.Current.Count;
        }

        return count;
    }

    private DecodedSeries Cache(uint slot, ReadOnlySpan<long> timestampsNs, PackedValues values, LaneWrites writes, DecodedSeries? before)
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
