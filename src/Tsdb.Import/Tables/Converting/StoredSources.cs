using System.Runtime.InteropServices;

namespace Tsdb.Import.Tables.Converting;

/// <summary>Knows which source each stored row is of, so that a row overwrites only one of its own. Equal times are successive nanoseconds.</summary>
/// <param name="fields">The fields that identify a source.</param>
/// <param name="reserveMemory">Charges bytes to the request.</param>
internal sealed class StoredSources(string[] fields, Action<long> reserveMemory)
{
    private const int RowBytes = 120;

    private readonly Dictionary<ulong, long> _ends = []; // the first free time, by a hash of a stored row's series and time
    private readonly Dictionary<ulong, long> _times = []; // by a hash of the series, that free time, the source, and the number of its earlier rows there
    private readonly List<(long TimeNs, ulong Source)> _run = [];
    private ulong _series;

    /// <summary>Returns what a value adds to the hash of its row's source.</summary>
    public ulong PartOf(string field, ulong valueHash) => Array.IndexOf(fields, field) is >= 0 and int index ? ValueHash.Combine((ulong)index, valueHash) : 0;

    /// <summary>Adds a stored row. Those of a series come together, by time.</summary>
    public void Add(ulong series, long timeNs, ulong source)
    {
        if (_run is [.., var last] && (series, timeNs - 1) != (_series, last.TimeNs))
        {
            EndRun();
        }

        reserveMemory(RowBytes);
        _series = series;
        _run.Add((timeNs, source));
    }

    /// <summary>Must follow the last row.</summary>
    public void EndRun()
    {
        var counts = new Dictionary<ulong, ulong>();
        foreach ((long timeNs, ulong source) in _run)
        {
            long endNs = _run[^1].TimeNs + 1;
            _ends[ValueHash.Combine(_series, (ulong)timeNs)] = endNs;
            _times[NextKey(counts, _series, endNs, source)] = timeNs;
        }

        _run.Clear();
    }

    /// <summary>Returns the time of the stored row that a row stands in for, or else the first free one from its own time on.</summary>
    /// <param name="series">A hash of its tags.</param>
    /// <param name="timeNs">Its time.</param>
    /// <param name="source">The sum of <see cref="PartOf"/> for its values.</param>
    /// <param name="counts">The state of a pass over the rows, empty at first.</param>
    public long Place(ulong series, long timeNs, ulong source, Dictionary<ulong, ulong> counts)
    {
        if (!_ends.TryGetValue(ValueHash.Combine(series, (ulong)timeNs), out long endNs))
        {
            return timeNs;
        }

        return _times.TryGetValue(NextKey(counts, series, endNs, source), out long ownNs) && ownNs >= timeNs ? ownNs : endNs;
    }

    private static ulong NextKey(Dictionary<ulong, ulong> counts, ulong series, long endNs, ulong source)
    {
        ulong key = ValueHash.Combine(series, (ulong)endNs, source);
        return ValueHash.Combine(key, CollectionsMarshal.GetValueRefOrAddDefault(counts, key, out _)++);
    }
}
