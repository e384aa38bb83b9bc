using Tsdb.Model.Schema;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Spans;
using Tsdb.Sql.Types;

namespace Tsdb.Sql.Binding;

/// <summary>What the value of a time-weighted aggregate is in a row that lacks its fields.</summary>
/// <remarks>
/// A device may send each field when it changes. A row without a state then says nothing about the state, although <c>CASE</c> would take its <c>ELSE</c>.
/// </remarks>
internal static class SpanValues
{
    public static string[] FieldsOf(Expr value) => [.. ColumnsOfFields(value).Select(column => column.Name).Distinct()];

    /// <summary>Returns a value that is null where a <c>CASE</c> reaches its <c>ELSE</c> for lack of a field.</summary>
    public static Expr WithoutGuesses(Expr value) => value.Replace(part =>
    {
        if (part is not Case { Results: [.., not Constant { Value.IsNull: true }] } written)
        {
            return null;
        }

        var choice = (Case)written.Map(WithoutGuesses);
        Expr[] unknown = [.. choice.Conditions.Where(condition => ColumnsOfFields(condition).Any()).Select(IsUnknown)];
        return new Case(
            [.. choice.Conditions, .. unknown],
            [.. choice.Results.SkipLast(1), .. unknown.Select(_ => Constant.Null(choice.Type)), choice.Results[^1]]);
    });

    /// <summary>Returns the <see cref="PointKind"/> of a row in which the value <see cref="WithoutGuesses"/> is null.</summary>
    /// <param name="value">The value as it was written.</param>
    /// <param name="isGap">True if such a row ends the span; null if none does.</param>
    public static Expr KindOfNull(Expr value, Expr? isGap)
    {
        Expr kind = NumberOf(PointKind.None);
        if (FieldsOf(value).Length > 1)
        {
            // Skipping these rows would leave the spans to the others, such as those in which the state is off.
            Expr[] absent = [.. ColumnsOfFields(value).GroupBy(column => column.Name, column => new IsNull(column)).Select(types => Expr.And(types)!)];
            Expr[] isPartial = [new Logical(IsAnd: false, [.. absent]), new Not(Expr.And(absent)!)];
            Expr isUndecided = Expr.And(HasCondition(value) ? isPartial : [.. isPartial, new Not(new IsNull(value))])!;
            kind = new Case([isUndecided], [NumberOf(PointKind.Undecided), kind]);
        }

        return isGap is null ? kind : new Case([isGap], [NumberOf(PointKind.Gap), kind]);
    }

    private static IEnumerable<ColumnRef> ColumnsOfFields(Expr value) => value.Columns().Where(column => column.Role == ColumnRole.Field);

    // A tag that a row lacks is known to be absent.
    private static Expr IsUnknown(Expr condition) =>
        new Logical(IsAnd: true, [new IsNull(condition), new Not(Expr.And([.. ColumnsOfFields(condition).Select(column => new Not(new IsNull(column)))])!)]);

    // A CASE that can be null asks to skip rows.
    private static bool HasCondition(Expr value) => value is Case choice
        ? !choice.Results.Any(result => result is Constant { Value.IsNull: true })
        : (value.Type == SqlType.Boolean && ColumnsOfFields(value).Any()) || value.Children.Any(HasCondition);

    private static Constant NumberOf(PointKind kind) => Constant.Of(FieldValue.From((long)kind));
}
