using Tsdb.InfluxQL.Analysis;
using Tsdb.InfluxQL.Scanning;
using Tsdb.Model.Time;
using Tsdb.Tables.Batches;
using Tsdb.Tables.Ordering;
using Tsdb.Tables.Scanning;
using Tsdb.Tables.Storage;
using Tsdb.Tables.Values;

namespace Tsdb.InfluxQL.Rows;

/// <summary>Evaluates a <c>SELECT</c> with its subqueries. The batches of a series are consecutive, in output order.</summary>
internal sealed class SelectExecutor
{
    private const int HeldColumnBytes = 100;

    private readonly StatementContext _context;
    private readonly TimeRange _range;
    private readonly TimeRange _readable; // a subquery's transformation does not look beyond the outermost statement's range

    private SelectExecutor(SelectPlan plan, TimeRange range, StatementContext context)
    {
        (_context, _range) = (context, RangeOf(plan, range, context));
        TimeRange[] ranges = [_range, .. plan.RangesOfCalls(_range)];
        _readable = new TimeRange(ranges.Min(extended => extended.MinTimeNs), ranges.Max(extended => extended.MaxTimeNs));
        _readable = _readable with { MinTimeNs = Math.Min(_readable.MinTimeNs, CallRows.Lookback(plan, _readable, context).MinTimeNs) };
    }

    /// <summary>Returns the whole result, with one batch for each series that has rows. It stays valid.</summary>
    public static List<GroupRows> Execute(SelectPlan plan, StatementContext context) => Hold(Stream(plan, context), context);

    /// <summary>Computes each batch when it is taken.</summary>
    public static IEnumerable<GroupRows> Stream(SelectPlan plan, StatementContext context)
    {
        var executor = new SelectExecutor(plan, TimeRange.All, context);
        return executor.Evaluate(plan, executor._range, plan.GroupTags);
    }

    /// <summary>Like <see cref="Stream"/> within a range, but the series may alternate. No time is read again after one of its rows was returned.</summary>
    public static IEnumerable<GroupRows> StreamByTime(SelectPlan plan, TimeRange range, StatementContext context)
    {
        var executor = new SelectExecutor(plan, range, context);
        IEnumerable<GroupRows> rows = executor.Evaluate(plan, executor._range, plan.GroupTags, isTogether: plan.IsRowByRow);
        return plan.IsRowByRow ? rows : Hold(rows, context);
    }

    private static TimeRange RangeOf(SelectPlan plan, TimeRange outer, StatementContext context) =>
        plan.Range.Intersect(outer) is var range && plan.Windows is not null && range.MaxTimeNs == long.MaxValue
            ? range with { MaxTimeNs = context.NowNs }
            : range;

    // The end of the statement releases the memory.
    private static List<GroupRows> Hold(IEnumerable<GroupRows> batches, StatementContext context)
    {
        var memory = new BatchMemory(context.Budget, isPooled: false);
        (List<GroupRows> series, BatchBuffer? held) = ([], null);
        foreach ((Group group, Batch rows) in batches)
        {
            if (held is null || series[^1].Group != group)
            {
                memory.Take(HeldColumnBytes * (rows.Columns.Length + group.Tags.Length + 1L));
                held = new BatchBuffer(rows.Columns.Length, memory);
                series.Add(default);
            }

            context.Budget.Take(samples: (long)rows.Count * rows.Columns.Length, bytes: 0);
            held.Append(rows);
            series[^1] = new GroupRows(group, held.Rows);
        }

        return series;
    }

    // With a limit, the results of transformations are few, and their scan stops early.
    private static bool IsStreamed(SelectPlan plan, TimeRange range) => plan.Calls.Count == 0
        || (plan.NeededRows == int.MaxValue && plan.Calls.All(call => call.Plan.Reduction is null) && plan.RangesOfCalls(range).Distinct().Count() == 1);

    // Measurements with different names share no series of the result, so they are read one after another.
    private static IEnumerable<SelectPlan> ByMeasurement(SelectPlan plan)
    {
        IEnumerable<SelectPlan> parts =
            plan.Measurements.GroupBy(one => one.Name).OrderBy(same => same.Key, Utf8Order.Instance).Select(same => plan with { Measurements = [.. same] });
        return plan.IsDescending ? parts.Reverse() : parts;
    }

    private IEnumerable<GroupRows> Evaluate(SelectPlan plan, TimeRange range, IReadOnlyList<string> tags, bool isTogether = false)
    {
        if (range.IsEmpty || plan.Columns.Count == 0)
        {
            return [];
        }

        IEnumerable<SelectPlan> parts = plan is { Measurements.Count: > 1, Subqueries.Count: 0 } && !isTogether ? ByMeasurement(plan) : [plan];
        return new ResultRows(plan, _context).Of(parts.SelectMany(part => ReadInputs(part, range, tags, isTogether)));
    }

    private IEnumerable<GroupRows> ReadInputs(SelectPlan plan, TimeRange range, IReadOnlyList<string> tags, bool isTogether)
    {
        using var memory = new BatchMemory(_context.Budget);
        var grouping = new Grouping(tags, memory);
        var sources = new Dictionary<TimeRange, FilteredTable[]>();
        TimeRange read = plan.RangesOfCalls(range).FirstOrDefault(range);
        IEnumerable<GroupRows> inputs = !IsStreamed(plan, range) ? new CallRows(plan, grouping, SourcesIn, _context).Read(range)
            : plan.Calls.Count == 0 ? new RawRows(plan, SourcesIn(read), grouping, _context).Read(read, isTogether)
            : new RawRows(plan, SourcesIn(read), grouping, _context).Transform(read);
        foreach (GroupRows rows in inputs)
        {
            yield return rows;
        }

        FilteredTable[] SourcesIn(TimeRange some) => sources.GetValueOrDefault(some) ?? (sources[some] = SourcesOf(plan, some, tags, memory));
    }

    private FilteredTable[] SourcesOf(SelectPlan plan, TimeRange range, IReadOnlyList<string> tags, BatchMemory memory) =>
    [
        .. plan.Measurements.Select(measurement => FilteredTable.Of(measurement, plan.Condition, range.Intersect(_readable), memory, _context)),
        .. from subquery in plan.Subqueries
           let kept = subquery.GroupTags.Union(tags).Union(plan.Calls.SelectMany(call => call.Plan.Tags).Select(tag => tag.Name))
           from table in TablesOf(subquery, RangeOf(subquery, range, _context), [.. kept.Order(Utf8Order.Instance)], memory)
           select new FilteredTable(table, plan.Condition),
    ];

    private IEnumerable<Table> TablesOf(SelectPlan subquery, TimeRange range, string[] tags, BatchMemory memory)
    {
        if (subquery.IsRowByRow)
        {
            return from source in SourcesOf(subquery, range, tags, memory)
                   where SubqueryTable.HasRows(source.Table, subquery.Variables)
                   select new ProjectedTable(subquery, source, tags, memory, _context);
        }

        // A result that may be as large as its input is computed again for each scan.
        IEnumerable<GroupRows> result = Evaluate(subquery, range, tags);
        bool isLarge = IsStreamed(subquery, range) && subquery.SortColumn is null && subquery.NeededRows > _context.BatchRows;
        return [new ResultTable(subquery, isLarge ? result : Hold(result, _context), memory, _context)];
    }
}
