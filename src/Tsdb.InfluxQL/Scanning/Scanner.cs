using System.Runtime.InteropServices;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Time;

namespace Tsdb.InfluxQL.Scanning;

/// <summary>Says that only the points at one end of each series are needed. More may be delivered.</summary>
/// <param name="Count">The number of points, or of windows that have points.</param>
/// <param name="FromEnd">True for the latest ones.</param>
/// <param name="Windows">The windows to count; null to count points.</param>
internal sealed record Edge(int Count, bool FromEnd, Windowing? Windows = null)
{
    /// <summary>True if the range is about as long as the points need, so that it is not worth a search.</summary>
    public bool IsNarrow { get; init; }
}

/// <summary>Reads the points of a table that pass its condition, and no more history than a limit needs.</summary>
internal sealed class Scanner(Table table, StatementContext context)
{
    private const long TypicalIntervalNs = 10 * Timestamps.NsPerSecond;
    private const int Growth = 8;

    private readonly RowFilter? _filter = table.Condition is null ? null : new RowFilter(table, table.Condition, context);

    public Table Table => table;

    public void Scan(ColumnRead read, Edge? edge)
    {
        SampleEnds? ends = edge is { Windows: null } ? new SampleEnds(edge.Count, edge.FromEnd) : null;
        if (edge is null || !table.IsSearchable)
        {
            Read(read);
        }
        else if (!edge.FromEnd)
        {
            ScanStart(new ColumnRead(read.Variable, read.Range, read.Sink) { Ends = ends }, edge);
        }
        else if (edge is { Count: 1, Windows: null } && _filter is not { HasFields: true })
        {
            Read(new ColumnRead(read.Variable, read.Range, read.Sink) { LatestOnly = true });
        }
        else if (edge.IsNarrow)
        {
            Read(new ColumnRead(read.Variable, read.Range, read.Sink) { Ends = ends });
        }
        else
        {
            ScanEnd(read.Variable, read.Range, edge, read.Sink);
        }
    }

    private void Read(ColumnRead read)
    {
        if (_filter is null)
        {
            table.Read(read);
        }
        else
        {
            _filter.Read(read);
        }
    }

    private void ScanStart(ColumnRead read, Edge edge)
    {
        (SourceSeries? current, var progress) = (null, new Progress());
        Read(read with { Sink = Take });

        bool Take(SourceSeries series, Run run)
        {
            (current, progress) = (series, series == current ? progress : default);
            int needed = progress.Advance(run, edge.Windows, edge.Count);
            return needed > 0 && read.Sink(series, run.Slice(0, needed)) && needed == run.Length && (edge.Windows is not null || progress.Count < edge.Count);
        }
    }

    // Columns are read forward only. So this reads slices of growing length, from the latest point of the series that still need points.
    private void ScanEnd(Variable variable, TimeRange range, Edge edge, RunSink sink)
    {
        var pending = new Dictionary<SourceSeries, (long LatestNs, Progress Progress)>();
        table.Read(new ColumnRead(variable, range, (series, run) => pending.TryAdd(series, (run.TimesNs[0], default))) { LatestOnly = true });
        long spanNs = long.CreateSaturating((Int128)edge.Count * (edge.Windows?.Length.Nanoseconds is > 0 and long length ? length : TypicalIntervalNs));
        for (long endNs = range.MaxTimeNs; pending.Count > 0; spanNs = long.CreateSaturating((Int128)spanNs * Growth))
        {
            endNs = Math.Min(endNs, pending.Values.Max(series => series.LatestNs));
            long startNs = Timestamps.AddSaturating(endNs, -spanNs);
            startNs = Math.Max(range.MinTimeNs, edge.Windows?.Of(startNs).StartNs ?? startNs);
            Read(new ColumnRead(variable, new TimeRange(startNs, endNs), Count) { IsWanted = pending.ContainsKey });
            foreach ((SourceSeries series, (_, Progress progress)) in pending)
            {
                if (progress.Count >= edge.Count || startNs == range.MinTimeNs)
                {
                    pending.Remove(series);
                }
            }

            endNs = startNs - 1;
        }

        bool Count(SourceSeries series, Run run)
        {
            CollectionsMarshal.GetValueRefOrNullRef(pending, series).Progress.Advance(run, edge.Windows, long.MaxValue);
            return sink(series, run);
        }
    }

    /// <summary>Counts the points of a series, or the windows that have points.</summary>
    private struct Progress
    {
        private Window _window;

        public long Count { get; private set; }

        /// <summary>Counts up to a limit, and returns the number of leading points that are within it.</summary>
        public int Advance(Run run, Windowing? windows, long limit)
        {
            int at = 0;
            while (at < run.Length)
            {
                if (windows is null || run.TimesNs[at] < _window.StartNs || run.TimesNs[at] >= _window.EndNs)
                {
                    if (Count == limit)
                    {
                        break;
                    }

                    Count++;
                    _window = windows?.Of(run.TimesNs[at]) ?? default;
                }

                at = windows is null ? at + 1 : run.IndexAtOrAfter(_window.EndNs, at + 1);
            }

            return at;
        }
    }
}
