using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Sql.Catalog;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Scans;
using Tsdb.Sql.Spans;
using Tsdb.Sql.Types;

namespace Tsdb.Sql.Optimizing;

/// <summary>Describes a plan for <c>EXPLAIN</c>: a line for each node, above its indented inputs.</summary>
internal static class Explainer
{
    public static Plan Explain(Plan optimized) => new ValuesPlan(
        [new ColumnRef("plan_type", SqlType.Text), new ColumnRef("plan", SqlType.Text)],
        [[FieldValue.From("physical_plan"), FieldValue.From(string.Join('\n', LinesOf(optimized)))]]);

    private static IEnumerable<string> LinesOf(Plan root)
    {
        for (var pending = new Stack<(Plan Plan, int Depth)>([(root, 0)]); pending.TryPop(out (Plan Plan, int Depth) next);)
        {
            yield return new string(' ', 2 * next.Depth) + Describe(next.Plan) + (next.Plan.Fallback is null ? "" : " streams=[if large]");
            foreach (Plan input in next.Plan.Inputs.Reverse())
            {
                pending.Push((input, next.Depth + 1));
            }
        }
    }

    private static string Describe(Plan plan) => plan switch
    {
        ScanPlan scan => $"Scan {Describe(scan.Selection)}{Part("columns", scan.Columns)}{Part("filter", [scan.Condition])}"
            + Part(scan.NullRows == NullRows.All ? "rows_from" : "groups_from", scan.OtherFields.Select(field => field.Name))
            + Part("per_series", scan.Edges.Select(edge => $"{(edge.FromEnd ? "last" : "first")} {edge.Count}"))
            + (scan.Order is { } order ? Describe(order) : ""),
        SummaryPlan summary => $"Summarize {Describe(summary.Selection)}{Part("by", summary.Tags.Append(summary.Bin).Select(key => key?.Value))}"
            + string.Concat(summary.Summaries.GroupBy(one => SourceOf(one, summary), Part))
            + Part("groups_from", summary.OtherFields.Select(field => field.Name)),
        InformationPlan view => $"Scan {InformationPlan.Schema}.{view.View}{Part("matchers", view.Matchers)}",
        ValuesPlan values => $"Values rows={values.Rows.Count}",
        FilterPlan filter => $"Filter {filter.Condition}",
        ProjectPlan project => $"Project{Part("columns", project.Items.Select(item => item.Value))}",
        AggregatePlan aggregate =>
            $"Aggregate{Part("by", aggregate.Keys.Select(key => key.Value))}{Part("calls", aggregate.Aggregates.Select(item => Describe(item.Call)))}",
        GapFillPlan gaps => $"GapFill{Part("by", gaps.Keys)}{Describe(new TimeRange(gaps.MinTimeNs, gaps.MaxTimeNs))}",
        WindowPlan window =>
            $"Window{Part("by", window.PartitionBy)}{Describe(window.OrderBy)}{Part("calls", window.Calls.Select(item => Describe(item.Call)))}",
        SpanPlan spans => $"Spans{Part("by", spans.Tags)}{Part("of", spans.Measures.Select(measure => $"{measure.Kind}({measure.Value})"))}",
        SortPlan sort => $"Sort{Describe(sort.Keys)}",
        LimitPlan limit => $"Limit {(object?)limit.Count ?? "all"} offset={limit.Offset}",
        JoinPlan join => $"{join.Kind}Join{Part("on", [join.Condition])}{Part("as_of", [join.AsOf])}",
        _ => "Union",
    };

    private static string SourceOf(Summary summary, SummaryPlan plan) => summary switch
    {
        { Field: null } => "from_times",
        _ when plan.EdgeOf(summary) is not null => "from_ends",
        { Field.Type.Kind: SqlKind.Float64 or SqlKind.Int64 }
            when plan.Summaries.All(other => other.Field != summary.Field || other.TakesStatistics || plan.EdgeOf(other) is not null) => "from_statistics",
        _ => "from_values",
    };

    private static string Describe(TableSelection selection) =>
        $"{selection.Table.Name}{Describe(selection.Range)}{Part("matchers", selection.Matchers)}{Part("series", [selection.TagCondition])}";

    private static string Describe(TimeRange range) => range switch
    {
        { IsEmpty: true } => " time=[none]",
        (long.MinValue, long.MaxValue) => " time=[all]",
        (long.MinValue, var maxNs) => $" time=[up to {Timestamps.ToText(maxNs)}]",
        (var minNs, long.MaxValue) => $" time=[from {Timestamps.ToText(minNs)}]",
        _ => $" time=[{range}]",
    };

    private static string Describe(TimeOrdering order) =>
        $" order=[time{(order.IsDescending ? " DESC" : "")}]{(order.Limit == int.MaxValue ? "" : $" limit={order.Limit}")}";

    private static string Describe(IEnumerable<SortKey> order) => Part("order", order.Select(key => $"{key.Value}{(key.IsDescending ? " DESC" : "")}"));

    private static string Describe(AggregateCall call) =>
        $"{call.Name}({(call.IsDistinct ? "DISTINCT " : "")}{call.Arguments}{Describe(call.OrderBy)}{Part("filter", [call.Filter])})";

    private static string Part(string name, IEnumerable<object?> items) =>
        string.Join(", ", items.OfType<object>()) is { Length: > 0 } text ? $" {name}=[{text}]" : "";
}
