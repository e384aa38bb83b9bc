using Tsdb.Model.Reading;
using Tsdb.Query.Analysis;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Functions;
using Tsdb.Query.Operators;
using Tsdb.Query.Parallel;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Planning;

/// <summary>Plans function calls by delegating to their definitions, and adds parallel evaluation and rollups.</summary>
internal sealed class CallPlanner
{
    private readonly QueryPlanner _planner;

    public CallPlanner(QueryPlanner planner) => _planner = planner;

    /// <summary>Plans a call whose result is a vector.</summary>
    public VectorOperator Vector(Call call, StepGrid grid)
    {
        Function function = FunctionTable.Of(call);
        EdgeRules.Check(function, call);
        return function is SeriesFunction ofSeries
            ? RollupCalls.Plan(_planner, ofSeries, call, grid, OfSamples(ofSeries, call, grid))
            : ((VectorFunction)function).Plan(new PlannedCall(_planner, call, grid));
    }

    /// <summary>Plans a call whose result is a scalar.</summary>
    public ScalarOperator Scalar(Call call, StepGrid grid) => ((ScalarFunction)FunctionTable.Of(call)).Plan(new PlannedCall(_planner, call, grid));

    /// <summary>The call's selection if it is planned as a unit with its range selector; otherwise null.</summary>
    public SeriesSelection? SelectionOf(Call call, StepGrid grid) =>
        FunctionTable.Of(call) is SeriesFunction && ParallelRangeOf(call) is { } matrix ? _planner.SelectionOf(matrix, grid) : null;

    private VectorOperator OfSamples(SeriesFunction function, Call call, StepGrid grid) =>
        _planner.Context.Parallelism > 1 && ParallelRangeOf(call) is { } matrix
            ? new ParallelOperator(
                _planner.Context, grid, _planner.SelectionOf(matrix, grid), context => function.Plan(new PlannedCall(new QueryPlanner(context), call, grid)))
            : function.Plan(new PlannedCall(_planner, call, grid));

    // The range selector of a call whose other arguments are literals. Such a call can be planned separately for each thread.
    private static MatrixSelector? ParallelRangeOf(Call call)
    {
        MatrixSelector? range = null;
        foreach (Expression argument in call.Arguments)
        {
            if (Parentheses.Unwrap(argument) is MatrixSelector matrix)
            {
                range = matrix;
            }
            else if (argument is not NumberLiteral)
            {
                return null;
            }
        }

        return range;
    }
}
