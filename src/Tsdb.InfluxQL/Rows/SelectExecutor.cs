using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Scanning;
using Tsdb.InfluxQL.Storage;
using Tsdb.InfluxQL.Values;
using Tsdb.Model.Time;

namespace Tsdb.InfluxQL.Rows;

/// <summary>Evaluates a <c>SELECT</c> with its subqueries.</summary>
internal sealed class SelectExecutor
{
    private readonly StatementContext _context;
    private readonly TimeRange _readable; // a subquery's transformation does not look beyond the outermost statement's range

    private SelectExecutor(StatementContext context, TimeRange readable) => (_context, _readable) = (context, readable);

    /// <summary>Returns the series that have rows, in output order.</summary>
    /// <param name="plan">The statement.</param>
    /// <param name="range">Further limits the statement's range.</param>
    /// <param name="context">The statement's context.</param>
    public static List<GroupRows> Execute(SelectPlan plan, TimeRange range, StatementContext context)
    {
        range = RangeOf(plan, range, context);
        TimeRange[] ranges = [range, .. plan.Calls.Select(call => call.Plan.Extend(range, plan.Windows, plan.IsDescending))];
        var readable = new TimeRange(ranges.Min(extended => extended.MinTimeNs), ranges.Max(extended => extended.MaxTimeNs));
        readable = readable with { MinTimeNs = Math.Min(readable.MinTimeNs, CallRows.Lookback(plan, readable, context).MinTimeNs) };
        return new SelectExecutor(context, readable).Evaluate(plan, range, []);
    }

    private static TimeRange RangeOf(SelectPlan plan, TimeRange outer, StatementContext context) =>
        plan.Range.Intersect(outer) is var range && plan.Windows is not null && range.MaxTimeNs == long.MaxValue
            ? range with { MaxTimeNs = context.NowNs }
            : range;

    // InfluxDB counts series in another order than it returns them, unless all have the same tags.
    private static IEnumerable<GroupRows> PageOf(IEnumerable<GroupRows> groups, SelectPlan plan) => plan.Series == default
        ? groups
        : groups.Intersect(plan.Series.Of(groups.OrderBy(rows => rows.Group.PagingKey, Utf8Order.Instance)));

    private List<GroupRows> Evaluate(SelectPlan plan, TimeRange range, IEnumerable<string> inheritedTags)
    {
        if (range.IsEmpty || plan.Columns.Count == 0)
        {
            return [];
        }

        string[] tags = [.. plan.GroupTags.Union(inheritedTags).Order(Utf8Order.Instance)];
        var grouping = new Grouping(tags, _context);
        Scanner[] measurements =
            [.. plan.Measurements.Select(measurement => new Scanner(new MeasurementTable(measurement, plan.Condition, _readable, _context), _context))];
        var scanners = new Dictionary<TimeRange, Scanner[]>();
        List<GroupRows> groups = plan.Calls.Count == 0
            ? new RawRows(plan, grouping, _context).Read(ScannersOf(range), range)
            : new CallRows(plan, grouping, ScannersOf, _context).Read(range);
        groups.Sort((a, b) => Group.Compare(a.Group, b.Group));
        var projection = new Projection(plan, _context);
        groups =
        [
            .. groups.GroupBy(rows => rows.Group.Name).SelectMany(same => PageOf(same, plan)).Select(rows => rows with { Rows = projection.Apply(rows.Rows) })
                .Where(rows => rows.Rows.Count > 0),
        ];
        if (plan.IsDescending)
        {
            groups.Reverse();
        }

        return groups;

        Scanner[] ScannersOf(TimeRange read) =>
            scanners.GetValueOrDefault(read) ?? (scanners[read] = [.. measurements, .. plan.Subqueries.Select(subquery => ScannerOf(subquery, read))]);

        Scanner ScannerOf(SelectPlan subquery, TimeRange read)
        {
            IEnumerable<string> rankingTags = plan.Calls.SelectMany(call => call.Plan.Tags).Select(tag => tag.Name);
            List<GroupRows> result = Evaluate(subquery, RangeOf(subquery, read, _context), tags.Concat(rankingTags));
            return new Scanner(new SubqueryTable(subquery, result, plan.Condition, _context), _context);
        }
    }
}
