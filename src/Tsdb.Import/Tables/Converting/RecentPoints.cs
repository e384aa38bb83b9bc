using System.Runtime.InteropServices;

namespace Tsdb.Import.Tables.Converting;

/// <summary>The series and times of the latest rows of a sequence, which may be endless, in one pass and bounded memory. Not thread-safe.</summary>
/// <remarks>Points are only listed until one falls within the time range of its series, so rows in ascending or descending order need no lookup.</remarks>
/// <param name="window">At least this many points are remembered, and at most twice as many.</param>
/// <param name="reserveMemory">Called with the bytes by which the tables grow; null for no budget.</param>
internal sealed class RecentPoints(int window, Action<long>? reserveMemory = null)
{
    private const int MaxSeries = 250_000; // further ones share a range, which only widens it
    private const int ListedBytes = 32;
    private const int IndexedBytes = 44;
    private const int SeriesBytes = 76;

    private readonly Dictionary<ulong, SeriesTimes> _series = [];
    private Generation _young = new();
    private Generation _old = new();
    private int _generation;
    private long _reservedBytes;

    /// <summary>Returns what was added at a time; the default if nothing.</summary>
    public PointUse Find(ulong series, long timeNs) => TimesOf(series).All.Contains(timeNs) ? Lookup(new Point(series, timeNs)) : default;

    /// <summary>Returns true if a point may have been added before the window.</summary>
    public bool MayHaveForgotten(ulong series, long timeNs) => _generation > 1 && TimesOf(series).Forgotten.Contains(timeNs);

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
        _young.Listed.Add((new Point(series, timeNs), use));
        times.All = times.All.With(timeNs);
        if (reserveMemory is not null && _young.SizeBytes + _old.SizeBytes + ((long)SeriesBytes * _series.Capacity) is var bytes && bytes > _reservedBytes)
        {
            reserveMemory(bytes - _reservedBytes);
            _reservedBytes = bytes;
        }
    }

    private PointUse Lookup(Point point) => _young.Find(point) ?? _old.Find(point) ?? default;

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
        public List<(Point Point, PointUse Use)> Listed { get; } = [];

        public Dictionary<Point, PointUse> Indexed { get; } = [];

        public int Count => Listed.Count + Indexed.Count;

        public long SizeBytes => ((long)ListedBytes * Listed.Capacity) + ((long)IndexedBytes * Indexed.Capacity);

        public PointUse? Find(Point point)
        {
            foreach ((Point listed, PointUse use) in Listed)
            {
                Indexed[listed] = use;
            }

            Listed.Clear();
            return Indexed.TryGetValue(point, out PointUse found) ? found : null;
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
internal readonly record struct PointUse(ulong Fields, ulong Content);
