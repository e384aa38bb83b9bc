using Tsdb.Model.Schema;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Optimizing;
using Tsdb.Sql.Spans;
using Tsdb.Sql.Syntax;
using Tsdb.Sql.Time;
using Tsdb.Sql.Types;

namespace Tsdb.Sql.Binding;

/// <summary>The <c>WHERE</c> of a query with spans: a range that cuts them, conditions that select tag sets, and conditions that skip rows.</summary>
internal sealed record SpanConditions(SpanRange Range, Expr[] OnTags, Expr[] OnFields)
{
    /// <summary>Divides a condition, and refuses one on the time that is no range.</summary>
    public static SpanConditions Of(Token at, Expr? where)
    {
        SpanRange range = SpanRange.All;
        (List<Expr> onTags, List<Expr> onFields) = ([], []);
        foreach (Expr condition in where?.Conjuncts().Where(condition => !IsAlwaysTrue(condition)) ?? [])
        {
            if (condition.Columns().All(column => column.Role != ColumnRole.Time))
            {
                (condition.ReadsOnlyTags() ? onTags : onFields).Add(condition);
                continue;
            }

            range = range.Intersect(RangeOf(condition) ?? throw at.Error(
                $"with {at.Text}, the conditions on time must form one range, such as time >= '2026-01-01' AND time < '2026-02-01'. To select hours of "
                + $"the day, compute hourly bins in a subquery: SELECT hour, v FROM (SELECT date_bin(INTERVAL '1 hour', time) AS hour, {at.Text}(…) AS v "
                + "FROM … GROUP BY 1) WHERE extract(hour FROM hour) BETWEEN 6 AND 21"));
        }

        return new SpanConditions(range, [.. onTags], [.. onFields]);
    }

    /// <summary>Returns the bins if an expression is a bin of a scan's time, or its date; otherwise null.</summary>
    public static Bins? BinsOf(Expr expression) => expression switch
    {
        TimeBin bin when bin.Operand.IsTime() => bin.Bins,
        Cast { Type.Kind: SqlKind.Date } date when date.Operand.IsTime() => new Bins(Months: 0, WallClock.DayNs, OriginNs: 0, date.Operand.Type.Zone),
        _ => null,
    };

    /// <summary>Returns the same condition, with the range as plain comparisons that a scan can use; null for all rows.</summary>
    public Expr? ToCondition(ColumnRef time)
    {
        (long minNs, long maxNs) = Range.Rows;
        return Expr.And(
        [
            .. minNs == long.MinValue ? [] : new Expr[] { Bound(Comparator.GreaterOrEqual, minNs) },
            .. maxNs == long.MaxValue ? [] : new Expr[] { Bound(Comparator.LessOrEqual, maxNs) },
            .. OnTags,
            .. OnFields,
        ]);

        Compare Bound(Comparator comparator, long timeNs) => new(comparator, time, new Constant(FieldValue.From(timeNs), time.Type));
    }

    // As an optional parameter leaves it: $from IS NULL OR time >= $from.
    private static bool IsAlwaysTrue(Expr condition) => condition switch
    {
        Logical { IsAnd: false } any => any.Operands.Contains(Constant.Of(true)),
        Not { Operand: IsNull test } => test.Operand.IsTime(),
        _ => false,
    };

    private static SpanRange? RangeOf(Expr condition) => condition switch
    {
        Compare { Right: Constant { Value.IsNull: true } } => SpanRange.None,
        Compare { Right: Constant bound } test when test.Left.IsTime() || (BinsOf(test.Left) is not null && IsOpen(bound)) =>
            RangeOf(test.Operator, bound.Value.AsInt64()),
        Compare { Right: Constant bound } test when BinsOf(test.Left) is { } bins => RangeOf(test.Operator, bins, bound.Type.Kind == SqlKind.Date
            ? WallClock.ToUtc(checked(bound.Value.AsInt64() * WallClock.DayNs), bins.Zone)
            : bound.Value.AsInt64()),
        _ => null,
    };

    private static bool IsOpen(Constant bound) => bound.Value.AsInt64() is long.MinValue or long.MaxValue;

    private static SpanRange? RangeOf(Comparator comparator, long timeNs) => comparator switch
    {
        Comparator.Greater or Comparator.GreaterOrEqual => SpanRange.From(timeNs, hasItsRow: comparator == Comparator.GreaterOrEqual),
        Comparator.Less or Comparator.LessOrEqual => SpanRange.UpTo(timeNs, hasItsRow: comparator == Comparator.LessOrEqual),
        Comparator.Equal => SpanRange.From(timeNs, hasItsRow: true).Intersect(SpanRange.UpTo(timeNs, hasItsRow: true)),
        _ => null,
    };

    // Compares the start of a row's bin with a time, as in date_trunc('month', time) = '2026-06-01'.
    private static SpanRange? RangeOf(Comparator comparator, Bins bins, long timeNs)
    {
        long nextNs = bins.Next(timeNs);
        long firstNs = bins.Floor(timeNs) == timeNs ? timeNs : nextNs;
        return comparator switch
        {
            Comparator.Greater => SpanRange.From(nextNs, hasItsRow: true),
            Comparator.GreaterOrEqual => SpanRange.From(firstNs, hasItsRow: true),
            Comparator.Less => SpanRange.UpTo(firstNs, hasItsRow: false),
            Comparator.LessOrEqual => SpanRange.UpTo(nextNs, hasItsRow: false),
            Comparator.Equal => SpanRange.From(firstNs, hasItsRow: true).Intersect(SpanRange.UpTo(nextNs, hasItsRow: false)),
            _ => null,
        };
    }
}
