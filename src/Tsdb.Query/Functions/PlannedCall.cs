using Tsdb.Query.Evaluation;
using Tsdb.Query.Operators;
using Tsdb.Query.Selectors;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Functions;

/// <summary>A function call being planned. Exposes its arguments, by index, as operators.</summary>
/// <param name="planner">Plans the arguments.</param>
/// <param name="call">The call.</param>
/// <param name="grid">The steps it is evaluated at.</param>
internal sealed class PlannedCall(IPlanner planner, Call call, StepGrid grid)
{
    public QueryContext Context => planner.Context;

    public IPlanner Planner => planner;

    /// <summary>The steps the call is evaluated at.</summary>
    public StepGrid Grid => grid;

    /// <summary>The call's position in the query, for messages.</summary>
    public string Position => Context.PositionOf(call.Span);

    /// <summary>How many arguments there are.</summary>
    public int Count => call.Arguments.Length;

    /// <summary>An argument as it is written, without parentheses around it.</summary>
    public Expression this[int index] => Parentheses.Unwrap(call.Arguments[index]);

    /// <summary>Plans an argument that is an instant vector.</summary>
    public VectorOperator Vector(int index) => planner.Vector(call.Arguments[index], grid);

    /// <summary>Plans an argument that is a scalar.</summary>
    public ScalarOperator Scalar(int index) => planner.Scalar(call.Arguments[index], grid);

    /// <summary>Plans a scalar argument that is evaluated once and kept for all series.</summary>
    public ScalarValues Values(int index) => new(Context, Scalar(index));

    /// <summary>Plans an argument that is a range vector.</summary>
    public RangeOperator Range(int index) => planner.Range(call.Arguments[index], grid);

    /// <summary>The modifier of an argument that is a range vector; plain for a subquery.</summary>
    public RangeEdges EdgesOf(int index) => this[index] is MatrixSelector matrix ? matrix.Selector.Edges : RangeEdges.Plain;

    /// <summary>An argument that is a string.</summary>
    public string Text(int index) => Parentheses.TextOf(call.Arguments[index]);

    /// <summary>The strings from an argument on.</summary>
    public string[] TextsFrom(int index) => [.. call.Arguments.Skip(index).Select(Parentheses.TextOf)];

    /// <summary>An argument's position in the query, for messages.</summary>
    public string PositionOf(int index) => Context.PositionOf(call.Arguments[index].Span);
}
