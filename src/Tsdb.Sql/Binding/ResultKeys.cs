using System.Runtime.CompilerServices;
using Tsdb.Model.Schema;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Optimizing;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Types;

namespace Tsdb.Sql.Binding;

/// <summary>Finds the columns that tell the rows of a result apart: the keys of its outermost groups, also those of a subquery. Single use.</summary>
/// <remarks>The first row of each partition, as <c>DISTINCT ON</c> or <c>row_number() … = 1</c> selects it, counts as a group.</remarks>
internal sealed class ResultKeys(BindingSession session)
{
    private readonly Dictionary<ColumnRef, ColumnRef[]> _partitions = []; // by the columns of row_number
    private readonly HashSet<ColumnRef> _literals = [];

    /// <summary>Sets the <see cref="NamedValue.Key"/> of each field, and adds the keys that are not selected.</summary>
    public Relation Mark(Relation result)
    {
        Rows rows = Visit(result.Plan);
        HashSet<string> names = [.. result.Fields.Select(field => field.Name)];
        ColumnRef[] unselected = [.. rows.Keys.Except(result.Plan.Output)];

        // A column with the name of such a key stands for it, as in SELECT upper(id) AS id … GROUP BY id.
        HashSet<string> replaced = [.. unselected.Select(key => key.Name)];
        ColumnRef[] added = Array.FindAll(unselected, key => names.Add(key.Name));
        return new Relation(
            new ProjectPlan(rows.Plan, [.. result.Plan.Output.Concat(added).Select(column => new Projection(column, column))]),
            [
                .. result.Fields.Select(field => field with { Key = RoleOf(field) }),
                .. added.Select(key => new NamedValue(null, key.Name, key) { Key = KeyRole.Added }),
            ]);

        KeyRole RoleOf(NamedValue field) => field.Value switch
        {
            ColumnRef column when rows.Keys.Contains(column) || replaced.Contains(field.Name) => KeyRole.Selected,
            ColumnRef column when rows.Ungrouped.Contains(column) || _literals.Contains(column) => KeyRole.Possible,
            _ => KeyRole.None,
        };
    }

    private static Rows WithoutGroups(Plan plan) => new(plan, [], [.. plan.Output]);

    // Returns the column of which a value is only another spelling.
    private static ColumnRef? SourceOf(Expr value) =>
        value is Cast { Type.Kind: SqlKind.Text, Operand: ColumnRef { Type.Kind: not (SqlKind.Timestamp or SqlKind.Date) } key }
            ? key
            : value.WithoutZone() as ColumnRef;

    private static Rows OfJoin(JoinPlan join, Rows left, Rows right)
    {
        Plan joined = join with { Left = left.Plan, Right = right.Plan };
        return join.AsOf is not null && left.Ungrouped.Count == 0
            ? left with { Plan = joined } // a row has one partner at most
            : new Rows(joined, [.. left.Keys.Union(right.Keys)], [.. left.Ungrouped, .. right.Ungrouped]);
    }

    private Rows Visit(Plan plan)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        session.Context.Stop.ThrowIfCancellationRequested();
        return plan switch
        {
            AggregatePlan { IsDistinct: true } distinct => OfDistinct(distinct),
            AggregatePlan groups => new(groups, [.. groups.Keys.Where(key => key.Value is not Constant).Select(key => key.Column)], []),
            GapFillPlan groups => Visit(groups.Input) with { Plan = groups },
            ProjectPlan project => Project(Visit(project.Input), project.Items),
            WindowPlan window => OfWindow(window, Visit(window.Input)),
            FilterPlan filter => OfFilter(filter, Visit(filter.Input)),
            SortPlan or LimitPlan when Visit(plan.Inputs[0]) is var input => input with { Plan = plan.MapInputs(_ => input.Plan) },
            JoinPlan join => OfJoin(join, Visit(join.Left), Visit(join.Right)),
            UnionPlan union => OfUnion(union),
            _ => WithoutGroups(plan),
        };
    }

    // Also passes on the keys and partitions that are not selected. The optimizer removes those that nothing reads.
    private Rows Project(Rows input, IReadOnlyList<Projection> items)
    {
        ILookup<ColumnRef?, ColumnRef> copies = items.ToLookup(item => SourceOf(item.Value), item => item.Column);
        List<ColumnRef> passed = [];
        foreach (Projection item in items)
        {
            if (session.IsStringLiteral(item.Value) || (item.Value is ColumnRef source && _literals.Contains(source)))
            {
                _literals.Add(item.Column);
            }
            else if (item.Value is ColumnRef number && _partitions.TryGetValue(number, out ColumnRef[]? partition))
            {
                _partitions[item.Column] = Follow(partition);
            }
        }

        ColumnRef[] keys = Follow(input.Keys);
        return new Rows(
            new ProjectPlan(input.Plan, [.. items, .. passed.Distinct().Select(column => new Projection(column, column))]),
            keys,
            [.. items.Where(item => item.Value.Columns().Any(input.Ungrouped.Contains)).Select(item => item.Column)]);

        ColumnRef[] Follow(ColumnRef[] columns)
        {
            passed.AddRange(columns.Where(column => !copies.Contains(column)));
            return [.. columns.SelectMany(column => copies[column].DefaultIfEmpty(column))];
        }
    }

    // A further column would keep rows apart that the query merges.
    private Rows OfDistinct(AggregatePlan distinct)
    {
        Rows rows = Project(Visit(distinct.Input), distinct.Keys);
        foreach (ColumnRef column in distinct.Output)
        {
            _partitions.Remove(column);
        }

        bool hasAllKeys = !rows.Keys.Except(distinct.Output).Any();
        return distinct.Output is [var only] && (!hasAllKeys || rows.Ungrouped.Count > 0) ? new(distinct, [only], [])
            : hasAllKeys ? rows with { Plan = distinct }
            : WithoutGroups(distinct) with { Keys = [.. rows.Keys.Intersect(distinct.Output)] };
    }

    private Rows OfWindow(WindowPlan window, Rows input)
    {
        if (window.PartitionBy.Count > 0 && window.PartitionBy.All(key => key is ColumnRef))
        {
            foreach (WindowCall number in window.Calls.Where(call => call.Call.Name == "row_number"))
            {
                _partitions[number.Column] = [.. window.PartitionBy.Cast<ColumnRef>()];
            }
        }

        HashSet<ColumnRef> ungrouped = input.Ungrouped.Count == 0 ? [] : [.. input.Ungrouped, .. window.Calls.Select(call => call.Column)];
        return new Rows(window with { Input = input.Plan }, input.Keys, ungrouped);
    }

    private Rows OfFilter(FilterPlan filter, Rows input)
    {
        ColumnRef[]? partition = filter.Condition.Conjuncts()
            .Select(part => part is Compare { Operator: Comparator.Equal or Comparator.LessOrEqual, Left: ColumnRef number, Right: Constant limit }
                && limit.Value == FieldValue.From(1L) ? _partitions.GetValueOrDefault(number) : null)
            .FirstOrDefault(keys => keys is not null);
        Plan filtered = filter with { Input = input.Plan };
        return partition is not null && input.Ungrouped.Count > 0 ? new Rows(filtered, [.. input.Keys.Union(partition)], []) : input with { Plan = filtered };
    }

    // The branches must keep their columns, so a key that one of them does not select is lost.
    private Rows OfUnion(UnionPlan union)
    {
        (HashSet<ColumnRef> keys, HashSet<ColumnRef> ungrouped) = ([], []);
        foreach (Plan branch in union.Branches)
        {
            Rows rows = Visit(branch);
            bool lacksKey = rows.Keys.Except(branch.Output).Any();
            foreach ((ColumnRef column, ColumnRef own) in union.Columns.Zip(branch.Output))
            {
                if (rows.Keys.Contains(own))
                {
                    keys.Add(column);
                }
                else if (lacksKey || rows.Ungrouped.Contains(own) || _literals.Contains(own))
                {
                    ungrouped.Add(column);
                }
            }
        }

        return new Rows(union, [.. union.Columns.Where(keys.Contains)], ungrouped);
    }

    /// <summary>A node, with the columns that tell its rows apart.</summary>
    /// <param name="Plan">The node, which may have more columns than before.</param>
    /// <param name="Keys">The keys of its groups.</param>
    /// <param name="Ungrouped">The columns that the keys do not determine.</param>
    private sealed record Rows(Plan Plan, ColumnRef[] Keys, HashSet<ColumnRef> Ungrouped);
}
