using Tsdb.Query.Operators;
using Tsdb.Query.Syntax.Tree;

namespace Tsdb.Query.Functions;

/// <summary>A function whose result is a scalar.</summary>
internal sealed class ScalarFunction : Function
{
    /// <summary>Creates the operator that evaluates a call.</summary>
    public required Func<PlannedCall, ScalarOperator> Plan { get; init; }

    /// <inheritdoc/>
    public override ValueKind Returns => ValueKind.Scalar;
}
