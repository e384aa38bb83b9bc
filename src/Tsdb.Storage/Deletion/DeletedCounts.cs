using System.Buffers;
using Tsdb.Model.Placement;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Deletion;

/// <summary>Counts each tenant's head series that have no samples left, so that they do not hold its limit until they are evicted. Thread-safe.</summary>
/// <remarks>A series that is written again counts again after about a second. No caller waits for another's count.</remarks>
internal sealed class DeletedCounts(Shard[] shards, DeletedSeries deleted, TimeProvider time)
{
    private const int IdleToWorkRatio = 50;

    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private volatile Counts _last = new([], Deletions: 0, Evictions: 0, At: 0, Duration: default);

    private long Evictions
    {
        get
        {
            long sum = 0;
            foreach (Shard shard in shards)
            {
                sum += shard.EvictionEpoch;
            }

            return sum;
        }
    }

    public long Of(TenantId tenant)
    {
        if (IsDue(_last) && _gate.TryEnter())
        {
            try
            {
                _last = IsDue(_last) ? Count() : _last;
            }
            finally
            {
                _gate.Exit();
            }
        }

        // After an eviction, the series may have left the head.
        Counts last = _last;
        return last.ByTenant.TryGetValue(tenant, out long count) && last.Evictions == Evictions ? count : 0;
    }

    private bool IsDue(Counts last)
    {
        bool hasNews = last.Deletions != deleted.Deletions;
        return (hasNews || last.ByTenant.Count > 0) && time.GetElapsedTime(last.At) is var age
            && (hasNews ? age >= last.Duration : age >= last.Duration * IdleToWorkRatio && (age >= MaxAge || last.Evictions != Evictions));
    }

    private Counts Count()
    {
        (long deletions, long evictions, long start) = (deleted.Deletions, Evictions, time.GetTimestamp());
        Dictionary<TenantId, long> byTenant = [];
        var labels = new ArrayBufferWriter<byte>(512);
        foreach ((Shard shard, HashSet<uint> slots) in shards.Zip(deleted.Find(CancellationToken.None)))
        {
            SeriesTable series = shard.Series;
            foreach (uint slot in slots.Where(series.Contains))
            {
                labels.ResetWrittenCount();
                series.CopyLabels(slot, labels);
                TenantId owner = SeriesNamespace.OwnerOf(labels.WrittenSpan);
                byTenant[owner] = byTenant.GetValueOrDefault(owner) + (SeriesNamespace.IsColocated(labels.WrittenSpan) ? 0 : 1);
            }
        }

        // However long it took, the next is at most half a minute later.
        TimeSpan duration = TimeSpan.FromTicks(Math.Min(time.GetElapsedTime(start).Ticks, TimeSpan.TicksPerMinute / 2 / IdleToWorkRatio));
        return new Counts(byTenant, deletions, evictions, time.GetTimestamp(), duration);
    }

    private sealed record Counts(Dictionary<TenantId, long> ByTenant, long Deletions, long Evictions, long At, TimeSpan Duration);
}
