using Tsdb.Query.Evaluation;
using Tsdb.Query.Operators;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Planning;

/// <summary>Reuses the steps that earlier evaluations of a query computed for its subqueries.</summary>
internal interface ISubqueryCache
{
    /// <summary>Plans the expression of a subquery on its own grid; null if it is not cached.</summary>
    VectorOperator? Plan(QueryContext context, Expression inner, StepGrid grid);
}
