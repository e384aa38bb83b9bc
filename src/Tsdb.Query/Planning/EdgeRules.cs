using Tsdb.Query.Analysis;
using Tsdb.Query.Errors;
using Tsdb.Query.Functions;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Planning;

/// <summary>Checks that a function supports the <c>anchored</c> or <c>smoothed</c> modifier of its range selector.</summary>
internal static class EdgeRules
{
    /// <summary>Rejects a call whose function does not support its argument's modifier.</summary>
    /// <exception cref="QueryExecutionException">The modifier is not supported.</exception>
    public static void Check(Function function, Call call)
    {
        foreach (Expression argument in call.Arguments)
        {
            RangeEdges edges = Parentheses.Unwrap(argument) is MatrixSelector matrix ? matrix.Selector.Edges : RangeEdges.Plain;
            if (edges != RangeEdges.Plain && !(function is SeriesFunction ofSeries && ofSeries.Modifiers.Contains(edges)))
            {
                string modifier = edges == RangeEdges.Anchored ? "anchored" : "smoothed";
                throw new QueryExecutionException(
                    $"{modifier} modifier can only be used with: {string.Join(", ", FunctionTable.NamesSupporting(edges))} - not with {function.Name}");
            }
        }
    }
}
