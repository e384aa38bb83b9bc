using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Time;
using Tsdb.InfluxQL.Values;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Tables.Values;

namespace Tsdb.InfluxQL.Analysis;

/// <summary>A <c>WHERE</c> clause, split into its time range and the rest.</summary>
/// <param name="Range">The intersection of all comparisons of time. As in InfluxDB, that includes those below <c>OR</c>.</param>
/// <param name="Rest">The other conditions; null if there are none.</param>
/// <param name="HasTime">True if time is compared.</param>
/// <param name="HasTimeBelowOr">True if the range is narrower than the condition suggests.</param>
internal sealed record Condition(TimeRange Range, Expression? Rest, bool HasTime = false, bool HasTimeBelowOr = false)
{
    public static Condition Of(Expression? expression, TimeExpressions times) => expression switch
    {
        null => new Condition(TimeRange.All, null),
        Binary { Operator: BinaryOperator.And or BinaryOperator.Or } both => Combine(both.Operator, Of(both.Left, times), Of(both.Right, times)),
        Binary { Left: Variable { IsTime: true } } bound => Bound(bound.Operator, bound.Right, times),
        Binary { Right: Variable { IsTime: true } } bound => Bound(Mirror(bound.Operator), bound.Left, times),
        Binary { Operator.IsComparison: true } or Literal { Value.Type: FieldType.Bool } => new Condition(TimeRange.All, Validated(expression)),
        _ => throw new StatementException("invalid condition: expected a comparison, such as enabled = true"),
    };

    private static Condition Combine(BinaryOperator op, Condition left, Condition right) => new(
        left.Range.Intersect(right.Range),
        left.Rest is null ? right.Rest : right.Rest is null ? left.Rest : new Binary(op, left.Rest, right.Rest),
        left.HasTime || right.HasTime,
        left.HasTimeBelowOr || right.HasTimeBelowOr || (op == BinaryOperator.Or && (left.HasTime || right.HasTime)));

    private static Condition Bound(BinaryOperator op, Expression value, TimeExpressions times)
    {
        long timeNs = times.Evaluate(value);
        TimeRange range = op switch
        {
            BinaryOperator.Equal => new TimeRange(timeNs, timeNs),
            BinaryOperator.Less => new TimeRange(long.MinValue, timeNs - 1),
            BinaryOperator.LessOrEqual => new TimeRange(long.MinValue, timeNs),
            BinaryOperator.Greater => new TimeRange(timeNs + 1, long.MaxValue),
            BinaryOperator.GreaterOrEqual => new TimeRange(timeNs, long.MaxValue),
            _ => throw new StatementException("time can be compared only with =, <, <=, > and >="),
        };
        return new Condition(range, null, HasTime: true);
    }

    private static BinaryOperator Mirror(BinaryOperator op) => op switch
    {
        BinaryOperator.Less => BinaryOperator.Greater,
        BinaryOperator.LessOrEqual => BinaryOperator.GreaterOrEqual,
        BinaryOperator.Greater => BinaryOperator.Less,
        BinaryOperator.GreaterOrEqual => BinaryOperator.LessOrEqual,
        _ => op,
    };

    private static Expression Validated(Expression comparison)
    {
        foreach (Expression part in comparison.Walk())
        {
            if (part is FunctionCall call)
            {
                int arity = MathFunction.Find(call.Name)?.Arity ?? throw new StatementException($"{call.Name}() cannot be used in this condition");
                Functions.CheckArgumentCount(call, arity, arity);
            }
            else if (part is Wildcard or Variable { IsTime: true })
            {
                throw new StatementException(
                    part is Wildcard ? "a wildcard cannot be used in a condition" : "time must stand alone on one side of its comparison");
            }
        }

        return comparison;
    }
}
