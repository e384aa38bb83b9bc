namespace Tsdb.Query.Syntax.Tree;

/// <summary>Arithmetic between two durations, evaluated in seconds.</summary>
/// <param name="Span">The source span, including both operands.</param>
/// <param name="Operator">One of <c>+ - * / % ^</c>.</param>
/// <param name="OperatorSpan">The source span of the operator.</param>
/// <param name="Left">The left operand.</param>
/// <param name="Right">The right operand.</param>
internal sealed record DurationBinary(TextSpan Span, BinaryOperator Operator, TextSpan OperatorSpan, Duration Left, Duration Right)
    : Duration(Span);
