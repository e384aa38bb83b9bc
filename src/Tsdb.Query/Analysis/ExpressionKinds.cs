using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Analysis;

/// <summary>Determines and names the value kinds of expressions.</summary>
internal static class ExpressionKinds
{
    /// <summary>The kind of an expression that the analysis accepted.</summary>
    /// <exception cref="ArgumentException">The expression calls an unknown function.</exception>
    public static ValueKind Of(Expression expression) => expression switch
    {
        NumberLiteral => ValueKind.Scalar,
        StringLiteral => ValueKind.String,
        VectorSelector or Aggregate => ValueKind.Vector,
        MatrixSelector or Subquery => ValueKind.Matrix,
        Paren paren => Of(paren.Inner),
        Unary unary => Of(unary.Operand),
        Binary binary => OfBinary(binary),
        Call call => FunctionTable.Find(call.Function)?.Returns
            ?? throw new ArgumentException($"Unknown function {call.Function}.", nameof(expression)),
        _ => throw new ArgumentException($"The node {expression.GetType().Name} is not a query expression.", nameof(expression)),
    };

    /// <summary>The kind's name in the PromQL documentation.</summary>
    internal static string Name(ValueKind kind) => kind switch
    {
        ValueKind.Scalar => "scalar",
        ValueKind.Vector => "instant vector",
        ValueKind.Matrix => "range vector",
        _ => "string",
    };

    // Operator chains are left-deep, so iterate to avoid deep recursion.
    private static ValueKind OfBinary(Binary binary)
    {
        while (Of(binary.Right) == ValueKind.Scalar)
        {
            if (binary.Left is not Binary left)
                return Of(binary.Left) == ValueKind.Scalar ? ValueKind.Scalar : ValueKind.Vector;
            binary = left;
        }

        return ValueKind.Vector;
    }
}
