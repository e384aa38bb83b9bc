using Tsdb.Sql.Expressions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Types;
using Tsdb.Tables.Values;

namespace Tsdb.Sql.Joins;

/// <summary>The condition of a join, split by how each part is tested. Comparisons have their sides in the order of the inputs.</summary>
/// <param name="Keys">The equalities, which are looked up.</param>
/// <param name="NullSafeKeys">The equalities in which null equals null.</param>
/// <param name="Bounds">The inequalities, which are searched for. The right rows are sorted by the first.</param>
/// <param name="Residual">What remains to be tested for each pair.</param>
internal sealed record JoinCondition(IReadOnlyList<Compare> Keys, IReadOnlyList<Compare> NullSafeKeys, IReadOnlyList<Compare> Bounds, Expr? Residual)
{
    public static JoinCondition Of(JoinPlan plan)
    {
        HashSet<ColumnRef> left = [.. plan.Left.Output];
        List<Compare> keys = [];
        List<Compare> nullSafeKeys = [];
        List<Compare> bounds = [];
        List<Expr> residual = [];
        foreach (Expr part in plan.Condition?.Conjuncts() ?? [])
        {
            if (AsNotDistinct(part) is { } equal && Orient(equal, left) is { } key)
            {
                nullSafeKeys.Add(key);
                continue;
            }

            Compare? across = Orient(part, left);
            if (across is { Operator: Comparator.Equal })
            {
                keys.Add(across.Left.Type.Storage == across.Right.Type.Storage ? across : (Compare)across.Map(AsSigned));
                continue;
            }

            residual.Add(across ?? part);
            bounds.AddRange(TimeBands.ImpliedBy(part, left).Select(bound => Orient(bound, left)).Append(across).OfType<Compare>().Where(IsBound));
        }

        if (plan.AsOf is { } asOf)
        {
            return IsBound(asOf)
                ? new(keys, nullSafeKeys, [asOf], Expr.And(residual))
                : throw new StatementException($"ASOF JOIN needs an inequality of times, or of numbers of one type: {asOf}");
        }

        // A value that is bounded on both sides leaves the fewest pairs. The search is exact only for the value by which the rows are sorted.
        Compare[] sorted = [.. bounds.GroupBy(bound => bound.Right).OrderByDescending(Selectivity).SelectMany(same => same)];
        return new(keys, nullSafeKeys, sorted, Expr.And(residual.Except(sorted.Where(bound => bound.Right == sorted[0].Right))));
    }

    // The bound form of IS NOT DISTINCT FROM, with which tables are joined on tags that may be absent.
    private static Compare? AsNotDistinct(Expr condition) =>
        condition is Coalesce { Operands: [Compare { Operator: Comparator.Equal } equal, var otherwise] }
        && equal.Left.Type.Storage == equal.Right.Type.Storage
        && otherwise == Expr.And([new IsNull(equal.Left), new IsNull(equal.Right)])
            ? equal
            : null;

    private static int Selectivity(IGrouping<Expr, Compare> bounds) => (2 * bounds.Count()) + (bounds.Key.Type.Kind == SqlKind.Timestamp ? 1 : 0);

    // An unsigned integer that does not fit becomes null, as it equals no signed one.
    private static Expr AsSigned(Expr value) => value.Type.Kind == SqlKind.UInt64 ? new Cast(value, SqlType.Int64, IsTry: true) : value;

    private static bool IsBound(Compare compare) =>
        compare.Operator >= Comparator.Less && compare.Left.Type.Kind == compare.Right.Type.Kind && compare.Left.Type.Kind != SqlKind.Text;

    private static Compare? Orient(Expr condition, HashSet<ColumnRef> left)
    {
        return condition is not Compare compare ? null : (IsLeft(compare.Left), IsLeft(compare.Right)) switch
        {
            (true, false) => compare,
            (false, true) => compare.Mirror(),
            _ => null,
        };

        bool? IsLeft(Expr value) => value.Columns().Select(left.Contains).Distinct().ToArray() is [bool only] ? only : null;
    }
}
