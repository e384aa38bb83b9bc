using Tsdb.Model.Matching;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Operators;
using Tsdb.Query.Selectors;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Functions;

/// <summary>Turns the arguments of functions and aggregations into operators; the caller owns and disposes what it returns. Used by one thread.</summary>
internal interface IPlanner
{
    QueryContext Context { get; }

    /// <summary>Returns a planner with the given <see cref="QueryContext.DetectsResets"/> setting.</summary>
    IPlanner WithResetDetection(bool detects);

    /// <summary>Plans an instant vector over a grid.</summary>
    VectorOperator Vector(Expression expression, StepGrid grid);

    /// <summary>Plans a scalar over a grid.</summary>
    ScalarOperator Scalar(Expression expression, StepGrid grid);

    /// <summary>Plans a range vector over the windows of a grid.</summary>
    RangeOperator Range(Expression expression, StepGrid grid);

    /// <summary>Plans an instant selector that yields something other than sample values.</summary>
    VectorOperator Selector(VectorSelector selector, StepGrid grid, SelectorYield yield);

    /// <summary>
    /// Plans the info series of <c>info(argument)</c>: the timestamps of their latest samples, using the argument's offset and <c>@</c> time.
    /// </summary>
    VectorOperator InfoSeries(Expression argument, IReadOnlyList<LabelMatcher> matchers, StepGrid grid);
}
