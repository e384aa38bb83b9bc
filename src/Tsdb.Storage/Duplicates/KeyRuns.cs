using System.Runtime.InteropServices;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Errors;
using Tsdb.Model.Time;

namespace Tsdb.Storage.Duplicates;

/// <summary>The <i>runs</i> of a batch's keys: the row of a key, and those at the nanoseconds that follow it without a gap. Not thread-safe.</summary>
/// <remarks>The times of the batch's own rows count as taken, so a moved row never takes the place of another. Each time is looked at once.</remarks>
internal sealed class KeyRuns(StoredCells stored)
{
    private readonly Dictionary<(TagSet Set, long TimeNs), long> _skips = []; // from a taken time to a later one, with none free in between
    private readonly Dictionary<(TagSet Set, ulong Hash), List<long>> _movedTimesNs = []; // of the stored rows, ascending, by a hash of the row
    private readonly Dictionary<(TagSet Set, long TimeNs, ulong Hash), int> _added = []; // the rows that the batch has moved, by their own time

    /// <summary>True if a run continues beyond what was read.</summary>
    public bool NeedsMore { get; private set; }

    /// <summary>Returns the first free time after that of a row of the batch.</summary>
    /// <exception cref="LimitExceededException">It is beyond the latest time.</exception>
    public long EndOf(TagSet set, long timeNs)
    {
        long endNs = timeNs;
        while (Skip(set, endNs) is { } nextNs)
        {
            endNs = nextNs;
        }

        for (long at = timeNs; at < endNs;)
        {
            ref long skip = ref CollectionsMarshal.GetValueRefOrNullRef(_skips, (set, at));
            (at, skip) = (skip, endNs);
        }

        NeedsMore |= endNs - timeNs > stored.ReachNs;
        return endNs <= Timestamps.LatestNs
            ? endNs
            : throw new LimitExceededException($"A row with an equal time would get the timestamp {endNs}", Timestamps.LatestNs, RuleChoice.Parameter);
    }

    /// <summary>Returns how many rows with some content follow the row of a key in its run.</summary>
    public int CountMoved(TagSet set, long timeNs, ulong hash)
    {
        long endNs = EndOf(set, timeNs);
        int earlier = _movedTimesNs.TryGetValue((set, hash), out List<long>? times) ? ~times.BinarySearch(endNs) - ~times.BinarySearch(timeNs) : 0;
        return earlier + _added.GetValueOrDefault((set, timeNs, hash));
    }

    /// <summary>Notes that a row has moved to the end of its run. It belongs to its own key only, even if the runs of others now reach it.</summary>
    public void Add(TagSet set, long timeNs, long movedNs, ulong hash)
    {
        _skips[(set, movedNs)] = movedNs + 1;
        CollectionsMarshal.GetValueRefOrAddDefault(_added, (set, timeNs, hash), out _)++;
    }

    // Returns null for a free time.
    private long? Skip(TagSet set, long timeNs)
    {
        if (_skips.TryGetValue((set, timeNs), out long nextNs))
        {
            return nextNs;
        }

        if (set.TimesNs.BinarySearch(timeNs) < 0)
        {
            if (!stored.HasRow(set, timeNs))
            {
                return null;
            }

            List<long> times = CollectionsMarshal.GetValueRefOrAddDefault(_movedTimesNs, (set, stored.HashOfRow(set, timeNs)), out _) ??= [];
            times.Insert(~times.BinarySearch(timeNs), timeNs);
        }

        return _skips[(set, timeNs)] = timeNs + 1;
    }
}
