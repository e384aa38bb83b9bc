using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Scanning;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Windows;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Ordering;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Storage;

namespace Tsdb.InfluxQL.Rows;

/// <summary>Computes the input rows of a statement with calls. Their columns are the plan's variables, and then its calls.</summary>
/// <param name="plan">The statement.</param>
/// <param name="grouping">Its groups.</param>
/// <param name="sourcesOf">Returns its sources for a range.</param>
/// <param name="context">Its context.</param>
internal sealed class CallRows(SelectPlan plan, Grouping grouping, Func<TimeRange, FilteredTable[]> sourcesOf, StatementContext context)
{
    private readonly CallPlan[] _calls = [.. plan.Calls.Select(call => call.Plan)];
    private readonly SelectedRows? _selected = plan.Variables.Count > 0 ? new(plan, context) : null;

    /// <summary>Returns the range in which <c>fill(previous)</c> looks for its first value; empty unless that is configured.</summary>
    public static TimeRange Lookback(SelectPlan plan, TimeRange range, StatementContext context)
    {
        long lookbackNs = long.CreateSaturating((Int128)context.FillPreviousLookback.Ticks * TimeSpan.NanosecondsPerTick);
        return plan is { Fill.Kind: FillKind.Previous, Windows: not null, IsDescending: false } && range.MinTimeNs != long.MinValue
            ? new TimeRange(Timestamps.AddSaturating(range.MinTimeNs, -lookbackNs), range.MinTimeNs - 1)
            : new TimeRange(long.MaxValue, long.MinValue);
    }

    /// <summary>Returns one batch for each group, which may be empty.</summary>
    public IEnumerable<GroupRows> Read(TimeRange range)
    {
        List<(Group Group, List<Point>[] Results)> groups = Compute(range);
        _selected?.Fetch(groups.SelectMany(group => group.Results[0].Take(plan.NeededRows)));
        using var memory = new BatchMemory(context.Budget);
        var aligner = new CallAligner(plan, memory) { Selected = _selected };
        foreach ((Group group, List<Point>[] results) in groups)
        {
            yield return new GroupRows(group, aligner.Take(results));
        }
    }

    private List<(Group, List<Point>[])> Compute(TimeRange range)
    {
        TimeRange[] ranges = plan.RangesOfCalls(range);
        Dictionary<Group, CallState?[]> states = new CallScanner(plan, grouping, sourcesOf, context).Read(ranges);
        Dictionary<Group, CallState?[]> earlier = Lookback(plan, range, context).IsEmpty
            ? []
            : new CallScanner(plan, grouping, sourcesOf, context).Read([.. ranges.Select(extended => Lookback(plan, extended, context))], isLookback: true);
        return
        [
            .. from one in Group.Arrange(states.Keys.Union(earlier.Keys), plan.Paging(), plan.IsDescending)
               let results = _calls.Select((call, i) => Finish(call, ranges[i], states.GetValueOrDefault(one)?[i], earlier.GetValueOrDefault(one)?[i]))
               select (one, results.ToArray()),
        ];
    }

    private List<Point> Finish(CallPlan call, TimeRange range, CallState? state, CallState? earlier)
    {
        context.Budget.ThrowIfStopped();
        List<Point> points = state?.Results(plan.IsDescending) ?? [];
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

        if (call is { Reduction: not null, Transformations.Count: > 0 })
        {
            new Transformer(call.Transformations, context.Budget.Take).Apply(points);
        }

        return points;
    }

    private void MoveToWindows(List<Point> points, TimeRange range)
    {
        for (int i = 0; i < points.Count; i++)
        {
            long startNs = plan.Windows?.Of(points[i].TimeNs).StartNs ?? (range.MinTimeNs == long.MinValue ? 0 : range.MinTimeNs);
            _selected?.Moved(points[i], startNs);
            points[i] = points[i] with { TimeNs = startNs };
        }
    }
}
