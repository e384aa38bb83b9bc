using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Schema;

namespace Tsdb.InfluxQL.Values;

/// <summary>Computes an expression for one row of its inputs.</summary>
internal delegate FieldValue RowFunction(FieldValue[][] inputs, int row);

/// <summary>Compiles expressions.</summary>
internal static class Evaluator
{
    private static readonly FieldValue True = FieldValue.From(true);

    public static bool IsTrue(FieldValue value) => value == True;

    /// <param name="expression">A validated expression.</param>
    /// <param name="input">Compiles a variable, or a call of a function other than a mathematical one.</param>
    public static RowFunction Compile(Expression expression, Func<Expression, RowFunction> input)
    {
        switch (expression)
        {
            case Literal { Value: var value }:
                return (_, _) => value;
            case Binary { Operator: BinaryOperator.Matches or BinaryOperator.NotMatches } match:
                return Match(Compile(match.Left, input), (RegexLiteral)match.Right, match.Operator == BinaryOperator.Matches);
            case Binary binary:
                return Combine(binary.Operator, Compile(binary.Left, input), Compile(binary.Right, input));
            case FunctionCall call when MathFunction.Find(call.Name) is { } math:
                RowFunction first = Compile(call.Arguments[0], input);
                RowFunction? second = math.Arity == 2 ? Compile(call.Arguments[1], input) : null;
                return (inputs, row) => first(inputs, row) is var x && second is null ? math.Apply(x, x) : math.Apply(x, second!(inputs, row));
            case Variable or FunctionCall:
                return input(expression);
            default:
                return (_, _) => default;
        }
    }

    private static RowFunction Match(RowFunction operand, RegexLiteral pattern, bool expected) =>
        (inputs, row) => FieldValue.From(operand(inputs, row) is { Type: FieldType.Text } text && pattern.IsMatch(text.AsString()) == expected);

    private static RowFunction Combine(BinaryOperator op, RowFunction left, RowFunction right) => op switch
    {
        BinaryOperator.And => (inputs, row) => FieldValue.From(IsTrue(left(inputs, row)) && IsTrue(right(inputs, row))),
        BinaryOperator.Or => (inputs, row) => FieldValue.From(IsTrue(left(inputs, row)) || IsTrue(right(inputs, row))),
        { IsComparison: true } => (inputs, row) => FieldValue.From(Operators.Holds(op, left(inputs, row), right(inputs, row))),
        _ => (inputs, row) => Operators.Apply(op, left(inputs, row), right(inputs, row)),
    };
}
