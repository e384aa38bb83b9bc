using Tsdb.Model.Schema;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Scans;
using Tsdb.Sql.Types;

namespace Tsdb.Sql.Binding;

/// <summary>Finds the rows that end a span: those with a word in place of a number, and staleness markers. Single use.</summary>
/// <param name="scan">The table.</param>
internal sealed class SpanGaps(ScanPlan scan)
{
    private readonly OrderedDictionary<string, ColumnRef> _staleness = []; // by field

    /// <summary>The further columns that the scan must read.</summary>
    public IEnumerable<ColumnRef> Columns => _staleness.Values;

    /// <summary>True in a row that is only a staleness marker; null if the scan reads none.</summary>
    public Expr? IsMarker => AnyOf(_staleness.Values.Select(IsStale));

    /// <summary>Returns a condition that holds if a row in which a value is null has something else in its place; null if none can.</summary>
    public Expr? IsGapIn(Expr value)
    {
        ILookup<string, SqlType> read = value.Columns().Where(column => column.Role == ColumnRole.Field).ToLookup(column => column.Name, column => column.Type);
        IEnumerable<Expr> otherTypes =
            from column in scan.Columns
            where column.IsVariant && read.Contains(column.Name)
            where !read[column.Name].Any(type => type == column.Type || (type.IsNumber && column.Type.IsNumber))
            select new Not(new IsNull(column));
        IEnumerable<Expr> failedCasts =
            from cast in value.SelfAndDescendants().OfType<Cast>()
            where cast.IsTry && cast.Operand.Type == SqlType.Text
            select new Logical(IsAnd: true, [new Not(new IsNull(cast.Operand)), new IsNull(cast)]);
        IEnumerable<string> metrics = read.Select(field => field.Key).Where(field => scan.Selection.Table.Parts.Any(part => part.MayBeMetric(field)));
        return AnyOf([.. otherTypes, .. failedCasts, .. metrics.Select(StalenessOf).Select(IsStale)]);
    }

    /// <summary>Returns a measure that has no value at a marker, where one such as <c>coalesce(value, 0)</c> would. Call it once all gaps are known.</summary>
    public SpanMeasure WithoutMarkers(SpanMeasure measure) => IsMarker is { } isMarker && !measure.Value.IsNullWithoutFields()
        ? measure with { Value = new Case([isMarker], [Constant.Null(measure.Value.Type), measure.Value]) }
        : measure;

    private static Expr IsStale(ColumnRef staleness) => new Compare(Comparator.Equal, staleness, Constant.Of(FieldValue.From(1.0)));

    private static Expr? AnyOf(IEnumerable<Expr> conditions) => conditions.ToArray() switch
    {
        [] => null,
        [var only] => only,
        var all => new Logical(IsAnd: false, [.. all]),
    };

    private ColumnRef StalenessOf(string field)
    {
        _staleness.TryAdd(field, new ColumnRef(field, SqlType.Float64, ColumnRole.Field) { IsStaleness = true });
        return _staleness[field];
    }
}
