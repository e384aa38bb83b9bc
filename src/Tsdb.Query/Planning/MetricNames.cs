using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Query.Aggregations;
using Tsdb.Query.Analysis;
using Tsdb.Query.Functions;
using Tsdb.Query.Syntax.Tree;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO also has a MatchType

namespace Tsdb.Query.Planning;

/// <summary>Identifies expressions whose series stay distinct without their metric names, so that dropping the names needs no collision check.</summary>
internal static class MetricNames
{
    /// <summary>True if it is guaranteed that no two series of an expression differ only in metric name.</summary>
    public static bool AreNotNeeded(Expression expression) => expression switch
    {
        VectorSelector selector => selector.Matchers.Any(SelectsOneName),
        MatrixSelector matrix => AreNotNeeded(matrix.Selector),
        Subquery subquery => AreNotNeeded(subquery.Inner),
        Paren paren => AreNotNeeded(paren.Inner),
        Unary unary => AreNotNeeded(unary.Operand),
        Aggregate aggregate => AreNotNeeded(aggregate),
        Binary binary => AreNotNeeded(binary),
        Call call => FunctionTable.Of(call).MetricName != MetricNameUse.Changed && call.Arguments.All(IsNotVectorOrAreNotNeeded),
        _ => false,
    };

    private static bool SelectsOneName(LabelMatcher matcher) =>
        matcher is { Name: LabelNames.MetricName } and ({ Type: MatchType.Equal } or { Type: MatchType.Matches, Pattern.Values.Count: 1 });

    private static bool AreNotNeeded(Aggregate aggregate) => AggregationTable.Of(aggregate.Operator).Yield switch
    {
        AggregationYield.InputSeries => AreNotNeeded(aggregate.Inner),
        AggregationYield.Values => false,
        _ => aggregate.Without || !aggregate.Grouping.Contains(LabelNames.MetricName),
    };

    private static bool AreNotNeeded(Binary binary)
    {
        bool isBetweenVectors = !IsScalar(binary.Left) && !IsScalar(binary.Right);
        return !isBetweenVectors
            ? IsNotVectorOrAreNotNeeded(binary.Left) && IsNotVectorOrAreNotNeeded(binary.Right)
            : binary.Matching.Cardinality == MatchCardinality.OneToOne && !binary.Matching.Labels.Contains(LabelNames.MetricName);
    }

    private static bool IsNotVectorOrAreNotNeeded(Expression argument) =>
        ExpressionKinds.Of(argument) is ValueKind.Scalar or ValueKind.String || AreNotNeeded(argument);

    private static bool IsScalar(Expression expression) => ExpressionKinds.Of(expression) == ValueKind.Scalar;
}
