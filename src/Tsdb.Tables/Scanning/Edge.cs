using System.Runtime.InteropServices;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Tables.Time;

namespace Tsdb.Tables.Scanning;

/// <summary>Reads only the rows at one end of each series, and no more history than that needs. More may be returned, and later rows first.</summary>
/// <param name="Count">The number of rows, or of windows that have rows. If the request is by column, it applies to each field.</param>
/// <param name="FromEnd">True for the latest ones.</param>
/// <param name="Windows">The windows to count; null to count rows.</param>
internal sealed record Edge(int Count, bool FromEnd, Windowing? Windows = null)
{
    /// <summary>True if the range is about as long as the rows need, so that it is not worth a search.</summary>
    public bool IsNarrow { get; init; }

    /// <summary>Returns true if storage finds the rows by itself.</summary>
    public bool IsDirect(SeriesScan scan, ScanRequest request) =>
        Windows is null && (!FromEnd || Count == 1 || IsNarrow) && scan.ReadsEnds(WithEnds(request));

    public IEnumerable<SeriesRows> Read(SeriesScan scan, ScanRequest request)
    {
        request = request with { Shortcut = null }; // rows that it takes would not be counted
        return !scan.Table.IsSearchable ? scan.Read(request)
            : IsDirect(scan, request) ? scan.Read(WithEnds(request))
            : !FromEnd ? ReadStart(scan, request)
            : IsNarrow ? scan.Read(request)
            : SearchEnd(scan, request);
    }

    private static (SourceSeries, int) KeyOf(ScanRequest request, SourceSeries series, int column) => (series, request.IsByColumn ? column : 0);

    private ScanRequest WithEnds(ScanRequest request) => request with { Ends = new SampleEnds(Count, FromEnd) };

    private IEnumerable<SeriesRows> ReadStart(SeriesScan scan, ScanRequest request)
    {
        var tallies = new Dictionary<(SourceSeries, int), Tally>();
        foreach (SeriesRows rows in scan.Read(request with { IsWanted = IsWanted }))
        {
            int needed = CollectionsMarshal.GetValueRefOrAddDefault(tallies, (rows.Series, rows.Column), out _).Add(rows.Rows.TimesNs, Windows, Count);
            if (needed > 0)
            {
                yield return rows with { Rows = rows.Rows.Slice(0, needed) };
            }
        }

        bool IsWanted(SourceSeries series, int column) => request.IsWanted(series, column) && !tallies.GetValueOrDefault(KeyOf(request, series, column)).IsFull;
    }

    // Each slice ends at the latest row of the series that still need rows.
    private IEnumerable<SeriesRows> SearchEnd(SeriesScan scan, ScanRequest request)
    {
        var pending = new Dictionary<(SourceSeries, int), (long LatestNs, Tally Tally)>();
        foreach ((SourceSeries series, int column, long timeNs) in scan.FindBounds(request, fromEnd: true, isEstimate: false))
        {
            (SourceSeries, int) key = KeyOf(request, series, column);
            pending[key] = (pending.TryGetValue(key, out var known) ? Math.Max(known.LatestNs, timeNs) : timeNs, default);
        }

        var slicer = new TimeSlicer(request.Range, isDescending: true, Count, FindLatest) { Windows = Windows };
        for (; slicer.MoveNext(); slicer.Accept(TimeSlicer.Growth, mayHaveGap: true))
        {
            foreach (SeriesRows rows in scan.Read(request with { Range = slicer.Current, IsWanted = IsPending }))
            {
                CollectionsMarshal.GetValueRefOrNullRef(pending, (rows.Series, rows.Column)).Tally.Add(rows.Rows.TimesNs, Windows, long.MaxValue);
                yield return rows;
            }

            foreach (var complete in pending.Where(entry => entry.Value.Tally.Count >= Count))
            {
                pending.Remove(complete.Key);
            }
        }

        bool IsPending(SourceSeries series, int column) => pending.ContainsKey(KeyOf(request, series, column));

        long[] FindLatest(TimeRange rest, bool _) => pending.Count == 0 ? [] : [Math.Min(rest.MaxTimeNs, pending.Values.Max(one => one.LatestNs))];
    }

    /// <summary>Counts the rows of a series, or the windows that have rows.</summary>
    private struct Tally
    {
        private Window _window;

        public long Count { get; private set; }

        /// <summary>True if no further row is within the limit.</summary>
        public bool IsFull { get; private set; }

        /// <summary>Counts up to a limit, and returns the number of leading rows that are within it.</summary>
        public int Add(ReadOnlySpan<long> timesNs, Windowing? windows, long limit)
        {
            if (windows is null)
            {
                int taken = (int)Math.Min(timesNs.Length, limit - Count);
                IsFull = (Count += taken) == limit;
                return taken;
            }

            for (int at = 0; at < timesNs.Length; at += 1 + timesNs[(at + 1)..].CountBefore(_window.EndNs))
            {
                if (timesNs[at] < _window.StartNs || timesNs[at] >= _window.EndNs)
                {
                    if (Count == limit)
                    {
                        IsFull = true;
                        return at;
                    }

                    (Count, _window) = (Count + 1, windows.Of(timesNs[at]));
                }
            }

            return timesNs.Length;
        }
    }
}
