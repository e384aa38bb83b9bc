using Tsdb.Query.Aggregations;
using Tsdb.Query.Syntax.Printing;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Analysis;

/// <summary>Finds uses of disabled features. The parser accepts the whole language, and analysis rejects disabled features by name.</summary>
internal static class FeatureRules
{
    private static readonly (string What, string Switch) DurationWithOperators = ("duration arithmetic", nameof(QueryFeatures.DurationExpressions));

    /// <summary>
    /// Returns a description of the disabled feature that a node uses and its <see cref="QueryFeatures"/> setting, or null. Does not inspect operands.
    /// </summary>
    public static (string What, string Switch)? FindDisabled(Expression expression, QueryFeatures features) => expression switch
    {
        Call call when !features.ExperimentalFunctions && FunctionTable.Of(call).IsExperimental =>
            ($"the function {call.Function}", nameof(QueryFeatures.ExperimentalFunctions)),
        Aggregate aggregate when !features.ExperimentalFunctions && AggregationTable.Of(aggregate.Operator).IsExperimental =>
            ($"the aggregation {Symbols.Of(aggregate.Operator)}", nameof(QueryFeatures.ExperimentalFunctions)),
        Binary { Matching: { FillLeft: not null } or { FillRight: not null } } when !features.FillModifiers =>
            ("the fill modifier", nameof(QueryFeatures.FillModifiers)),
        VectorSelector { Edges: not RangeEdges.Plain } when !features.ExtendedRangeSelectors =>
            ("the anchored or smoothed modifier", nameof(QueryFeatures.ExtendedRangeSelectors)),
        VectorSelector selector when IsDisabled(selector.Offset, features) => DurationWithOperators,
        MatrixSelector matrix when IsDisabled(matrix.Range, features) => DurationWithOperators,
        Subquery subquery when IsDisabled(subquery.Range, features) || IsDisabled(subquery.Step, features) || IsDisabled(subquery.Offset, features) =>
            DurationWithOperators,
        _ => null,
    };

    private static bool IsDisabled(Duration? duration, QueryFeatures features) =>
        !features.DurationExpressions && duration is not (null or DurationLiteral or DurationNegation { Operand: DurationLiteral });
}
