using Tsdb.Query.Analysis;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Planning;

/// <summary>Finds step-invariant expressions, whose selectors are all pinned by <c>@</c>, so that they are evaluated only once.</summary>
internal static class StepInvariance
{
    /// <summary>Returns true if an expression has the same value at every step.</summary>
    public static bool Holds(Expression expression) => expression switch
    {
        NumberLiteral or StringLiteral => true,
        VectorSelector selector => selector.At is not null,
        MatrixSelector matrix => matrix.Selector.At is not null,
        Subquery subquery => subquery.At is not null,
        Paren paren => Holds(paren.Inner),
        Unary unary => Holds(unary.Operand),
        Aggregate aggregate => Holds(aggregate.Inner) && (aggregate.Parameter is null || Holds(aggregate.Parameter)),
        Binary binary => Holds(binary.Left) && Holds(binary.Right),
        Call call => !FunctionTable.Of(call).DependsOnTime && call.Arguments.All(Holds),
        _ => false,
    };
}
