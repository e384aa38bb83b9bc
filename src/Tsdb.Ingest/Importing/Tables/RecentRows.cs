using System.Runtime.InteropServices;
using Tsdb.Ingest.Importing.Tables.Mapping;
using Tsdb.Ingest.Writing;

namespace Tsdb.Ingest.Importing.Tables;

/// <summary>Finds rows that would overwrite an earlier one, in one pass and bounded memory. <see cref="RowTimes"/> is exact, but has neither.</summary>
/// <remarks>Of older rows only the time range of each series is kept, which suffices if its rows are in ascending or descending order.</remarks>
/// <param name="request">Says how many rows are remembered, and whether they overwrite each other.</param>
internal sealed class RecentRows(TableRequest request)
{
    private const int EntryBytes = 48;

    private readonly Dictionary<ushort, (long MinNs, long MaxNs)> _forgotten = []; // series that share an entry only widen its range
    private Dictionary<Point, Use> _young = [];
    private Dictionary<Point, Use> _old = [];

    /// <summary>The rows that had a field, the tags and the time of an earlier row.</summary>
    public long EqualRows { get; private set; }

    /// <summary>The rows that may equal a forgotten one.</summary>
    public long UncertainRows { get; private set; }

    /// <summary>Returns the time at which to store a row.</summary>
    /// <param name="tags">A hash of its tags.</param>
    /// <param name="timeNs">Its time.</param>
    /// <param name="fields">A bit for each of its fields. Rows without a common field merge.</param>
    public long Place(ulong tags, long timeNs, ulong fields)
    {
        var point = new Point(tags, timeNs);
        Use use = Find(point);
        if (use.Fields == 0 && _forgotten.TryGetValue((ushort)tags, out (long MinNs, long MaxNs) range) && timeNs >= range.MinNs && timeNs <= range.MaxNs)
        {
            UncertainRows++;
        }

        bool isEqual = (use.Fields & fields) != 0;
        EqualRows += isEqual ? 1 : 0;
        if (!isEqual || request.Overwrites)
        {
            Remember(point, use with { Fields = use.Fields | fields });
            return timeNs;
        }

        Point free = point;
        for (Use taken = use; taken.Fields != 0; taken = Find(free))
        {
            free = free with { TimeNs = free.TimeNs + taken.TakenAfter + 1 };
        }

        // Shortens the path, or rows at consecutive nanoseconds would take quadratic time.
        for (Point at = point; at != free;)
        {
            Use taken = Find(at);
            _young[at] = taken with { TakenAfter = free.TimeNs - at.TimeNs };
            at = at with { TimeNs = at.TimeNs + taken.TakenAfter + 1 };
        }

        Remember(free, new Use(fields, 0));
        return free.TimeNs;
    }

    private Use Find(Point point) => _young.TryGetValue(point, out Use use) ? use : _old.GetValueOrDefault(point);

    private void Remember(Point point, Use use)
    {
        int capacity = _young.Capacity;
        _young[point] = use;
        if (_young.Capacity > capacity)
        {
            request.Import.ReserveMemory?.Invoke((long)EntryBytes * (_young.Capacity - capacity));
        }

        if (_young.Count < request.ComparedRows)
        {
            return;
        }

        foreach ((ulong tags, long timeNs) in _old.Keys)
        {
            ref (long MinNs, long MaxNs) range = ref CollectionsMarshal.GetValueRefOrAddDefault(_forgotten, (ushort)tags, out bool exists);
            range = exists ? (Math.Min(range.MinNs, timeNs), Math.Max(range.MaxNs, timeNs)) : (timeNs, timeNs);
        }

        _old.Clear();
        (_young, _old) = (_old, _young);
    }

    private readonly record struct Use(ulong Fields, long TakenAfter);

    private readonly record struct Point(ulong Tags, long TimeNs)
    {
        public override int GetHashCode() => HashCode.Combine(Tags, (int)TimeNs, (int)(TimeNs >> 32));
    }
}
