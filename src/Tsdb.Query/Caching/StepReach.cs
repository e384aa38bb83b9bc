using Tsdb.Query.Analysis;
using Tsdb.Query.Errors;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Planning;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Caching;

/// <summary>The samples that determine a step at time t: at most those from t - <paramref name="BeforeMs"/> to t + <paramref name="AfterMs"/>.</summary>
/// <param name="BeforeMs">How far before its step the oldest sample may be; negative with a large negative offset.</param>
/// <param name="AfterMs">How far after its step the newest sample may be; negative with an offset.</param>
internal readonly record struct StepReach(long BeforeMs, long AfterMs)
{
    /// <summary>The reach of an evaluated query; null if it reads no samples, or if its steps depend on more than their own time and samples.</summary>
    public static StepReach? Of(Expression expression, QueryContext query)
    {
        bool readsHistograms = query.Statistics.HasReadHistograms;
        if (TreeWalk.SelfAndDescendants(expression).Any(node => DependsOnQuery(node, allowsStep: true) || (readsHistograms && UsesResetHints(node)))
            || (readsHistograms && expression is VectorSelector))
        {
            return null;
        }

        try
        {
            return Of(expression, new DurationEvaluator(query), query.LookbackMs);
        }
        catch (QueryExecutionException)
        {
            return null; // an invalid duration inside a subquery that had no steps, and so was not planned
        }
    }

    /// <summary>Returns true if the value of an expression at a time is the same in every query, whatever its range and step.</summary>
    public static bool IsIndependentOfQuery(Expression expression) =>
        !TreeWalk.SelfAndDescendants(expression).Any(static node => DependsOnQuery(node, allowsStep: false));

    private static StepReach? Of(Expression expression, DurationEvaluator durations, long lookbackMs)
    {
        StepReach? inner = expression is VectorSelector instant ? new StepReach(lookbackMs, instant.Edges == RangeEdges.Smoothed ? lookbackMs : 0) : null;
        foreach (Expression child in TreeWalk.Children(expression))
        {
            if (Of(child, durations, lookbackMs) is { } reach)
            {
                inner = inner is { } other ? new StepReach(Math.Max(other.BeforeMs, reach.BeforeMs), Math.Max(other.AfterMs, reach.AfterMs)) : reach;
            }
        }

        // Only an anchored or smoothed range looks back beyond its window.
        (long rangeMs, long offsetMs) = expression switch
        {
            VectorSelector selector => (0, durations.Offset(selector.Offset)),
            MatrixSelector matrix => (durations.Positive(matrix.Range) - (matrix.Selector.Edges == RangeEdges.Plain ? lookbackMs : 0), 0),
            Subquery subquery => (durations.Positive(subquery.Range), durations.Offset(subquery.Offset)),
            _ => (0L, 0L),
        };
        return inner is { } all ? new StepReach(all.BeforeMs + rangeMs + offsetMs, all.AfterMs - offsetMs) : null;
    }

    private static bool DependsOnQuery(Expression node, bool allowsStep) => node switch
    {
        VectorSelector selector => selector.At is not null || UsesQuery(selector.Offset, allowsStep),
        MatrixSelector matrix => UsesQuery(matrix.Range, allowsStep),
        Subquery subquery => subquery.At is not null
            || UsesQuery(subquery.Range, allowsStep) || UsesQuery(subquery.Step, allowsStep) || UsesQuery(subquery.Offset, allowsStep),

        // The order of series, and the info series that are selected, depend on the whole range.
        Aggregate aggregate => aggregate.Operator == AggregateOperator.LimitK,
        Call call => FunctionTable.Of(call).Name switch
        {
            "start" or "end" or "range" or "info" => true,
            "step" => !allowsStep,

            // These warn of an invalid quantile at any step if there are samples at any other.
            "quantile_over_time" or "histogram_quantile" or "histogram_quantiles" =>
                call.Arguments.Any(static argument => ExpressionKinds.Of(argument) == ValueKind.Scalar && !StepInvariance.IsInvariant(argument)),
            _ => false,
        },
        _ => false,
    };

    private static bool UsesQuery(Duration? duration, bool allowsStep) => duration switch
    {
        null or DurationLiteral => false,
        DurationQueryValue value => !(value.IsStep && allowsStep),
        DurationNegation negation => UsesQuery(negation.Operand, allowsStep),
        DurationParen paren => UsesQuery(paren.Inner, allowsStep),
        DurationChoice choice => UsesQuery(choice.Left, allowsStep) || UsesQuery(choice.Right, allowsStep),
        DurationBinary binary => UsesQuery(binary.Left, allowsStep) || UsesQuery(binary.Right, allowsStep),
        _ => true,
    };

    // A histogram's reset hint depends on the sample before it, however old. Only rates ignore the hint of a window's first sample.
    private static bool UsesResetHints(Expression node) =>
        node is not MatrixSelector
        && !(node is Call call && FunctionTable.Of(call).Name is "rate" or "increase"
            && call.Arguments[0] is MatrixSelector { Selector.Edges: RangeEdges.Plain })
        && TreeWalk.Children(node).Any(static child => child is VectorSelector or MatrixSelector);
}
