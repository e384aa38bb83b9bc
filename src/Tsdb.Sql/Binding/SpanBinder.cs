using Tsdb.Model.Schema;
using Tsdb.Sql.Aggregates;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Functions;
using Tsdb.Sql.Optimizing;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Scans;
using Tsdb.Sql.Spans;
using Tsdb.Sql.Syntax;
using Tsdb.Sql.Time;
using Tsdb.Sql.Types;

namespace Tsdb.Sql.Binding;

/// <summary>Plans a grouping that has one of the <see cref="SpanFunctions"/>. Single use.</summary>
/// <remarks>The groups see both the rows and the pieces of a <see cref="SpanPlan"/>. Those functions sum the pieces, and all others skip them.</remarks>
/// <param name="at">The first such function.</param>
/// <param name="table">The plan of <c>FROM</c>.</param>
internal sealed class SpanBinder(Token at, Plan table)
{
    private readonly List<Aggregation> _sums = [];
    private readonly OrderedDictionary<(SpanKind, Expr, long?), SpanMeasure> _measures = [];

    /// <summary>Returns a plan with the columns of the keys and the aggregates.</summary>
    /// <param name="rows">The table, with the filter of <c>WHERE</c> if there is one.</param>
    /// <param name="keys">The keys.</param>
    /// <param name="aggregates">The aggregates.</param>
    /// <param name="fillsGaps">True if gap filling follows.</param>
    public Plan Apply(Plan rows, Projection[] keys, Aggregation[] aggregates, bool fillsGaps)
    {
        ScanPlan scan = RequireTable();
        Bins? bins = BinsOf(keys);
        var where = SpanConditions.Of(at, (rows as FilterPlan)?.Condition);
        var gaps = new SpanGaps(scan);
        Dictionary<AggregateCall, SpanMeasure> measures = aggregates.Select(item => item.Call).Where(call => SpanFunctions.Names.Contains(call.Name))
            .ToDictionary(call => call, call => MeasureOf(call, where, gaps));
        SpanPlan spans = PlanSpans(scan, where, gaps, bins);
        Expr? hasRows = fillsGaps
            ? Coercions.Comparison(Comparator.Greater, Add(new AggregateCall("count", [spans.IsRow], SqlType.Int64)), Constant.Of(FieldValue.From(0L)))
            : null;
        Projection[] results = Array.ConvertAll(aggregates, item => new Projection(
            item.Column, measures.GetValueOrDefault(item.Call) is { } measure ? OfPieces(item.Call, measure) : OfRows(item.Call)));
        return new ProjectPlan(new AggregatePlan(spans, keys, _sums), [.. keys.Select(key => new Projection(key.Column, key.Column)), .. results]);

        // A bin without rows must look like a gap, also for a count.
        Expr OfRows(AggregateCall call)
        {
            ColumnRef result = Add(call with { Filter = Expr.And(call.Filter is null ? [spans.IsRow] : [spans.IsRow, call.Filter]) });
            return hasRows is null ? result : new Case([hasRows], [result, Constant.Null(result.Type)]);
        }
    }

    private SpanPlan PlanSpans(ScanPlan scan, SpanConditions where, SpanGaps gaps, Bins? bins)
    {
        ColumnRef time = scan.Columns.First(column => column.Role == ColumnRole.Time);
        ColumnRef[] tags = [.. scan.Columns.Where(column => column.Role == ColumnRole.Tag)];

        // A table in several scopes has the same tag set in each of them, one after the other.
        TimeOrdering? order = scan.Selection.Table.Parts.Length > 1 ? new TimeOrdering(IsDescending: false) : null;
        Plan rows = scan with { Columns = [.. scan.Columns, .. gaps.Columns], Order = order };
        rows = where.ToCondition(time) is { } condition ? new FilterPlan(rows, condition) : rows;
        return new SpanPlan(rows, time, tags, [.. _measures.Values.Select(gaps.WithoutMarkers)], bins)
        {
            Range = where.Range,
            Outside = ScanConditions.Apply(scan, where.OnTags),
            FieldCondition = Expr.And(where.OnFields),
            IsMarker = gaps.IsMarker,
        };
    }

    private ScanPlan RequireTable() =>
        table as ScanPlan ?? throw at.Error($"{at.Text} follows the tag sets of a table, so FROM must be one table: a subquery, join or list has none");

    // A span must belong to one group from one edge of a bin to the next. So a key may depend on the time only through one bin.
    private Bins? BinsOf(Projection[] keys)
    {
        Expr[] bins = [.. keys.SelectMany(key => key.Value.SelfAndDescendants()).Where(part => SpanConditions.BinsOf(part) is not null).Distinct()];
        bool areTagsAndBin = keys.All(key => key.Value.Replace(part => bins.Contains(part) ? Constant.Null(part.Type) : null).ReadsOnlyTags());
        return areTagsAndBin && bins.Length <= 1
            ? bins.Select(SpanConditions.BinsOf).FirstOrDefault()
            : throw at.Error($"with {at.Text}, GROUP BY takes only tags and one bin of the time, such as date_bin(INTERVAL '1 hour', time) or "
                + "date_trunc('day', tz(time, 'Europe/Berlin')). For the time in a state, write integral(state = 'on', INTERVAL '1 hour')");
    }

    private SpanMeasure MeasureOf(AggregateCall call, SpanConditions where, SpanGaps gaps)
    {
        Expr value = call.Arguments[0];
        string[] fields = SpanValues.FieldsOf(value);
        if (fields is [])
        {
            throw at.Error($"the value of {call.Name} must be a field of the table, or be computed from its fields");
        }

        SpanKind kind = SpanFunctions.KindOf(call);
        if (kind != SpanKind.Increase && where.OnFields is [var condition, ..])
        {
            string field = condition.Columns().First(column => column.Role == ColumnRole.Field).Name;
            throw at.Error($"with {call.Name}, a condition on the field {field} can mean two things, so move it from WHERE into the value. "
                + "CASE WHEN condition THEN value ELSE 0 END counts the time of the other rows as 0. "
                + "CASE WHEN condition THEN value END skips those rows, so that the value before them holds");
        }

        // A counter keeps counting while its sensor is unavailable.
        Expr kindOfNull = SpanValues.KindOfNull(value, isGap: kind == SpanKind.Increase ? null : gaps.IsGapIn(value));
        long? limitNs = SpanFunctions.LimitOf(call);
        _measures.TryAdd((kind, value, limitNs), new SpanMeasure(kind, SpanValues.WithoutGuesses(value), limitNs) { KindOfNull = kindOfNull, Fields = fields });
        return _measures[(kind, value, limitNs)];
    }

    private Expr OfPieces(AggregateCall call, SpanMeasure measure) => call.Name switch
    {
        SpanFunctions.Mean => Arithmetic.Bind("/", SumOf(measure.Amount), SumOf(measure.Length)),
        SpanFunctions.Integral => Arithmetic.Bind("/", SumOf(measure.Amount), call.Arguments[1].To(SqlType.Float64)),
        _ => SumOf(measure.Amount),
    };

    private ColumnRef SumOf(ColumnRef column) => Add(new AggregateCall("sum", [column], SqlType.Float64));

    private ColumnRef Add(AggregateCall call)
    {
        _sums.Add(new Aggregation(new ColumnRef(call.Name, call.Type), call));
        return _sums[^1].Column;
    }
}
