using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Scanning;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Time;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Values;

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

    /// <summary>Like <see cref="Execute"/>, but in pieces and in bounded memory if the statement allows it.</summary>
    public static IEnumerable<GroupRows> Stream(SelectPlan plan, StatementContext context) =>
        RowScan.Suits(plan) ? new RowScan(plan, plan.GroupTags, context).InOrder(plan.Range) : Execute(plan, TimeRange.All, context);

    /// <summary>Like <see cref="Stream"/>, but the series may alternate. It never reads a time again after it has returned a row of it.</summary>
    public static IEnumerable<GroupRows> StreamByTime(SelectPlan plan, TimeRange range, StatementContext context) =>
        RowScan.Suits(plan) && plan is { Rows: (0, 0), Series: (0, 0), Fill.Kind: not FillKind.Previous }
            ? new RowScan(plan, plan.GroupTags, context).ByTime(plan.Range.Intersect(range))
            : Execute(plan, range, context);

    private static TimeRange RangeOf(SelectPlan plan, TimeRange outer, StatementContext context) =>
        plan.Range.Intersect(outer) is var range && plan.Windows is not null && range.MaxTimeNs == long.MaxValue
            ? range with { MaxTimeNs = context.NowNs }
            : range;

    // Keeps the pieces of a scan, whose memory it would release.
    private List<GroupRows> Collect(IEnumerable<GroupRows> pieces)
    {
        List<(Group Group, List<Frame> Frames)> series = [];
        foreach (GroupRows piece in pieces)
        {
            _context.Hold((long)piece.Rows.Count * piece.Rows.Columns.Length, extraBytesEach: sizeof(long));
            _context.Budget.Take(piece.Rows.TextBytes);
            if (!piece.Continues)
            {
                series.Add((piece.Group, []));
            }

            series[^1].Frames.Add(piece.Rows);
        }

        return [.. series.Select(one => new GroupRows(one.Group, Frame.Concat(one.Frames)))];
    }

    private List<GroupRows> Evaluate(SelectPlan plan, TimeRange range, IEnumerable<string> inheritedTags)
    {
        if (range.IsEmpty || plan.Columns.Count == 0)
        {
            return [];
        }

        string[] tags = [.. plan.GroupTags.Union(inheritedTags).Order(Utf8Order.Instance)];
        if (RowScan.Suits(plan) && plan.NeededRows != int.MaxValue)
        {
            return Collect(new RowScan(plan, tags, _context).InOrder(range.Intersect(_readable)));
        }

        var grouping = new Grouping(tags, _context);
        Scanner[] measurements =
            [.. plan.Measurements.Select(measurement => new Scanner(new MeasurementTable(measurement, plan.Condition, _readable, _context), _context))];
        var scanners = new Dictionary<TimeRange, Scanner[]>();
        Edge? edge = plan.NeededRows == int.MaxValue ? null : new Edge(plan.NeededRows, plan.IsDescending);
        List<GroupRows> groups = plan.Calls.Count == 0
            ? [.. RawRows.Read(plan, ScannersOf(range), grouping, range, edge, _context).Select(rows => new GroupRows(rows.Group, rows.Take(plan.NeededRows)))]
            : new CallRows(plan, grouping, ScannersOf, _context).Read(range);
        var projection = new Projection(plan, _context);
        return
        [
            .. plan.Arrange(groups, rows => rows.Group).Select(rows => rows with { Rows = projection.Apply(rows.Rows, new Projection.Position()) })
                .Where(rows => rows.Rows.Count > 0),
        ];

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
