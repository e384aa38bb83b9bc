using Tsdb.Sql.Expressions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Scans;
using Tsdb.Sql.Time;
using Tsdb.Sql.Types;
using Tsdb.Tables.Storage;

namespace Tsdb.Sql.Spans;

/// <summary>Passes on the rows of a table, and adds one for each piece of a span within the range and one bin. A plain sum adds these up.</summary>
/// <remarks>
/// With hourly bins, the rows (00:30, 20) and (01:30, 40) give the pieces (00:30, 20 × 30 min) and (01:00, 20 × 30 min). A piece has the tags of its rows,
/// a time within its bin, and no fields. The rows of each tag set must arrive in the order of time.
/// </remarks>
/// <param name="Input">A scan of the range, possibly filtered.</param>
/// <param name="Time">Its time.</param>
/// <param name="Tags">All its tags.</param>
/// <param name="Measures">What to measure.</param>
/// <param name="Bins">Where to cut the spans; null for nowhere.</param>
internal sealed record SpanPlan(Plan Input, ColumnRef Time, IReadOnlyList<ColumnRef> Tags, IReadOnlyList<SpanMeasure> Measures, Bins? Bins)
    : TransformPlan(Input)
{
    public required SpanRange Range { get; init; }

    /// <summary>The tag sets of the input at any time, for the rows before and after the range.</summary>
    public required ScanPlan Outside { get; init; }

    /// <summary>The input's condition on fields, which also skips rows outside the range; null if there is none.</summary>
    public required Expr? FieldCondition { get; init; }

    /// <summary>True where the input has only a staleness marker, which is no row of the table; null if it reads none.</summary>
    public required Expr? IsMarker { get; init; }

    /// <summary>True in the rows of the input, and null in the pieces.</summary>
    public ColumnRef IsRow { get; } = new("is_row", SqlType.Boolean);

    /// <summary>What it evaluates for the rows of its input.</summary>
    public IEnumerable<Expr> Expressions =>
        [Time, .. Tags, .. Measures.SelectMany(measure => new[] { measure.Value, measure.KindOfNull }).Append(IsMarker).OfType<Expr>()];

    public override IReadOnlyList<ColumnRef> Output => [.. Input.Output, IsRow, .. Measures.SelectMany(measure => new[] { measure.Amount, measure.Length })];

    public override IEnumerable<RowBatch> Read(IEnumerable<RowBatch> input, StatementContext context) => Spanning.Run(this, input, context);
}
