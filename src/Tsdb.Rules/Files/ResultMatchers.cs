using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Rules.Files;

/// <summary>Finds the matchers of an expression's selectors that every series of its result satisfies, whatever the data.</summary>
internal static class ResultMatchers
{
    public static LabelMatcher[] Of(Expression expression) => expression switch
    {
        // Operators and functions drop these labels.
        VectorSelector selector =>
            [.. selector.Matchers.Where(matcher => matcher.Name != LabelNames.BucketUpperBound && !matcher.Name.StartsWith("__", StringComparison.Ordinal))],
        MatrixSelector range => Of(range.Selector),
        Subquery subquery => Of(subquery.Inner),
        Paren paren => Of(paren.Inner),
        Unary unary => Of(unary.Operand),
        Aggregate { Operator: AggregateOperator.CountValues } => [],
        Aggregate { Operator: AggregateOperator.TopK or AggregateOperator.BottomK or AggregateOperator.LimitK or AggregateOperator.LimitRatio } choice =>
            Of(choice.Inner),
        Aggregate aggregate => [.. Of(aggregate.Inner).Where(matcher => aggregate.Grouping.Contains(matcher.Name) != aggregate.Without)],
        Call call => OfCall(call),
        Binary binary => OfBinary(binary),
        _ => [],
    };

    private static LabelMatcher[] OfCall(Call call) => call switch
    {
        { Function: "scalar" or "info" } => [],
        { Function: "absent" or "absent_over_time", Arguments: [var argument] } =>
            (argument as VectorSelector ?? (argument as MatrixSelector)?.Selector) is { } selector
                ? [.. Of(selector).Where(one => one.Type == Model.Matching.MatchType.Equal && selector.Matchers.Count(other => other.Name == one.Name) == 1)]
                : [],
        { Function: "label_replace" or "label_join" or "histogram_quantiles", Arguments: [var series, var label, ..] } =>
            [.. Of(series).Where(matcher => Parentheses.Unwrap(label) is StringLiteral target && matcher.Name != target.Value)],
        _ => [.. call.Arguments.SelectMany(Of)],
    };

    // A scalar has no matchers, and no modifiers, so the other side keeps all of its own.
    private static LabelMatcher[] OfBinary(Binary binary)
    {
        (LabelMatcher[] left, LabelMatcher[] right, VectorMatching matching) = (Of(binary.Left), Of(binary.Right), binary.Matching);
        IEnumerable<LabelMatcher> kept = (binary.Operator, matching.Cardinality) switch
        {
            _ when matching.FillLeft is not null || matching.FillRight is not null => [],
            (BinaryOperator.Or, _) => left.IntersectBy(right.Select(matcher => matcher.ToString()), matcher => matcher.ToString()),
            (BinaryOperator.Unless, _) => left,
            (BinaryOperator.And, _) or (_, MatchCardinality.ManyToOne) => left.Concat(right.Where(IsCompared)),
            (_, MatchCardinality.OneToMany) => right.Concat(left.Where(IsCompared)),
            _ => left.Concat(right).Where(IsCompared),
        };
        return [.. kept.Where(matcher => !matching.Include.Contains(matcher.Name))];

        bool IsCompared(LabelMatcher matcher) => matching.Labels.Contains(matcher.Name) == matching.On;
    }
}
