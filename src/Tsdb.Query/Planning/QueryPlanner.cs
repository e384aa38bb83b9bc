using System.Diagnostics;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Query.Distributed;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Explaining;
using Tsdb.Query.Functions;
using Tsdb.Query.Operators;
using Tsdb.Query.Samples;
using Tsdb.Query.Selectors;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Planning;

/// <summary>Turns an analyzed syntax tree into an operator tree, which the caller owns. Not thread-safe.</summary>
/// <remarks>
/// Selectors, binary operators, aggregations and calls have their own planners. This class dispatches to them and hoists step-invariant expressions.
/// </remarks>
internal sealed class QueryPlanner : IPlanner
{
    private readonly SelectorPlanner _selectors;
    private readonly BinaryPlanner _binaries;
    private readonly CallPlanner _calls;

    /// <summary>Creates a planner for one query.</summary>
    /// <param name="context">The query.</param>
    /// <param name="recorder">Records the plan; null unless the query is explained.</param>
    public QueryPlanner(QueryContext context, PlanRecorder? recorder = null)
    {
        Context = context;
        Recorder = recorder;
        _selectors = new SelectorPlanner(this);
        _binaries = new BinaryPlanner(this);
        _calls = new CallPlanner(this);
    }

    /// <inheritdoc/>
    public QueryContext Context { get; }

    /// <summary>Records the plan; null unless the query is explained.</summary>
    public PlanRecorder? Recorder { get; }

    /// <summary>The cache of subqueries; null to evaluate all their steps.</summary>
    public ISubqueryCache? Subqueries { get; init; }

    /// <inheritdoc/>
    public VectorOperator Vector(Expression expression, StepGrid grid)
    {
        if (Recorder is not { } recorder || expression is Paren)
        {
            return Plan(expression, grid);
        }

        recorder.Begin(Context, expression, grid.Count);
        VectorOperator plan = Plan(expression, grid);
        return recorder.Measure(Context, recorder.End(Context, expression, SelectionOf(expression, grid)), plan);
    }

    private VectorOperator Plan(Expression expression, StepGrid grid)
    {
        Context.CancellationToken.ThrowIfCancellationRequested();
        if (grid.Count > 1 && StepInvariance.IsInvariant(expression))
        {
            return new StepInvariantOperator(Context, Vector(expression, StepGrid.Single(grid.Start)), grid);
        }

        if (Context.Source is IRemoteParts groups && RemotePlanner.Vector(this, groups, expression, grid) is { } remote)
        {
            return remote;
        }

        VectorOperator plan = PlanOf(expression, grid);
        bool mayDropName = expression is Call or Binary or Unary { Negate: true };
        return mayDropName && !Context.Features.DelayedNameRemoval
            ? new NameRemovalOperator(Context, plan, mayCollide: !MetricNames.AreNotNeeded(expression))
            : plan;
    }

    /// <inheritdoc/>
    public IPlanner WithResetDetection(bool detects) => With(detects);

    /// <inheritdoc/>
    public VectorOperator Selector(VectorSelector selector, StepGrid grid, SelectorYield yield) => _selectors.Instant(selector, grid, yield);

    /// <summary>The selection of a range selector.</summary>
    public SeriesSelection SelectionOf(MatrixSelector matrix, StepGrid grid) => _selectors.SelectionOf(matrix, grid);

    /// <summary>The window of each step of a range selector.</summary>
    public WindowGrid WindowsOf(MatrixSelector matrix, StepGrid grid) => _selectors.WindowsOf(matrix, grid);

    /// <inheritdoc/>
    public VectorOperator InfoSeries(Expression argument, IReadOnlyList<LabelMatcher> matchers, StepGrid grid) =>
        _selectors.InfoSeries(argument, matchers, grid);

    /// <inheritdoc/>
    public ScalarOperator Scalar(Expression expression, StepGrid grid)
    {
        Recorder?.Begin(Context, expression, grid.Count);
        ScalarOperator plan = PlanScalar(expression, grid);
        Recorder?.End(Context, expression, null);
        return plan;
    }

    private ScalarOperator PlanScalar(Expression expression, StepGrid grid)
    {
        if (grid.Count > 1 && expression is not NumberLiteral && StepInvariance.IsInvariant(expression))
        {
            ScalarOperator once = Scalar(expression, StepGrid.Single(grid.Start));
            return once is ConstantScalar constant ? new ConstantScalar(grid, constant.Value) : new StepInvariantScalar(once, grid);
        }

        return expression switch
        {
            NumberLiteral number => new ConstantScalar(grid, number.Value),
            Paren paren => Scalar(paren.Inner, grid),
            Unary unary => Negate(Scalar(unary.Operand, grid), unary.Negate),
            Binary binary => _binaries.Scalar(binary, grid),
            Call call => _calls.Scalar(call, grid),
            _ => throw new UnreachableException($"{expression.GetType().Name} is not a scalar."),
        };
    }

    /// <summary>Plans a scalar argument, evaluated once and kept for all series.</summary>
    public ScalarValues ScalarArgument(Expression expression, StepGrid grid) => new(Context, Scalar(expression, grid));

    /// <inheritdoc/>
    public RangeOperator Range(Expression expression, StepGrid grid)
    {
        Recorder?.Begin(Context, expression, grid.Count);
        RangeOperator plan = PlanRange(expression, grid);
        Recorder?.End(Context, expression, SelectionOf(expression, grid));
        return plan;
    }

    private RangeOperator PlanRange(Expression expression, StepGrid grid) => Parentheses.Unwrap(expression) switch
    {
        MatrixSelector matrix => _selectors.Range(matrix, grid),
        Subquery when Context.DetectsResets => With(detectsResets: false).PlanRange(expression, grid),
        Subquery subquery => _selectors.Subquery(subquery, grid),
        _ => throw new UnreachableException($"{expression.GetType().Name} is not a range vector."),
    };

    // The selection of a plan leaf, for estimates.
    private SeriesSelection? SelectionOf(Expression expression, StepGrid grid) => Parentheses.Unwrap(expression) switch
    {
        VectorSelector selector => _selectors.SelectionOf(selector, grid),
        MatrixSelector matrix => _selectors.SelectionOf(matrix, grid),
        Call call => _calls.SelectionOf(call, grid),
        _ => null,
    };

    private VectorOperator PlanOf(Expression expression, StepGrid grid) => expression switch
    {
        VectorSelector selector => _selectors.Instant(selector, grid, SelectorYield.Values),
        Paren paren => Vector(paren.Inner, grid),
        Unary { Negate: true } unary => new NegationOperator(Context, Vector(unary.Operand, grid)),
        Unary unary => Vector(unary.Operand, grid),
        Binary when Context.DetectsResets => With(detectsResets: false).PlanOf(expression, grid), // its operands are read in full
        Binary binary => _binaries.Vector(binary, grid),
        Aggregate aggregate => AggregatePlanner.Vector(this, aggregate, grid),
        Call call => _calls.Vector(call, grid),
        _ => throw new UnreachableException($"{expression.GetType().Name} is not a vector."),
    };

    private QueryPlanner With(bool detectsResets) =>
        Context.DetectsResets == detectsResets ? this : new QueryPlanner(Context with { DetectsResets = detectsResets }, Recorder) { Subqueries = Subqueries };

    private static ScalarOperator Negate(ScalarOperator operand, bool negate) => (operand, negate) switch
    {
        (_, false) => operand,
        (ConstantScalar constant, true) => new ConstantScalar(constant.Grid, -constant.Value),
        _ => new NegatedScalar(operand),
    };
}
