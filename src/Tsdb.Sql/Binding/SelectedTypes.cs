using System.Runtime.CompilerServices;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Optimizing;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Scans;
using Tsdb.Sql.Syntax;
using Tsdb.Sql.Types;

namespace Tsdb.Sql.Binding;

/// <summary>Binds <c>FROM</c> so that a field with several types has that of the rows which the query selects by tags and time.</summary>
/// <remarks>
/// Suppose that <c>value</c> has numbers for one sensor and words for another. The table's column is a number, so <c>WHERE sensor = 'mode'</c> would read
/// only NULL. A condition cannot be bound before its columns have types. So the tables are bound with all their rows first. The conditions on tags and
/// time are then pushed down to the scans, as the optimizer will. If a scan's series and range lack some types, the tables are bound again without those.
/// </remarks>
internal static class SelectedTypes
{
    public static Relation Bind(QueryBinder queries, QueryNode from, Node? where)
    {
        BindingSession session = queries.Session;
        int mixedBefore = session.MixedScans.Count;
        Relation whole = queries.Bind(from);
        if (!session.NarrowsTypes || session.MixedScans.Count == mixedBefore)
        {
            return whole;
        }

        var rows = new ExpressionBinder(queries, whole);
        IEnumerable<Expr> conditions = ConjunctsOf(where).Where(part => ReadsOnlyTagsAndTime(part, whole)).Select(rows.BindCondition);
        Plan filtered = Expr.And(conditions) is { } all ? new FilterPlan(whole.Plan, all) : whole.Plan;
        Plan pushed = new ConditionPushDown(session.Context.Budget).Apply(filtered, []);

        // A common table expression that is used twice has one node, and so the types of both its scans.
        var narrowed = new Dictionary<TableNode, StoredTable>(ReferenceEqualityComparer.Instance);
        foreach (IGrouping<TableNode, ScanPlan> scans in pushed.SelfAndDescendants().OfType<ScanPlan>()
            .Where(scan => session.MixedScans.ContainsKey(scan.Columns[0])).GroupBy(scan => session.MixedScans[scan.Columns[0]]))
        {
            if (session.Catalog.Narrow([.. scans.Select(scan => scan.Selection)]) is { } table)
            {
                narrowed.Add(scans.Key, table);
            }
        }

        if (narrowed.Count == 0)
        {
            return whole;
        }

        session.HasNarrowedTypes = true;
        foreach ((TableNode node, StoredTable table) in queries.NarrowedTables)
        {
            narrowed.TryAdd(node, table);
        }

        return (queries with { NarrowedTables = narrowed }).Bind(from);
    }

    private static IEnumerable<Node> ConjunctsOf(Node? condition) => condition switch
    {
        null => [],
        OperatorNode { Name: "and" } all => all.Operands.SelectMany(ConjunctsOf),
        _ => [condition],
    };

    // A subquery is left out, because binding it runs it.
    private static bool ReadsOnlyTagsAndTime(Node node, Relation input)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        return node switch
        {
            SubqueryNode => false,
            NameNode name => input.Find(name)?.Value is ColumnRef { Role: ColumnRole.Tag or ColumnRole.Time },
            _ => node.Parts().All(part => ReadsOnlyTagsAndTime(part, input)),
        };
    }
}
