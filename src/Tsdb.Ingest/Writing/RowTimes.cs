using System.Runtime.InteropServices;
using Tsdb.Model.Errors;
using Tsdb.Model.Time;

namespace Tsdb.Ingest.Writing;

/// <summary>Receives a row, and returns the time at which to store it.</summary>
/// <param name="group">A hash of the labels that its series share.</param>
/// <param name="timeNs">Its timestamp.</param>
/// <param name="series">A hash of each of its series.</param>
internal delegate long RowVisitor(ulong group, long timeNs, ReadOnlySpan<ulong> series);

/// <summary>
/// Gives rows that would overwrite each other successive nanoseconds. Pass all rows to <see cref="Note"/>, and then in the same order to <see cref="Place"/>.
/// The result depends only on the rows. Not thread-safe.
/// </summary>
/// <remarks>
/// The first row of a series and time keeps that time, and a later one gets the next nanosecond that no row of its group has. The n-th rows of all series of a
/// group and time get the same one, so that fields which are written on separate lines, as in dumps, stay together.
/// </remarks>
/// <param name="reserveMemory">Called before the tables grow; null for no budget.</param>
internal sealed class RowTimes(Action<long>? reserveMemory = null)
{
    private const int EntryBytes = 64; // with the spare capacity of a table

    private readonly Dictionary<Point, bool> _taken = []; // by group; true if several rows were noted
    private readonly Dictionary<Point, int> _counts = []; // by series: the rows placed, where there are several
    private readonly Dictionary<(Point, int), long> _shifted = []; // by group and count
    private readonly Dictionary<Point, long> _skips = []; // by group: all times from this one to the value, exclusive, are taken

    /// <summary>True if two of the noted rows have the same group and time. If not, no row moves.</summary>
    public bool HasEqualTimes { get; private set; }

    /// <summary>The number of rows that <see cref="Place"/> has moved.</summary>
    public long MovedRows { get; private set; }

    /// <summary>Records the time of a row, which it returns.</summary>
    public long Note(ulong group, long timeNs, ReadOnlySpan<ulong> series)
    {
        ref bool isShared = ref CollectionsMarshal.GetValueRefOrAddDefault(_taken, new Point(group, timeNs), out bool exists);
        isShared = exists;
        HasEqualTimes |= exists;
        reserveMemory?.Invoke(EntryBytes * (exists ? 3 + series.Length : 1));
        return timeNs;
    }

    /// <summary>Returns the time at which to store a row.</summary>
    /// <exception cref="LimitExceededException">That would be after <see cref="Timestamps.LatestNs"/>.</exception>
    public long Place(ulong group, long timeNs, ReadOnlySpan<ulong> series)
    {
        var point = new Point(group, timeNs);
        if (!HasEqualTimes || !_taken.GetValueOrDefault(point))
        {
            return timeNs;
        }

        int before = 0;
        foreach (ulong one in series)
        {
            before = Math.Max(before, _counts.GetValueOrDefault(new Point(one, timeNs)));
        }

        foreach (ulong one in series)
        {
            _counts[new Point(one, timeNs)] = before + 1;
        }

        if (before == 0)
        {
            return timeNs;
        }

        MovedRows++;
        if (!_shifted.TryGetValue((point, before), out long shiftedNs))
        {
            _shifted[(point, before)] = shiftedNs = TakeNext(point);
        }

        return shiftedNs;
    }

    // Compresses the path, or rows at consecutive nanoseconds would take quadratic time.
    private long TakeNext(Point start)
    {
        Point free = start;
        while (_taken.ContainsKey(free))
        {
            free = After(free);
        }

        if (free.TimeNs > Timestamps.LatestNs)
        {
            throw new LimitExceededException($"A row with an equal time would get the timestamp {free.TimeNs}", Timestamps.LatestNs, "duplicates");
        }

        for (Point at = start; at != free;)
        {
            Point next = After(at);
            _skips[at] = free.TimeNs;
            at = next;
        }

        _taken.Add(free, false);
        return free.TimeNs;
    }

    private Point After(Point point) => point with { TimeNs = _skips.GetValueOrDefault(point, point.TimeNs + 1) };

    private readonly record struct Point(ulong Owner, long TimeNs)
    {
        // The default combines the halves of a time by XOR, so a sender could choose times that collide.
        public override int GetHashCode() => HashCode.Combine(Owner, (int)TimeNs, (int)(TimeNs >> 32));
    }
}
