using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Scanning;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Windows;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Ordering;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Storage;

namespace Tsdb.InfluxQL.Rows;

/// <summary>Reads the inputs of a statement's calls into a state for each group and call. Calls that read alike share a scan. Single use.</summary>
/// <param name="plan">The statement.</param>
/// <param name="grouping">Its groups.</param>
/// <param name="sourcesOf">Returns its sources for a range.</param>
/// <param name="context">Its context.</param>
internal sealed class CallScanner(SelectPlan plan, Grouping grouping, Func<TimeRange, FilteredTable[]> sourcesOf, StatementContext context)
{
    private const int StateBytes = 300;

    private readonly CallPlan[] _calls = [.. plan.Calls.Select(call => call.Plan)];
    private readonly Dictionary<Group, CallState?[]> _states = [];

    private enum Order
    {
        BySeries,
        Ascending,
        Descending,
    }

    /// <param name="ranges">The range of each call.</param>
    /// <param name="isLookback">True to read only the last window of the calls that are filled.</param>
    public Dictionary<Group, CallState?[]> Read(TimeRange[] ranges, bool isLookback = false)
    {
        var scans =
            from call in Enumerable.Range(0, _calls.Length)
            where !isLookback || _calls[call].IsFilled
            let edge = isLookback ? new Edge(1, FromEnd: true, plan.Windows) : EdgeOf(_calls[call])
            group call by (Range: ranges[call], Edge: edge, Order: OrderOf(_calls[call]));
        foreach (var scan in scans)
        {
            int[][] callsByInput = [.. scan.GroupBy(call => _calls[call].Input, (_, calls) => calls.ToArray())];
            Variable[] inputs = [.. callsByInput.Select(calls => _calls[calls[0]].Input)];
            SeriesScan[] sources = [.. sourcesOf(scan.Key.Range).Select(source => source.Scan(inputs))];
            if (scan.Key.Order == Order.BySeries)
            {
                ReadBySeries(sources, callsByInput, scan.Key.Range, scan.Key.Edge);
            }
            else
            {
                ReadByTime(sources, callsByInput, scan.Key.Range, scan.Key.Order == Order.Descending);
            }
        }

        return _states;
    }

    private Order OrderOf(CallPlan call) => call.Reduction switch
    {
        null when plan.IsDescending => Order.Descending,
        null or { Name: "integral" } => Order.Ascending,
        _ => Order.BySeries,
    };

    // Returns the first or last part of each series that suffices for a call; null if it needs all points.
    private Edge? EdgeOf(CallPlan call)
    {
        if (plan.Windows is null)
        {
            return call.Reduction?.Name switch
            {
                "first" => new Edge(1, FromEnd: false),
                "last" => new Edge(1, FromEnd: true),
                _ => null,
            };
        }

        // A transformation, percentile and integral may give no row for a window that has points, so a limit does not say how many they need.
        bool maySkipWindows = call.Transformations.Count > 0 || call.Reduction?.Name is "percentile" or "integral";
        bool hasLimit = plan.NeededRows != int.MaxValue;
        if (!hasLimit || maySkipWindows)
        {
            return null;
        }

        return new Edge(plan.NeededRows, plan.IsDescending, plan.Windows);
    }

    // Statistics lack the time of an extreme, which its row has unless it gets that of the window, and by which its other columns are found.
    private bool TakesStatistics(CallPlan call) => call.Reduction?.Name is "count" or "sum" or "mean" or "spread"
        || (call.Reduction?.Name is "min" or "max" && plan.Variables.Count == 0 && (plan.Windows is not null || _calls.Length > 1));

    private CallState?[] StatesOf(Group group)
    {
        if (!_states.TryGetValue(group, out CallState?[]? own))
        {
            context.Budget.Take((long)StateBytes * _calls.Length);
            _states.Add(group, own = new CallState?[_calls.Length]);
        }

        return own;
    }

    private void ReadBySeries(SeriesScan[] sources, int[][] callsByInput, TimeRange range, Edge? edge)
    {
        var setup = new ReducerSetup(plan.Windows, range.MinTimeNs == long.MinValue ? 0 : range.MinTimeNs, context);
        bool[] takesStatistics = [.. callsByInput.Select(calls => calls.All(call => TakesStatistics(_calls[call])))];
        var request = new ScanRequest(range)
        {
            IsByColumn = true,
            IsDrained = edge is null,
            Shortcut = takesStatistics.Contains(true) ? Summarize : null,
            Tags = edge is null && !takesStatistics.Contains(false) ? grouping.Keys : null,
            SummaryStepNs = input => takesStatistics[input] ? plan.Windows?.EpochStepNs ?? long.MaxValue : 0,
        };
        foreach (SeriesScan source in sources)
        {
            foreach ((SourceSeries series, Batch points, int input) in edge?.Read(source, request) ?? source.Read(request))
            {
                foreach (int call in callsByInput[input])
                {
                    ReducerOf(series, call).Add(series, new Run(points.TimesNs, points.Columns[0]));
                }
            }
        }

        Reducer ReducerOf(SourceSeries series, int call) => (Reducer)(StatesOf(grouping.Of(series))[call] ??= Reducers.Create(_calls[call], setup));

        bool Summarize(SourceSeries series, int input, in ColumnRun run, FieldType plainType)
        {
            if (!takesStatistics[input] || plainType == FieldType.None || plan.Windows?.Of(run.MinTimeNs).EndNs <= run.MaxTimeNs)
            {
                return false;
            }

            foreach (int call in callsByInput[input])
            {
                ReducerOf(series, call).Add(series, new RunSummary(run.MinTimeNs, run.Count, run.Statistics!.Value, plainType));
            }

            return true;
        }
    }

    private void ReadByTime(SeriesScan[] sources, int[][] callsByInput, TimeRange range, bool isDescending)
    {
        using var scan = new TimeScan(sources, tags: [], grouping, context) { IsDescending = isDescending };
        HashSet<Group> complete = [];
        bool isLimited = callsByInput.All(calls => calls.All(call => NeededResults(_calls[call]) != int.MaxValue));
        foreach ((Group group, Batch rows) in isLimited ? scan.ReadTogether(range, group => !complete.Contains(group)) : scan.ReadByGroup(range))
        {
            bool isComplete = true;
            for (int input = 0; input < callsByInput.Length; input++)
            {
                foreach (int call in callsByInput[input])
                {
                    var state = (OrderedCall)(StatesOf(group)[call] ??= CreateOrdered(_calls[call]));
                    state.Add(rows.TimesNs, rows.Columns[input]);
                    isComplete &= state.IsComplete;
                }
            }

            if (isComplete)
            {
                complete.Add(group);
            }
        }
    }

    private int NeededResults(CallPlan call) =>
        call.Reduction is null || (call.Transformations.Count == 0 && !plan.IsDescending) ? plan.NeededRows : int.MaxValue;

    private OrderedCall CreateOrdered(CallPlan call) => call.Reduction is { } integral
        ? new Integral(plan.Windows, integral.Size, NeededResults(call), context)
        : new TransformedCall(call, NeededResults(call), context);
}
