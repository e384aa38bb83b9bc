using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Head.Memtable;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Statistics;

/// <summary>The chunks that a tenant has in memory.</summary>
/// <param name="Count">The number of chunks.</param>
/// <param name="SizeBytes">Their encoded size.</param>
/// <param name="MinTimeNs">The oldest sample; <see cref="long.MaxValue"/> for none.</param>
/// <param name="MaxTimeNs">The newest; <see cref="long.MinValue"/> for none.</param>
internal readonly record struct HeadChunks(long Count, long SizeBytes, long MinTimeNs, long MaxTimeNs)
{
    /// <summary>Scans the tenant's series. The time range costs extra, and is empty unless requested.</summary>
    public static HeadChunks Of(Shard[] shards, SeriesNamespace tenant, bool withTimes, CancellationToken cancellationToken)
    {
        var sum = new HeadChunks(0, 0, long.MaxValue, long.MinValue);
        var slots = new PostingBuffer();
        foreach (Shard shard in shards)
        {
            SeriesSelector.Select(shard.Series, [tenant.Owner], slots, cancellationToken);
            foreach (ShardMemtable memtable in shard.Memtables.OldestFirst.Where(memtable => memtable.TryAcquire())) // the others were flushed meanwhile
            {
                try
                {
                    sum = sum.With(memtable, slots.Items, withTimes, cancellationToken);
                }
                finally
                {
                    memtable.Release();
                }
            }
        }

        return sum;
    }

    // An open chunk reports the newest timestamp of its whole memtable, which may be another tenant's.
    private static TimeRange RangeOf(in ChunkSlice chunk)
    {
        long[] timesNs = new long[chunk.Count];
        return chunk is { Kind: SampleKind.Float, Count: > 0 } && chunk.TryDecode(timesNs, new double[chunk.Count])
            ? new TimeRange(timesNs[0], timesNs[^1])
            : new TimeRange(chunk.MinTimeNs, chunk.MaxTimeNs);
    }

    private HeadChunks With(ShardMemtable memtable, ReadOnlySpan<uint> slots, bool withTimes, CancellationToken cancellationToken)
    {
        (long count, long sizeBytes, long minTimeNs, long maxTimeNs) = this;
        var chunks = new List<ChunkSlice>();
        foreach (uint slot in slots)
        {
            cancellationToken.ThrowIfCancellationRequested();
            chunks.Clear();
            memtable.CollectChunks(slot, TimeRange.All, rank: 0, chunks);
            memtable.CollectOpaque(slot, TimeRange.All, rank: 0, chunks);
            count += chunks.Count;
            foreach (ChunkSlice chunk in chunks)
            {
                sizeBytes += chunk.LengthBytes;
                if (withTimes && (chunk.MinTimeNs < minTimeNs || chunk.MaxTimeNs > maxTimeNs) && RangeOf(chunk) is var range)
                {
                    (minTimeNs, maxTimeNs) = (Math.Min(minTimeNs, range.MinTimeNs), Math.Max(maxTimeNs, range.MaxTimeNs));
                }
            }
        }

        return new HeadChunks(count, sizeBytes, minTimeNs, maxTimeNs);
    }
}
