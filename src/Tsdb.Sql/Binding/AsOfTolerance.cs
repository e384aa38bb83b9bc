using Tsdb.Sql.Expressions;
using Tsdb.Sql.Optimizing;

namespace Tsdb.Sql.Binding;

/// <summary>Recognizes a limit on the distance between the two sides of an as-of join's inequality.</summary>
/// <remarks>If the nearest row fails such a limit, so do all others. So it can be tested on that row alone, which is not true of any other condition.</remarks>
internal static class AsOfTolerance
{
    /// <summary>Returns true for <c>t.time - q.time &lt;= d</c> and <c>q.time &gt;= t.time - d</c> beside <c>t.time &gt;= q.time</c>, and the like.</summary>
    public static bool Limits(Expr condition, Compare inequality)
    {
        if (condition is not Compare { Operator: >= Comparator.Less } compare)
        {
            return false;
        }

        (Expr later, Expr earlier) = inequality.Operator >= Comparator.Greater ? (inequality.Left, inequality.Right) : (inequality.Right, inequality.Left);
        (Expr less, Expr greater) = compare.Operator >= Comparator.Greater ? (compare.Right, compare.Left) : (compare.Left, compare.Right);
        return Add(Factors(less), Factors(greater), sign: -1) is (1, -1);

        // Writes a value as a multiple of the later side, plus one of the earlier side, plus a constant.
        (int Later, int Earlier)? Factors(Expr value) => value switch
        {
            _ when value.WithoutZone() == later.WithoutZone() => (1, 0),
            _ when value.WithoutZone() == earlier.WithoutZone() => (0, 1),
            Constant => (0, 0),
            Cast { Type.IsNumber: true, Operand.Type.IsNumber: true } cast => Factors(cast.Operand),
            Call { Name: "tz", Arguments: [var instant] } => Factors(instant),
            Call { Name: "+", Arguments: [var a, var b] } => Add(Factors(a), Factors(b), sign: 1),
            Call { Name: "-", Arguments: [var a, var b] } => Add(Factors(a), Factors(b), sign: -1),
            Call { Name: "abs", Arguments: [var distance] } when Factors(distance) is (1, -1) or (-1, 1) => (1, -1),
            Call { Name: ['a', 'd', 'd', '_', ..], Arguments: [var shifted] } => Factors(shifted), // by a calendar interval
            _ => null,
        };
    }

    private static (int, int)? Add((int Later, int Earlier)? a, (int Later, int Earlier)? b, int sign) =>
        (a, b) is ({ } x, { } y) ? (x.Later + (sign * y.Later), x.Earlier + (sign * y.Earlier)) : null;
}
