using Tsdb.Sql.Expressions;
using Tsdb.Sql.Plans;
using Tsdb.Sql.Scans;
using Tsdb.Tables.Scanning;

namespace Tsdb.Sql.Optimizing;

/// <summary>A scan by series, seen from a node above it through projections and filters.</summary>
internal sealed class ScanPath
{
    private const int MaxExpressionSize = 200; // nested projections can double it at each level

    private readonly UnaryPlan _top;
    private readonly Dictionary<ColumnRef, Expr> _values = [];

    private ScanPath(UnaryPlan top, ScanPlan scan) => (_top, Scan) = (top, scan);

    public ScanPlan Scan { get; }

    public bool HasFilter { get; private set; }

    /// <summary>True if the node gets all rows of the scan, and a surplus row that lacks fields raises no error up to there.</summary>
    public bool ToleratesPartialRows =>
        !HasFilter && !ColumnPruning.ExpressionsOf(_top).Select(Resolve).Any(ExprFacts.MayFailOnNull) && !_values.Values.Any(ExprFacts.MayFailOnNull);

    /// <summary>Returns null if the input of a node is something else.</summary>
    public static ScanPath? Below(UnaryPlan top)
    {
        var between = new Stack<Plan>();
        Plan plan = top.Input;
        for (; plan is ProjectPlan or FilterPlan; plan = plan.Inputs[0])
        {
            between.Push(plan);
        }

        if (plan is not ScanPlan { Order: null, Edges: [] } scan)
        {
            return null;
        }

        var path = new ScanPath(top, scan) { HasFilter = between.Any(node => node is FilterPlan) };
        foreach (Projection item in between.OfType<ProjectPlan>().SelectMany(project => project.Items))
        {
            Expr value = path._values[item.Column] = path.Resolve(item.Value);
            if (value is not ColumnRef && value.SelfAndDescendants().Skip(MaxExpressionSize).Any())
            {
                return null;
            }
        }

        return path;
    }

    /// <summary>Returns an expression of the node in terms of the scan's columns.</summary>
    public Expr Resolve(Expr expression) => _values.Count == 0 ? expression : expression.Substitute(_values);

    /// <summary>Returns the end of each series that holds its first rows in an order of the node; null if that order is not by time within a series.</summary>
    public Edge? EdgeOf(IEnumerable<SortKey> order, int count) =>
        order.FirstOrDefault(key => !Resolve(key.Value).ReadsOnlyTags()) is { } first && Resolve(first.Value).IsTime() && ToleratesPartialRows
            ? new Edge(count, first.IsDescending)
            : null;

    /// <summary>Returns the node with another scan.</summary>
    public UnaryPlan With(ScanPlan scan)
    {
        return (UnaryPlan)Replace(_top);

        Plan Replace(Plan plan) => plan is ScanPlan ? scan : plan.MapInputs(Replace);
    }
}
