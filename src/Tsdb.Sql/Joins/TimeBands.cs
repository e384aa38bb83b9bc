using Tsdb.Model.Schema;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Functions;
using Tsdb.Sql.Types;

namespace Tsdb.Sql.Joins;

/// <summary>Derives bounds that a join can search for from a limit on the difference of two times, such as <c>a.time - b.time &lt; INTERVAL '1s'</c>.</summary>
internal static class TimeBands
{
    private const double Slack = 1e-9; // far more than the rounding error of a float

    /// <summary>Returns inequalities that hold whenever a condition does. Each shifts the time of the left input.</summary>
    public static IEnumerable<Compare> ImpliedBy(Expr condition, HashSet<ColumnRef> left)
    {
        if (condition is not Compare { Operator: >= Comparator.Less, Right: Constant { Value: { IsNumber: true } limit } } compare)
        {
            return [];
        }

        return compare.Operator < Comparator.Greater
            ? Within(compare.Left, double.NegativeInfinity, limit.AsDouble(), left)
            : Within(compare.Left, limit.AsDouble(), double.PositiveInfinity, left);
    }

    private static IEnumerable<Compare> Within(Expr value, double min, double max, HashSet<ColumnRef> left) => value switch
    {
        Call { Name: "abs", Arguments: [var signed] } => Within(signed, -max, max, left),
        Call { Name: "/", Type.Kind: SqlKind.Float64, Arguments: [var dividend, Constant { Value: { IsNumber: true } unit }] } when unit.AsDouble() > 0 =>
            Within(dividend, min * unit.AsDouble(), max * unit.AsDouble(), left),
        Cast { Type.Kind: SqlKind.Float64 or SqlKind.Int64, Operand: { Type.Storage: FieldType.Signed64 } exact } => Within(exact, min, max, left),
        Call { Name: "-", Arguments: [{ Type.Storage: FieldType.Signed64 } a, var b] } when a.Type.Kind == b.Type.Kind =>
            a.Columns().Any(left.Contains) ? Band(a, b, -max, -min) : Band(b, a, min, max),
        _ => [],
    };

    private static IEnumerable<Compare> Band(Expr left, Expr right, double min, double max)
    {
        if (Math.Abs(min) < long.MaxValue / 2)
        {
            yield return new Compare(Comparator.LessOrEqual, Shift(left, (long)(min - (Math.Abs(min) * Slack))), right);
        }

        if (Math.Abs(max) < long.MaxValue / 2)
        {
            yield return new Compare(Comparator.GreaterOrEqual, Shift(left, (long)(max + (Math.Abs(max) * Slack))), right);
        }
    }

    private static Call Shift(Expr value, long distance) =>
        new("saturating_add", [value, Constant.Of(FieldValue.From(distance))], value.Type, Kernels.OfBits(value.Type, SaturatingAdd));

    private static long SaturatingAdd(long a, long b) => long.CreateSaturating((Int128)a + b);
}
