using System.Runtime.InteropServices;

namespace Tsdb.Model.Collections;

/// <summary>The series and times of the latest rows of a sequence, which may be endless, in one pass and bounded memory. Not thread-safe.</summary>
/// <remarks>Points are only listed until one falls within the time range of its series, so rows in ascending or descending order need no lookup.</remarks>
/// <param name="window">At least this many points are remembered, and at most twice as many.</param>
/// <param name="reserveMemory">Called with the bytes by which the tables grow; null for no budget.</param>
internal sealed class RecentPoints(int window, Action<long>? reserveMemory = null)
{
    private const int MaxSeries = 250_000; // further ones share a range, which only widens it
    private const int ListedBytes = 40;
    private const int IndexedBytes = 52;
    private const int SeriesBytes = 76;

    private readonly Dictionary<ulong, SeriesTimes> _series = [];

    // By series, the latest run of taken times that is longer than a tick. Later rows fall into it, even after the window has passed its start.
    private readonly Dictionary<ulong, Times> _runs = [];
    private Generation _young = new();
    private Generation _old = new();
    private int _generation;
    private long _reservedBytes;

    public bool HasForgotten => _generation > 1;

    /// <summary>Remembers one more point.</summary>
    public void Widen() => window++;

    /// <summary>Remembers fewer points again, and frees the memory of a much wider window.</summary>
    public void Narrow(int count)
    {
        window -= count;
        if (_young.Count + _old.Count > 4 * window)
        {
            var latest = new Generation();
            latest.Listed.AddRange(_old.Entries.Concat(_young.Entries).TakeLast(window));
            (_young, _old) = (new Generation(), latest);
            _generation += 2;
        }
    }

    /// <summary>Returns what was added at a time; the default if nothing.</summary>
    public PointUse Find(ulong series, long timeNs) => TimesOf(series).All.Contains(timeNs) ? Lookup(new Point(series, timeNs)).Use : default;

    /// <summary>Returns true if a point may have been added before the window.</summary>
    public bool MayHaveForgotten(ulong series, long timeNs) => HasForgotten && TimesOf(series).Forgotten.Contains(timeNs);

    /// <summary>Adds or replaces a point.</summary>
    public void Set(ulong series, long timeNs, PointUse use)
    {
        if (_young.Count >= window)
        {
            _old.Clear();
            (_young, _old) = (_old, _young);
            _generation++;
        }

        ref SeriesTimes times = ref TimesOf(series);
        var point = new Point(series, timeNs);
        _young.Listed.Add((point, new Entry(use, times.All.Contains(timeNs) ? Lookup(point).TakenAfter : 0)));
        times.All = times.All.With(timeNs);
        if (reserveMemory is not null && _young.SizeBytes + _old.SizeBytes + ((long)SeriesBytes * _series.Capacity) is var bytes && bytes > _reservedBytes)
        {
            reserveMemory(bytes - _reservedBytes);
            _reservedBytes = bytes;
        }
    }

    /// <summary>Adds a point at the first free time at or after the given one, which it returns.</summary>
    public long Take(ulong series, long timeNs, PointUse use)
    {
        bool isInRun = _runs.TryGetValue(series, out Times run) && run.Contains(timeNs);
        long freeNs = TimesOf(series).All.Contains(timeNs) ? FindFree(series, isInRun ? run.MaxNs + 1 : timeNs) : timeNs;
        if (isInRun || freeNs - timeNs >= TimeSpan.NanosecondsPerTick)
        {
            _runs[series] = new Times(isInRun ? run.MinNs : timeNs, freeNs);
        }

        Set(series, freeNs, use);
        return freeNs;
    }

    private long FindFree(ulong series, long timeNs)
    {
        long freeNs = timeNs;
        while (Lookup(new Point(series, freeNs)) is { Use.Fields: not 0 } taken)
        {
            freeNs = checked(freeNs + taken.TakenAfter + 1);
        }

        // Shortens the path, or many equal times would take quadratic time.
        for (var at = new Point(series, timeNs); at.TimeNs != freeNs;)
        {
            Entry taken = Lookup(at);
            _young.Indexed[at] = taken with { TakenAfter = freeNs - at.TimeNs - 1 };
            at = at with { TimeNs = at.TimeNs + taken.TakenAfter + 1 };
        }

        return freeNs;
    }

    private Entry Lookup(Point point) => _young.Find(point) ?? _old.Find(point) ?? default;

    private ref SeriesTimes TimesOf(ulong series)
    {
        ulong key = _series.Count < MaxSeries || _series.ContainsKey(series) ? series : 0;
        ref SeriesTimes times = ref CollectionsMarshal.GetValueRefOrAddDefault(_series, key, out bool exists);
        if (!exists)
        {
            times = new SeriesTimes(Times.None, Times.None, Times.None, _generation);
        }
        else if (times.Generation != _generation)
        {
            Times forgotten = times.Generation == _generation - 1 ? times.BeforeYoung : times.All;
            times = new SeriesTimes(times.All, BeforeYoung: times.All, forgotten, _generation);
        }

        return ref times;
    }

    /// <param name="Use">What is at its time.</param>
    /// <param name="TakenAfter">So many of the next nanoseconds are known to be taken.</param>
    private readonly record struct Entry(PointUse Use, long TakenAfter);

    private readonly record struct Point(ulong Series, long TimeNs)
    {
        // The default combines the halves of a time by XOR, so a sender could choose times that collide.
        public override int GetHashCode() => HashCode.Combine(Series, (int)TimeNs, (int)(TimeNs >> 32));
    }

    private readonly record struct Times(long MinNs, long MaxNs)
    {
        public static Times None => new(long.MaxValue, long.MinValue);

        public bool Contains(long timeNs) => MinNs <= timeNs && timeNs <= MaxNs;

        public Times With(long timeNs) => new(Math.Min(MinNs, timeNs), Math.Max(MaxNs, timeNs));
    }

    private record struct SeriesTimes(Times All, Times BeforeYoung, Times Forgotten, int Generation);

    private sealed class Generation
    {
        public List<(Point Point, Entry Entry)> Listed { get; } = [];

        public Dictionary<Point, Entry> Indexed { get; } = [];

        public int Count => Listed.Count + Indexed.Count;

        /// <summary>In the order in which they were added.</summary>
        public IEnumerable<(Point Point, Entry Entry)> Entries => Indexed.Select(pair => (pair.Key, pair.Value)).Concat(Listed);

        public long SizeBytes => ((long)ListedBytes * Listed.Capacity) + ((long)IndexedBytes * Indexed.Capacity);

        public Entry? Find(Point point)
        {
            foreach ((Point listed, Entry entry) in Listed)
            {
                Indexed[listed] = entry;
            }

            Listed.Clear();
            return Indexed.TryGetValue(point, out Entry found) ? found : null;
        }

        public void Clear()
        {
            Listed.Clear();
            Indexed.Clear();
        }
    }
}

/// <summary>What a series has at one time.</summary>
/// <param name="Fields">A bit for each field; 0 if the time is free.</param>
/// <param name="Content">A hash of the values.</param>
internal readonly record struct PointUse(ulong Fields, ulong Content = 0)
{
    public static PointUse Whole => new(ulong.MaxValue);
}
