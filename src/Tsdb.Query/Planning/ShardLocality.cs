using Tsdb.Query.Aggregations;
using Tsdb.Query.Analysis;
using Tsdb.Query.Functions;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Planning;

/// <summary>
/// Finds shard-local expressions, whose result is the union of their results in each shard group. Series that differ only in the metric name share a virtual
/// shard, so an expression is shard-local if each of its series derives from such series and keeps their other labels.
/// </summary>
internal static class ShardLocality
{
    /// <summary>Returns true if a vector or a range vector is shard-local.</summary>
    public static bool IsLocal(Expression expression) => expression switch
    {
        VectorSelector or MatrixSelector => true,
        Paren or Unary or Subquery => HasLocalOperands(expression),
        Binary binary => HasLocalOperands(binary) && (IsScalar(binary.Left) || IsScalar(binary.Right) || MatchesWithinShards(binary)),
        Aggregate aggregate => AggregationTable.Of(aggregate.Operator).PushDown == PushDown.Whole && HasLocalOperands(aggregate),
        Call call => FunctionTable.Of(call) is SeriesFunction or VectorFunction { IsShardLocal: true } && HasLocalOperands(call),
        _ => false,
    };

    /// <summary>Returns true if an expression has vector operands that are all shard-local, and its other operands read no series.</summary>
    public static bool HasLocalOperands(Expression expression)
    {
        bool hasVector = false;
        foreach (Expression operand in TreeWalk.Children(expression))
        {
            bool isScalar = IsScalar(operand);
            hasVector |= !isScalar;
            if (isScalar ? TreeWalk.SelfAndDescendants(operand).Any(static node => node is VectorSelector) : !IsLocal(operand))
            {
                return false;
            }
        }

        return hasVector;
    }

    /// <summary>Returns true if an expression matches series by their labels, or checks that they stay distinct without their metric names.</summary>
    public static bool ComparesSeries(Expression expression) => TreeWalk.SelfAndDescendants(expression).Any(static node => node switch
    {
        Binary binary when !IsScalar(binary.Left) && !IsScalar(binary.Right) => true,
        Call or Binary or Unary => !IsScalar(node) && !MetricNames.AreNotNeeded(node),
        _ => false,
    });

    private static bool IsScalar(Expression expression) => ExpressionKinds.Of(expression) is ValueKind.Scalar or ValueKind.String;

    // Duplicate series on one side are an error only at steps where the other side has a series, which may be in another group.
    private static bool MatchesWithinShards(Binary binary) => binary.Matching is { On: false, Labels.IsEmpty: true } matching
        && (matching.Cardinality == MatchCardinality.ManyToMany || (MetricNames.AreNotNeeded(binary.Left) && MetricNames.AreNotNeeded(binary.Right)));
}
