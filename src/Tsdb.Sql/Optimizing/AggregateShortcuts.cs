using Tsdb.Sql.Expressions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Scans;
using Tsdb.Sql.Spans;
using Tsdb.Sql.Types;
using Tsdb.Tables.Scanning;

namespace Tsdb.Sql.Optimizing;

/// <summary>Finds the cheapest way to read a table for an aggregation.</summary>
internal static class AggregateShortcuts
{
    public static Plan Apply(AggregatePlan aggregate, ScanPath path)
    {
        ScanPlan scan = path.Scan with { IsDrained = true };
        Projection[] keys = [.. aggregate.Keys.Select(key => key with { Value = path.Resolve(key.Value) })];
        AggregateCall[] calls = [.. aggregate.Aggregates.Select(item => item.Call.Map(path.Resolve))];
        Projection? bin = Array.Find(keys, key => key.Value is TimeBin binned && binned.Operand.IsTime());
        Projection[] tags = Array.FindAll(keys, key => key != bin);
        if (!tags.All(key => key.Value.ReadsOnlyTags()))
        {
            return path.With(scan);
        }

        bool isUnfiltered = scan.Condition is null && !path.HasFilter;
        Summary[] summaries = [.. calls.Select((call, i) => SummaryOf(aggregate.Aggregates[i].Column, call, hasBins: bin is not null)).OfType<Summary>()];
        if (isUnfiltered && summaries.Length == calls.Length && tags.All(key => key.Value is ColumnRef))
        {
            AggregatePlan overRows = aggregate with
            {
                Input = scan,
                Keys = bin is null ? tags : [.. tags, bin],
                Aggregates = [.. aggregate.Aggregates.Select((item, i) => item with { Call = calls[i] })],
            };
            return ColumnPruning.Exactly(new SummaryPlan(scan.Selection, tags, bin, summaries) { OverRows = overRows }, aggregate.Output);
        }

        // A row that lacks fields near one end could be mistaken for the row at the other.
        Edge?[] edges = [.. calls.Select(call => EdgeOf(call, path)).Distinct()];
        if (bin is null && edges is not [] && edges.All(edge => edge is not null) && (edges.Length == 1 || scan.Fields is []))
        {
            return path.With(scan with { Edges = [.. edges.OfType<Edge>()] });
        }

        if (keys is [] && calls.All(IgnoresNullRows))
        {
            return path.With(scan with { NullRows = NullRows.None });
        }

        return isUnfiltered && path.ToleratesPartialRows && calls.All(call => IgnoresNullRows(call) || NeedsOnlyDistinctTags(call))
            ? path.With(scan with { NullRows = NullRows.OnePerGroup, Bins = (bin?.Value as TimeBin)?.Bins })
            : path.With(scan);
    }

    /// <summary>Like the other overload, for the scan below the spans of an aggregation.</summary>
    public static Plan Apply(AggregatePlan aggregate, SpanPlan spans, ScanPath path)
    {
        // The calls without a filter read the pieces, or find out whether a group has a row at all.
        bool ignoresNullRows = spans.Measures.All(measure => measure.Value.IsNullWithoutFields())
            && aggregate.Aggregates.All(item => item.Call.Filter is null || IgnoresNullRows(item.Call));
        bool mayFail = ColumnPruning.ExpressionsOf(aggregate).Any(ExprFacts.MayFailOnNull);
        NullRows nullRows = (ignoresNullRows, aggregate.Keys.Count) switch
        {
            (true, 0) => NullRows.None,
            (true, _) when path.Scan.Condition is null && path.ToleratesPartialRows && !mayFail => NullRows.OnePerGroup,
            _ => path.Scan.NullRows,
        };
        return aggregate with { Input = path.With(path.Scan with { IsDrained = true, NullRows = nullRows, Bins = spans.Bins }) };
    }

    private static Summary? SummaryOf(ColumnRef result, AggregateCall call, bool hasBins)
    {
        SummaryKind? known = call.Name switch
        {
            "count" => SummaryKind.Count,
            "sum" => SummaryKind.Sum,
            "avg" => SummaryKind.Avg,
            "min" or "selector_min" => SummaryKind.Min,
            "max" or "selector_max" => SummaryKind.Max,
            "selector_first" or "min_by" => SummaryKind.First,
            "selector_last" or "max_by" => SummaryKind.Last,
            _ => null,
        };
        if (known is not { } kind || call.IsDistinct || call.Filter is not null || !call.Arguments.Skip(1).All(ExprFacts.IsTime))
        {
            return null;
        }

        if (kind == SummaryKind.Count && call.Arguments.All(ExprFacts.IsTime))
        {
            return new Summary(result, kind, Field: null);
        }

        Expr value = call.Arguments[0];
        if (kind is SummaryKind.Sum or SummaryKind.Avg && value is Cast { Type.Kind: SqlKind.Float64, Operand.Type.IsNumber: true } cast)
        {
            value = cast.Operand;
        }

        // Each string that is a candidate is kept, so there must be few.
        bool takesStrings = kind == SummaryKind.Count || (kind is SummaryKind.First or SummaryKind.Last && !hasBins);
        return value is ColumnRef { Role: ColumnRole.Field } field && (takesStrings || field.Type != SqlType.Text)
            ? new Summary(result, kind, field, call.SelectsTime)
            : null;
    }

    private static Edge? EdgeOf(AggregateCall call, ScanPath path) => call switch
    {
        { Filter: not null } or { IgnoresNulls: true } or { IsDistinct: true } => null,
        { Name: "min" or "max" } => path.EdgeOf([new SortKey(call.Arguments[0], IsDescending: call.Name == "max", NullsFirst: false)], count: 1),
        { Name: "first_value" } => path.EdgeOf(call.OrderBy, count: 1),
        { Name: "last_value" } => path.EdgeOf(call.OrderBy.Select(key => key with { IsDescending = !key.IsDescending }), count: 1),
        _ => null,
    };

    private static bool IgnoresNullRows(AggregateCall call) =>
        call.Filter?.NeedsField() == true
        || (call.Arguments is [var value, ..] && value.IsNullWithoutFields() && (call.IgnoresNulls || call.Name is not ("first_value" or "last_value")));

    private static bool NeedsOnlyDistinctTags(AggregateCall call) =>
        (call.IsDistinct || call.Name is "min" or "max") && call.Inputs.All(ExprFacts.ReadsOnlyTags);
}
