namespace Tsdb.Query.Syntax.Tree;

/// <summary>An operator between two expressions, <c>a / on (job) b</c>.</summary>
/// <param name="Span">The source span, including both operands.</param>
/// <param name="Operator">The operator.</param>
/// <param name="OperatorSpan">The source span of the operator and its modifiers.</param>
/// <param name="Left">The left operand.</param>
/// <param name="Right">The right operand.</param>
/// <param name="ReturnBool">True with <c>bool</c>: a comparison gives 0 or 1 instead of filtering.</param>
/// <param name="Matching">The vector matching modifiers; <see cref="VectorMatching.Default"/> if there are none.</param>
internal sealed record Binary(
    TextSpan Span,
    BinaryOperator Operator,
    TextSpan OperatorSpan,
    Expression Left,
    Expression Right,
    bool ReturnBool,
    VectorMatching Matching) : Expression(Span);
