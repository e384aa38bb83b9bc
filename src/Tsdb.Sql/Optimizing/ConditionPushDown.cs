using System.Runtime.CompilerServices;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Sql.Catalog;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Scans;
using Tsdb.Sql.Spans;
using Tsdb.Sql.Types;

namespace Tsdb.Sql.Optimizing;

/// <summary>Moves conditions toward the scans. One that can fail stays where it was written, because it would see more rows elsewhere.</summary>
internal sealed class ConditionPushDown(QueryBudget budget)
{
    private const int TermBytes = 64;

    /// <summary>Returns the rows of a plan that pass some conditions, none of which can fail.</summary>
    public Plan Apply(Plan plan, Expr[] conditions)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        budget.ThrowIfStopped();
        switch (plan)
        {
            case FilterPlan filter:
                ILookup<bool, Expr> byMoving = filter.Condition.Conjuncts().ToLookup(ExprFacts.CannotFail);
                return Filter(Apply(filter.Input, [.. byMoving[true], .. conditions]), byMoving[false]);
            case ProjectPlan project:
                return Pass(project, conditions, project.Items.Where(item => item.Value is ColumnRef or Constant || item.Value.IsTime()));
            case SortPlan sort:
                return sort with { Input = Apply(sort.Input, conditions) };
            case AggregatePlan { Keys.Count: > 0 } aggregate:
                return Pass(aggregate, conditions, aggregate.Keys.Where(key => IsPlainKey(key.Value)));
            case WindowPlan window:
                return Pass(window, conditions, window.PartitionBy.Where(IsPlainKey).Select(key => new Projection((ColumnRef)key, key)));
            case SpanPlan spans:
                (Expr[] onTags, Expr[] others) = Translate(conditions, spans.Tags.Select(tag => new Projection(tag, tag)));
                return Filter(spans with { Input = Apply(spans.Input, onTags), Outside = ScanConditions.Apply(spans.Outside, onTags) }, others);
            case UnionPlan union:
                return union.MapInputs(branch =>
                    Apply(branch, Translate(conditions, union.Columns.Zip(branch.Output, (column, own) => new Projection(column, own))).Moved));
            case JoinPlan join:
                return IntoJoin(join, conditions);
            case ScanPlan scan:
                return ScanConditions.Apply(scan, conditions);
            case InformationPlan view:
                IEnumerable<Expr> onName = conditions.Where(condition => condition.Columns().SequenceEqual([view.TableName]));
                return Filter(view with { Matchers = [.. onName.SelectMany(ScanConditions.MatchersOf)] }, conditions);
            default:
                return Filter(plan.MapInputs(input => Apply(input, [])), conditions);
        }
    }

    private static Plan Filter(Plan plan, IEnumerable<Expr> conditions) => Expr.And(conditions) is { } all ? new FilterPlan(plan, all) : plan;

    // A condition can tell 0 from -0, which are equal keys.
    private static bool IsPlainKey(Expr key) => key is ColumnRef && key.Type != SqlType.Float64;

    private Plan Pass(UnaryPlan plan, Expr[] conditions, IEnumerable<Projection> passing)
    {
        (Expr[] moved, Expr[] kept) = Translate(conditions, passing);
        return Filter(plan with { Input = Apply(plan.Input, moved) }, kept);
    }

    // Moves the conditions that read only the defined columns.
    private (Expr[] Moved, Expr[] Kept) Translate(Expr[] conditions, IEnumerable<Projection> definitions)
    {
        if (conditions is [])
        {
            return ([], []);
        }

        Dictionary<ColumnRef, Expr> values = definitions.DistinctBy(item => item.Column).ToDictionary(item => item.Column, item => item.Value);
        ILookup<bool, Expr> byMoving = conditions.ToLookup(condition => condition.Columns().All(values.ContainsKey));

        // Each branch of a union and each side of a join gets a copy.
        budget.Take(TermBytes * byMoving[true].SelectMany(moved => moved.SelfAndDescendants()).Sum(term => term is InList list ? list.Values.Count : 1L));
        return ([.. byMoving[true].Select(condition => condition.Substitute(values))], [.. byMoving[false]]);
    }

    private Plan IntoJoin(JoinPlan join, Expr[] conditions)
    {
        List<Expr> above = [.. conditions];
        List<Expr> on = [.. join.Condition?.Conjuncts() ?? []];
        HashSet<ColumnRef> left = [.. join.Left.Output];
        HashSet<ColumnRef> right = [.. join.Right.Output];
        (Expr[] toLeft, Expr[] toRight) = ([], []);
        if (join.AsOf is not null)
        {
            toLeft = Take(above, left);
        }
        else if (join.Kind == JoinKind.Inner)
        {
            on.AddRange(above);
            above.Clear();
            (toLeft, toRight) = (Take(on, left), Take(on, right));
        }
        else if (join.Kind != JoinKind.Full)
        {
            // WHERE selects among the rows that are kept, and ON among their partners.
            (toLeft, toRight) = join.Kind == JoinKind.Left ? (Take(above, left), Take(on, right)) : (Take(on, left), Take(above, right));
        }

        // What holds for a key holds for that of its partner, so one time range limits both sides.
        Projection[] partners =
        [
            .. from equal in @on.OfType<Compare>()
               where equal.Operator == Comparator.Equal && equal.Children.All(IsPlainKey) && equal.Left.Type == equal.Right.Type
               where equal.Columns().Any(left.Contains) && equal.Columns().Any(right.Contains)
               from either in new[] { equal, equal.Mirror() }
               select new Projection((ColumnRef)either.Left, either.Right),
        ];
        JoinPlan narrowed = join with
        {
            Left = Apply(join.Left, join.Kind == JoinKind.Left ? toLeft : [.. toLeft.Union(Translate(toRight, partners).Moved)]),
            Right = Apply(join.Right, join.Kind == JoinKind.Right ? toRight : [.. toRight.Union(Translate(toLeft, partners).Moved)]),
            Condition = Expr.And(on),
        };
        return Filter(narrowed, above);
    }

    // Removes and returns the conditions that one side can apply.
    private static Expr[] Take(List<Expr> conditions, HashSet<ColumnRef> side)
    {
        Expr[] taken = [.. conditions.Where(Moves)];
        conditions.RemoveAll(Moves);
        return taken;

        bool Moves(Expr condition) => condition.CannotFail() && condition.Columns().All(side.Contains);
    }
}
