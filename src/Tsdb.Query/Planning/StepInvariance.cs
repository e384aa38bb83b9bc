using Tsdb.Query.Analysis;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Planning;

/// <summary>Finds step-invariant expressions, whose selectors are all pinned by <c>@</c>, so that they are evaluated only once.</summary>
internal static class StepInvariance
{
    /// <summary>Returns true if an expression has the same value at every step.</summary>
    public static bool IsInvariant(Expression expression) => expression switch
    {
        NumberLiteral or StringLiteral => true,
        VectorSelector selector => selector.At is not null,
        MatrixSelector matrix => matrix.Selector.At is not null,
        Subquery subquery => subquery.At is not null,
        Paren paren => IsInvariant(paren.Inner),
        Unary unary => IsInvariant(unary.Operand),
        Aggregate aggregate => IsInvariant(aggregate.Inner) && (aggregate.Parameter is null || IsInvariant(aggregate.Parameter)),
        Binary binary => IsInvariant(binary.Left) && IsInvariant(binary.Right),
        Call call => !FunctionTable.Of(call).DependsOnTime && call.Arguments.All(IsInvariant),
        _ => false,
    };
}
