using Tsdb.Model.Reading;
using Tsdb.Query.Aggregations;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Operators;
using Tsdb.Query.Results;
using Tsdb.Query.Syntax.Printing;
using Tsdb.Query.Syntax.Text;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Explaining;

/// <summary>Records the plan of an explained query during planning. Not thread-safe.</summary>
internal sealed class PlanRecorder
{
    private const int KeptChars = 250; // at each end of a shortened expression

    private readonly Stack<PlanNode> _open = new();
    private readonly TimeProvider? _clock;

    /// <summary>Creates a recorder.</summary>
    /// <param name="clock">Measures the operators; null when the plan is not run.</param>
    public PlanRecorder(TimeProvider? clock) => _clock = clock;

    /// <summary>The root node, once planning is complete.</summary>
    public PlanNode? Root { get; private set; }

    /// <summary>True when the plan is to be run.</summary>
    public bool IsMeasured => _clock is not null;

    /// <summary>The innermost open node.</summary>
    public PlanNode Current => _open.Peek();

    /// <summary>Opens the node for an expression. Nodes opened before it is closed become its children.</summary>
    public void Begin(QueryContext context, Expression expression, int steps)
    {
        ReadOnlySpan<char> text = context.QueryText.AsSpan(expression.Span.Start, expression.Span.Length);
        bool isWhole = Root is null || expression is VectorSelector or MatrixSelector || text.Length <= 2 * KeptChars;
        var node = new PlanNode(NameOf(expression), isWhole ? text.ToString() : Shorten(text), steps);
        if (_open.TryPeek(out PlanNode? parent))
        {
            parent.Add(node);
        }

        Root ??= node;
        _open.Push(node);
    }

    /// <summary>Closes the innermost open node.</summary>
    /// <param name="context">The query.</param>
    /// <param name="expression">Its expression.</param>
    /// <param name="selection">The node's own selection, or null.</param>
    public PlanNode End(QueryContext context, Expression expression, SeriesSelection? selection)
    {
        PlanNode node = _open.Pop();
        node.EstimatedSeries = selection is not null && node.Children.Count == 0 ? CountOf(context, selection) : EstimateOf(expression, node);
        return node;
    }

    /// <summary>Records the rollup resolutions that the innermost open node reads; null for none.</summary>
    public void ReadsRollups(IReadOnlyList<TimeSpan>? resolutions) => _open.Peek().Rollups = resolutions is null
        ? null
        : $"rollups of {string.Join(" and ", resolutions.Select(resolution => DurationText.Format(resolution.TotalSeconds)))}";

    /// <summary>Wraps an operator for measurement if the plan will be executed.</summary>
    public VectorOperator Measure(QueryContext context, PlanNode node, VectorOperator plan)
    {
        if (_clock is null)
        {
            return plan;
        }

        node.Measured = new PlanMeasurement();
        return new MeasuredOperator(context, plan, node.Measured, _clock);
    }

    // Each operator of a chain contains all earlier ones, so their whole texts would grow with the square of its length.
    private static string Shorten(ReadOnlySpan<char> text) => string.Concat(
        text[..(char.IsLowSurrogate(text[KeptChars]) ? KeptChars - 1 : KeptChars)],
        " … ",
        text[^(char.IsLowSurrogate(text[^KeptChars]) ? KeptChars - 1 : KeptChars)..]);

    private static string NameOf(Expression expression) => expression switch
    {
        VectorSelector => "selector",
        MatrixSelector => "range selector",
        Subquery => "subquery",
        NumberLiteral => "number",
        StringLiteral => "string",
        Unary unary => unary.Negate ? "-" : "+",
        Binary binary => Symbols.Of(binary.Operator),
        Aggregate aggregate => Symbols.Of(aggregate.Operator),
        Call call => call.Function,
        _ => "parentheses",
    };

    private static long EstimateOf(Expression expression, PlanNode node)
    {
        if (node.Children.Count == 0)
        {
            return 1;
        }

        return expression switch
        {
            Aggregate aggregate when AggregationTable.HasSingleGroup(aggregate) => 1,
            _ when node.Children.Any(static child => child.Group is not null) =>
                node.Children.Where(static child => child.Group is not null).Sum(static child => child.EstimatedSeries),
            Binary { Operator: BinaryOperator.Or } => node.Children.Sum(static child => child.EstimatedSeries),
            _ => node.Children.Max(static child => child.EstimatedSeries),
        };
    }

    private static long CountOf(QueryContext context, SeriesSelection selection)
    {
        using ISeriesCursor cursor = context.Source.Select(selection, context.CancellationToken);
        return cursor.CountEstimate;
    }
}
