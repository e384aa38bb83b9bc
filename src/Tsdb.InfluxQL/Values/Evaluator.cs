using System.Text;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Schema;
using Tsdb.Tables.Batches;

namespace Tsdb.InfluxQL.Values;

/// <summary>Computes an expression for a batch. An input or a result with one row is a constant.</summary>
internal delegate ColumnVector BatchFunction(ColumnVector[] inputs);

/// <summary>Compiles expressions. Columns of one type take vectorized kernels, and others are computed row by row. Not thread-safe.</summary>
/// <param name="inputOf">Returns the index of a variable, or of a call of a function other than a mathematical one.</param>
/// <param name="memory">Owns the buffers.</param>
internal sealed class Evaluator(Func<Expression, int> inputOf, BatchMemory memory)
{
    // All nodes of a depth share the buffers of their operands, so a long condition needs few.
    private readonly List<(ColumnBuffer Left, ColumnBuffer Right)> _operands = [];
    private readonly BatchOperators _operators = new(memory);

    /// <summary>Evaluates a condition whose variables all have the same values, and returns the outcome for each.</summary>
    public static bool[] Test(Expression condition, params FieldValue[] values)
    {
        ColumnVector outcomes = new Evaluator(_ => 0, BatchMemory.Uncharged()).Compile(condition)([ColumnBuffer.Of(values)]);
        return [.. outcomes.Bits.ToArray().Select(outcome => outcome != 0)];
    }

    /// <summary>Compiles a validated expression. The result of each function is valid until it is called again.</summary>
    public BatchFunction Compile(Expression expression) => Compile(expression, new ColumnBuffer(memory), depth: 0);

    private static (Expression Operand, Func<ReadOnlySpan<byte>, bool> Passes)? StringTestOf(Binary binary)
    {
        bool expected = binary.Operator is BinaryOperator.Matches or BinaryOperator.Equal;
        switch (binary)
        {
            case { Operator: BinaryOperator.Matches or BinaryOperator.NotMatches, Right: RegexLiteral regex }:
                return (binary.Left, text => regex.Pattern.IsMatch(text) == expected);
            case { Operator: BinaryOperator.Equal or BinaryOperator.NotEqual, Right: Literal { Value: { Type: FieldType.Text } value } }:
                byte[] constant = Encoding.UTF8.GetBytes(value.AsString());
                return (binary.Left, text => text.SequenceEqual(constant) == expected);
            default:
                return null;
        }
    }

    private BatchFunction Compile(Expression expression, ColumnBuffer result, int depth)
    {
        switch (expression)
        {
            case Binary binary when StringTestOf(binary) is (var operand, var passes):
                BatchFunction strings = Left(operand, depth);
                return inputs => BatchOperators.Test(strings(inputs), passes, result);
            case Binary binary:
                (BatchFunction left, BatchFunction right) = (Left(binary.Left, depth), Right(binary.Right, depth));
                return inputs => _operators.Apply(binary.Operator, left(inputs), right(inputs), result);
            case FunctionCall call when MathFunction.Find(call.Name) is { } math:
                BatchFunction first = Left(call.Arguments[0], depth);
                BatchFunction second = Right(math.Arity == 2 ? call.Arguments[1] : new Literal(FieldValue.From(0.0)), depth);
                return inputs => _operators.Apply(math, first(inputs), second(inputs), result);
            case Variable or FunctionCall:
                int index = inputOf(expression);
                return inputs => inputs[index];
            default:
                ColumnVector constant = ColumnBuffer.Of((expression as Literal)?.Value ?? default);
                return _ => constant;
        }
    }

    private BatchFunction Left(Expression operand, int depth) => Compile(operand, OperandsAt(depth).Left, depth + 1);

    private BatchFunction Right(Expression operand, int depth) => Compile(operand, OperandsAt(depth).Right, depth + 1);

    private (ColumnBuffer Left, ColumnBuffer Right) OperandsAt(int depth)
    {
        if (depth == _operands.Count)
        {
            _operands.Add((new ColumnBuffer(memory), new ColumnBuffer(memory)));
        }

        return _operands[depth];
    }
}
