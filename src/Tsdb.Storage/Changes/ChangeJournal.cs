using System.Numerics;
using System.Runtime.InteropServices;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;

namespace Tsdb.Storage.Changes;

/// <summary>Records when the samples of each time range last changed, in bounded memory. Safe for concurrent use.</summary>
/// <remarks>
/// A change is recorded after it becomes visible and before it is acknowledged, and a reader takes its mark before it reads. A change is therefore either
/// visible to the read or recorded after the mark. The journal may report more than has changed, never less.
/// </remarks>
internal sealed class ChangeJournal
{
    /// <summary>The maximum number of ranges; beyond it, neighbors are merged.</summary>
    public const int MaxRanges = 128;

    private readonly Lock _gate = new(); // no other lock is taken inside it
    private readonly List<Change> _changes = []; // ascending and disjoint; guarded by _gate
    private long _version; // the number of marks taken, and the version of new changes
    private double _mergedCost; // of the last pair that was merged; guarded by _gate

    // Until a reader takes a mark, no change needs recording. The barrier keeps this read from overtaking the stores of the change.
    private bool IsWatched
    {
        get
        {
            Interlocked.MemoryBarrier();
            return Volatile.Read(ref _version) > 0;
        }
    }

    /// <summary>Returns a mark that is lower than the version of every later change.</summary>
    public long Mark() => Interlocked.Increment(ref _version) - 1;

    /// <summary>Returns ascending, disjoint ranges that cover all changes after a mark.</summary>
    public List<TimeRange> Since(long mark)
    {
        var ranges = new List<TimeRange>();
        lock (_gate)
        {
            foreach (Change change in _changes)
            {
                if (change.Version > mark)
                {
                    ranges.Add(new TimeRange(change.MinTimeNs, change.MaxTimeNs));
                }
            }
        }

        return ranges;
    }

    /// <summary>Records that reads of a range may return other samples from now on.</summary>
    public void Record(TimeRange range)
    {
        if (IsWatched)
        {
            Add(range);
        }
    }

    /// <summary>Records an appended batch, as the range from its oldest to its newest sample.</summary>
    public void Record(WriteBatch batch)
    {
        if (!IsWatched)
        {
            return;
        }

        var range = new TimeRange(long.MaxValue, long.MinValue);
        foreach (ShardColumns columns in batch.Shards)
        {
            range = Widen(range, columns.TimestampsNs);
            range = columns.Histograms is { } opaque ? Widen(range, opaque.TimestampsNs) : range;
        }

        Add(range);
    }

    private static TimeRange Widen(TimeRange range, ReadOnlySpan<long> timestampsNs)
    {
        (long minNs, long maxNs) = range;
        ReadOnlySpan<Vector<long>> lanes = MemoryMarshal.Cast<long, Vector<long>>(timestampsNs);
        (Vector<long> lows, Vector<long> highs) = (new(minNs), new(maxNs));
        foreach (Vector<long> lane in lanes)
        {
            (lows, highs) = (Vector.Min(lows, lane), Vector.Max(highs, lane));
        }

        for (int i = 0; i < Vector<long>.Count; i++)
        {
            (minNs, maxNs) = (Math.Min(minNs, lows[i]), Math.Max(maxNs, highs[i]));
        }

        foreach (long timestampNs in timestampsNs[(lanes.Length * Vector<long>.Count)..])
        {
            (minNs, maxNs) = (Math.Min(minNs, timestampNs), Math.Max(maxNs, timestampNs));
        }

        return new TimeRange(minNs, maxNs);
    }

    private void Add(TimeRange range)
    {
        if (range.IsEmpty)
        {
            return;
        }

        lock (_gate)
        {
            long version = Volatile.Read(ref _version);
            if (TryExtendLast(range, version))
            {
                return;
            }

            Overwrite(new Change(range.MinTimeNs, range.MaxTimeNs, version));
            while (_changes.Count > MaxRanges)
            {
                MergeNeighbors(version);
            }
        }
    }

    // Single writes of current samples would each search a full journal for the pair to merge. A merge that is no worse than the last one needs no search.
    private bool TryExtendLast(TimeRange range, long version)
    {
        if (_changes is not [.., var last] || last.Version != version || range.MinTimeNs < last.MinTimeNs)
        {
            return false;
        }

        bool isCheap = _changes.Count == MaxRanges && (double)range.MaxTimeNs - last.MinTimeNs <= _mergedCost;
        if (isCheap && range.MaxTimeNs > last.MaxTimeNs)
        {
            _changes[^1] = last with { MaxTimeNs = range.MaxTimeNs };
        }

        return range.MaxTimeNs <= _changes[^1].MaxTimeNs;
    }

    // Searches from the end, where current samples are.
    private void Overwrite(Change added)
    {
        int end = _changes.Count;
        while (end > 0 && _changes[end - 1].MinTimeNs > added.MaxTimeNs)
        {
            end--;
        }

        int first = end;
        while (first > 0 && _changes[first - 1].MaxTimeNs >= added.MinTimeNs)
        {
            first--;
        }

        (Change left, Change right) = first < end ? (_changes[first], _changes[end - 1]) : (added, added);
        _changes.RemoveRange(first, end - first);
        _changes.Insert(first, added);
        if (right.MaxTimeNs > added.MaxTimeNs)
        {
            _changes.Insert(first + 1, right with { MinTimeNs = added.MaxTimeNs + 1 });
        }

        if (left.MinTimeNs < added.MinTimeNs)
        {
            _changes.Insert(first, left with { MaxTimeNs = added.MinTimeNs - 1 });
        }
    }

    // Merges the pair that is narrowest for its age. Widths then grow in proportion to age, so a mark of any age is told of little more than has changed.
    private void MergeNeighbors(long version)
    {
        (int best, double lowest) = (0, double.MaxValue);
        for (int i = 0; i + 1 < _changes.Count; i++)
        {
            (Change left, Change right) = (_changes[i], _changes[i + 1]);
            double cost = ((double)right.MaxTimeNs - left.MinTimeNs) / (version - Math.Max(left.Version, right.Version) + 1);
            (best, lowest) = cost < lowest ? (i, cost) : (best, lowest);
        }

        _changes[best] = new Change(_changes[best].MinTimeNs, _changes[best + 1].MaxTimeNs, Math.Max(_changes[best].Version, _changes[best + 1].Version));
        _changes.RemoveAt(best + 1);
        _mergedCost = lowest;
    }

    private readonly record struct Change(long MinTimeNs, long MaxTimeNs, long Version);
}
