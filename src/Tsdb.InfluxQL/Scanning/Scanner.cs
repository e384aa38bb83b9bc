using System.Runtime.InteropServices;
using Tsdb.InfluxQL.Storage;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Time;
using Tsdb.Model.Time;

namespace Tsdb.InfluxQL.Scanning;

/// <summary>Says that only the points at one end of each series are needed. More may be delivered.</summary>
/// <param name="Count">The number of points, or of windows that have points.</param>
/// <param name="FromEnd">True for the latest ones.</param>
/// <param name="Windows">The windows to count; null to count points.</param>
internal sealed record Edge(int Count, bool FromEnd, Windowing? Windows = null);

/// <summary>Reads the points of a table that pass its condition, and no more history than a limit needs.</summary>
internal sealed class Scanner(Table table, StatementContext context)
{
    private const long TypicalIntervalNs = 10 * Timestamps.NsPerSecond;
    private const int Growth = 8;

    private readonly RowFilter? _filter = table.Condition is null ? null : new RowFilter(table, table.Condition, context);

    public Table Table => table;

    public void Scan(Variable variable, TimeRange range, Edge? edge, RunSink sink)
    {
        if (edge is null || !table.IsSearchable)
        {
            Read(variable, range, _ => true, sink);
        }
        else if (!edge.FromEnd)
        {
            ScanStart(variable, range, edge, sink);
        }
        else if (edge is { Count: 1, Windows: null } && _filter is not { HasFields: true })
        {
            Read(variable, range, _ => true, sink, latestOnly: true);
        }
        else
        {
            ScanEnd(variable, range, edge, sink);
        }
    }

    private void Read(Variable variable, TimeRange range, Func<SourceSeries, bool> isWanted, RunSink sink, bool latestOnly = false)
    {
        if (_filter is null)
        {
            table.Read(variable, range, isWanted, sink, latestOnly);
        }
        else
        {
            _filter.Read(variable, range, isWanted, sink, latestOnly);
        }
    }

    private void ScanStart(Variable variable, TimeRange range, Edge edge, RunSink sink)
    {
        var progress = new Progress();
        Read(variable, range, _ => (progress = new Progress()).Count == 0, (series, run) =>
        {
            int needed = progress.Advance(run, edge.Windows, edge.Count);
            return needed > 0 && sink(series, run.Slice(0, needed)) && needed == run.Length;
        });
    }

    // Columns are read forward only. So this reads slices of growing length, from the latest point of the series that still need points.
    private void ScanEnd(Variable variable, TimeRange range, Edge edge, RunSink sink)
    {
        var pending = new Dictionary<SourceSeries, (long LatestNs, Progress Progress)>();
        table.Read(variable, range, _ => true, (series, run) => pending.TryAdd(series, (run.TimesNs[0], default)), latestOnly: true);
        long spanNs = long.CreateSaturating((Int128)edge.Count * (edge.Windows?.Length.Nanoseconds is > 0 and long length ? length : TypicalIntervalNs));
        for (long endNs = range.MaxTimeNs; pending.Count > 0; spanNs = long.CreateSaturating((Int128)spanNs * Growth))
        {
            endNs = Math.Min(endNs, pending.Values.Max(series => series.LatestNs));
            long startNs = Timestamps.AddSaturating(endNs, -spanNs);
            startNs = Math.Max(range.MinTimeNs, edge.Windows?.Of(startNs).StartNs ?? startNs);
            Read(variable, new TimeRange(startNs, endNs), pending.ContainsKey, (series, run) =>
            {
                CollectionsMarshal.GetValueRefOrNullRef(pending, series).Progress.Advance(run, edge.Windows, long.MaxValue);
                return sink(series, run);
            });
            foreach ((SourceSeries series, (_, Progress progress)) in pending)
            {
                if (progress.Count >= edge.Count || startNs == range.MinTimeNs)
                {
                    pending.Remove(series);
                }
            }

            endNs = startNs - 1;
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
