using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Scanning;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Windows;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Tables.Storage;

namespace Tsdb.InfluxQL.Rows;

/// <summary>Computes the input rows of a statement with calls. Their columns are the plan's variables, and then its calls.</summary>
/// <param name="plan">The statement.</param>
/// <param name="grouping">Its groups.</param>
/// <param name="scannersOf">Returns its sources for a range.</param>
/// <param name="context">Its context.</param>
internal sealed class CallRows(SelectPlan plan, Grouping grouping, Func<TimeRange, IReadOnlyList<Scanner>> scannersOf, StatementContext context)
{
    private const int ReducerBytes = 300;

    private readonly CallPlan[] _calls = [.. plan.Calls.Select(call => call.Plan)];
    private readonly SelectedRows _selected = new(plan.Variables, context);

    /// <summary>Returns the range in which <c>fill(previous)</c> looks for its first value; empty unless that is configured.</summary>
    public static TimeRange Lookback(SelectPlan plan, TimeRange range, StatementContext context)
    {
        long lookbackNs = long.CreateSaturating((Int128)context.FillPreviousLookback.Ticks * TimeSpan.NanosecondsPerTick);
        return plan is { Fill.Kind: FillKind.Previous, Windows: not null, IsDescending: false } && range.MinTimeNs != long.MinValue
            ? new TimeRange(Timestamps.AddSaturating(range.MinTimeNs, -lookbackNs), range.MinTimeNs - 1)
            : new TimeRange(long.MaxValue, long.MinValue);
    }

    public List<GroupRows> Read(TimeRange range)
    {
        TimeRange[] ranges = [.. _calls.Select(call => call.Extend(range, plan.Windows, plan.IsDescending))];
        Dictionary<Group, Reducer?[]> reducers = Reduce(ranges);
        Dictionary<Group, Reducer?[]> earlier = Lookback(plan, range, context).IsEmpty
            ? []
            : Reduce([.. ranges.Select(extended => Lookback(plan, extended, context))], isLookback: true);
        List<GroupRows> groups =
        [
            .. from grouped in reducers.Keys.Union(earlier.Keys)
               let columns = _calls.Select(
                   (call, i) => Finish(call, ranges[i], reducers.GetValueOrDefault(grouped)?[i], earlier.GetValueOrDefault(grouped)?[i]))
               select new GroupRows(grouped, Align([.. columns])),
        ];
        _selected.Fetch();
        return groups;
    }

    // Calls with the same input share a scan.
    private Dictionary<Group, Reducer?[]> Reduce(TimeRange[] ranges, bool isLookback = false)
    {
        var reducers = new Dictionary<Group, Reducer?[]>();
        foreach (var scan in Enumerable.Range(0, _calls.Length).Where(i => !isLookback || _calls[i].IsFilled)
            .GroupBy(i => (_calls[i].Input, Range: ranges[i], Edge: isLookback ? new Edge(1, FromEnd: true, plan.Windows) : EdgeOf(_calls[i]))))
        {
            int[] calls = [.. scan];
            var setup = new ReducerSetup(plan.Windows, scan.Key.Range.MinTimeNs == long.MinValue ? 0 : scan.Key.Range.MinTimeNs, context);
            Variable input = scan.Key.Input with { IsTransient = calls.All(call => _calls[call].Reduction?.Name == "count") };
            bool takesStatistics = calls.All(call => TakesStatistics(_calls[call]));
            var read = new ColumnRead(input, scan.Key.Range, Add)
            {
                Shortcut = takesStatistics ? Summarize : null,
                SummaryStepNs = takesStatistics ? plan.Windows?.EpochStepNs ?? long.MaxValue : 0,
            };
            foreach (Scanner scanner in scannersOf(scan.Key.Range))
            {
                scanner.Scan(read, scan.Key.Edge);
            }

            Reducer ReducerOf(SourceSeries series, int call)
            {
                Group group = grouping.Of(series);
                if (!reducers.TryGetValue(group, out Reducer?[]? own))
                {
                    context.Budget.Take((long)ReducerBytes * _calls.Length);
                    reducers.Add(group, own = new Reducer?[_calls.Length]);
                }

                return own[call] ??= Reducers.Create(_calls[call], setup);
            }

            bool Add(SourceSeries series, Run run)
            {
                foreach (int call in calls)
                {
                    ReducerOf(series, call).Add(series, run);
                }

                return true;
            }

            bool Summarize(SourceSeries series, in ColumnRun run, FieldType plainType)
            {
                if (plainType == FieldType.None || plan.Windows?.Of(run.MinTimeNs).EndNs <= run.MaxTimeNs)
                {
                    return false;
                }

                foreach (int call in calls)
                {
                    ReducerOf(series, call).Add(series, new RunSummary(run.MinTimeNs, run.Count, run.Statistics!.Value, plainType));
                }

                return true;
            }
        }

        return reducers;
    }

    // Statistics lack the time of an extreme, which its row has unless it gets that of the window, and by which its other columns are found.
    private bool TakesStatistics(CallPlan call) => call.Reduction?.Name is "count" or "sum" or "mean" or "spread"
        || (call.Reduction?.Name is "min" or "max" && plan.Variables.Count == 0 && (plan.Windows is not null || _calls.Length > 1));

    // A transformation, percentile and integral may give no row for a window that has points, so a limit does not say how many they need.
    private Edge? EdgeOf(CallPlan call) =>
        plan.Windows is null ? call.Reduction?.Name is "first" or "last" ? new Edge(1, FromEnd: call.Reduction.Name == "last") : null
        : plan.NeededRows == int.MaxValue || call.Transformations.Count > 0 || call.Reduction?.Name is "percentile" or "integral" ? null
        : new Edge(plan.NeededRows, plan.IsDescending, plan.Windows);

    private List<Point> Finish(CallPlan call, TimeRange range, Reducer? reducer, Reducer? earlier)
    {
        context.Budget.ThrowIfStopped();
        List<Point> points = reducer is null ? [] : call.Reduction is { Name: "integral" } integral
            ? Integral.Of(reducer.Results(isDescending: false), plan.Windows, integral.Size)
            : reducer.Results(plan.IsDescending);
        if (call.Reduction?.Name == "integral" && plan.IsDescending)
        {
            points.Reverse();
        }

        if (call.Reduction?.Name is "min" or "max" or "first" or "last" or "percentile" && (plan.Windows is not null || _calls.Length > 1))
        {
            MoveToWindows(points, range);
        }

        FieldValue previous = earlier?.Results(isDescending: true).FirstOrDefault().Value ?? default;
        if (plan.Windows is { } windows && call.IsFilled && plan.Fill.Kind != FillKind.None && (points.Count > 0 || !previous.IsNull))
        {
            Fill fill = plan.Fill.Kind == FillKind.Null && call.Reduction!.Name is ("count" or CallPlan.CountDistinct)
                ? new Fill(FillKind.Number, FieldValue.From(0L))
                : plan.Fill;
            int needed = call.Transformations.Count == 0 ? plan.NeededRows : int.MaxValue;
            points = new Filler(windows, range, plan.IsDescending, fill, call.ReducedType, needed).Apply(points, previous, context);
        }

        foreach (CallStep step in call.Transformations)
        {
            Transformations.Apply(step, points);
        }

        return points;
    }

    private void MoveToWindows(List<Point> points, TimeRange range)
    {
        for (int i = 0; i < points.Count; i++)
        {
            long startNs = plan.Windows?.Of(points[i].TimeNs).StartNs ?? (range.MinTimeNs == long.MinValue ? 0 : range.MinTimeNs);
            _selected.Moved(points[i], startNs);
            points[i] = points[i] with { TimeNs = startNs };
        }
    }

    // Joins the calls' results by time. A call with several results at one time contributes one to each of several rows.
    private Frame Align(List<Point>[] columns)
    {
        int[] next = new int[columns.Length];
        int count = 0;
        for (; count < plan.NeededRows && NextTime(columns, next) is { } timeNs; count++)
        {
            for (int i = 0; i < columns.Length; i++)
            {
                next[i] += next[i] < columns[i].Count && columns[i][next[i]].TimeNs == timeNs ? 1 : 0;
            }
        }

        Array.Clear(next);
        Frame frame = Frame.Allocate(plan.Variables.Count + columns.Length, count, context);
        for (int row = 0; row < count; row++)
        {
            long timeNs = frame.TimesNs[row] = NextTime(columns, next)!.Value;
            for (int i = 0; i < columns.Length; i++)
            {
                if (next[i] < columns[i].Count && columns[i][next[i]].TimeNs == timeNs)
                {
                    Point point = columns[i][next[i]++];
                    frame.Columns[plan.Variables.Count + i][row] = point.Value;
                    _selected.Add(point, frame, row);
                }
            }
        }

        return frame;
    }

    private long? NextTime(List<Point>[] columns, int[] next)
    {
        long? timeNs = null;
        for (int i = 0; i < columns.Length; i++)
        {
            if (next[i] < columns[i].Count && columns[i][next[i]].TimeNs is var candidate && (timeNs is null || candidate < timeNs != plan.IsDescending))
            {
                timeNs = candidate;
            }
        }

        return timeNs;
    }
}
