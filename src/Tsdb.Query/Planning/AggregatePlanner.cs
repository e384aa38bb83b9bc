using Tsdb.Query.Aggregations;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Functions;
using Tsdb.Query.Operators;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Planning;

/// <summary>Plans aggregations by delegating to their definitions.</summary>
internal static class AggregatePlanner
{
    /// <summary>Plans an aggregation over a grid.</summary>
    public static VectorOperator Vector(IPlanner planner, Aggregate aggregate, StepGrid grid)
    {
        VectorOperator input = planner.Vector(aggregate.Inner, grid);
        Aggregation aggregation = AggregationTable.Of(aggregate.Operator);
        var planned = new PlannedAggregate(planner, aggregate, grid, input);
        if (aggregation.Yield != AggregationYield.InputSeries)
        {
            input.NarrowLabels(planned.Grouping);
        }

        return aggregation.Plan(planned);
    }
}
