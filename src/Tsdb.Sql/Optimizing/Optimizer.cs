using Tsdb.Query.Evaluation.Memory;
using Tsdb.Sql.Plans;

namespace Tsdb.Sql.Optimizing;

/// <summary>Rewrites a plan so that it reads less. No rule changes a result or adds an error.</summary>
internal static class Optimizer
{
    /// <summary>Returns a plan with the same columns.</summary>
    public static Plan Optimize(Plan plan, QueryBudget budget) =>
        Shortcuts.Apply(ColumnPruning.Exactly(new ConditionPushDown(budget).Apply(plan, []), plan.Output));
}
