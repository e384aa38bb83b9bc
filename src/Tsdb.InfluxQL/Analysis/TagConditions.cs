using System.Diagnostics.CodeAnalysis;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.InfluxQL.Values;
using Tsdb.Model.Matching;
using Tsdb.Model.Schema;
using Tsdb.Tables.Values;
using MatchType = Tsdb.Model.Matching.MatchType;

namespace Tsdb.InfluxQL.Analysis;

/// <summary>Translates conditions on tags to label matchers.</summary>
internal static class TagConditions
{
    private const int MaxAlternatives = 1000;

    /// <summary>The variable that stands for the measurement in a condition.</summary>
    public static Variable MeasurementName { get; } = new("_name");

    /// <summary>Returns a condition as it applies to one measurement.</summary>
    [return: NotNullIfNotNull(nameof(condition))]
    public static Expression? For(string measurement, Expression? condition) =>
        condition is Binary binary ? binary with { Left = For(measurement, binary.Left), Right = For(measurement, binary.Right) }
        : condition == MeasurementName ? new Literal(FieldValue.From(measurement))
        : condition;

    /// <summary>Splits a chain of some operators into its operands.</summary>
    public static List<Expression> Operands(Expression expression, params ReadOnlySpan<BinaryOperator> operators)
    {
        var operands = new List<Expression>();
        for (var pending = new Stack<Expression>([expression]); pending.TryPop(out Expression? next);)
        {
            if (next is Binary binary && operators.Contains(binary.Operator))
            {
                pending.Push(binary.Right);
                pending.Push(binary.Left);
            }
            else
            {
                operands.Add(next);
            }
        }

        return operands;
    }

    /// <summary>Joins conditions with <c>AND</c>, in a balanced tree; null if there are none.</summary>
    public static Expression? AllOf(ReadOnlySpan<Expression> parts) => parts switch
    {
        [] => null,
        [var only] => only,
        _ => new Binary(BinaryOperator.And, AllOf(parts[..(parts.Length / 2)])!, AllOf(parts[(parts.Length / 2)..])!),
    };

    /// <summary>Returns the one matcher that is equivalent to a condition, if there is one: a comparison, or alternative values of one tag.</summary>
    public static LabelMatcher? TryMatcher(Expression condition, Func<string, string> labelOf)
    {
        LabelMatcher?[] parts = [.. Operands(condition, BinaryOperator.Or).Select(part => TryComparison(part, labelOf))];
        return parts is [var only] ? only
            : parts.All(part => part is { Type: MatchType.Equal } && part.Name == parts[0]!.Name)
                ? LabelMatcher.OneOf(parts[0]!.Name, parts.Select(part => part!.Value))
            : null;
    }

    /// <summary>Returns selectors whose union is the condition, for statements that do not read samples.</summary>
    /// <exception cref="StatementException">The condition is not on tags alone.</exception>
    public static List<LabelMatcher[]> Alternatives(Expression? condition, Func<string, string> labelOf)
    {
        if (condition is null)
        {
            return [[]];
        }

        if (TryMatcher(condition, labelOf) is { } matcher)
        {
            return [[matcher]];
        }

        if (condition is Binary { Operator: BinaryOperator.And or BinaryOperator.Or } binary)
        {
            (List<LabelMatcher[]> left, List<LabelMatcher[]> right) = (Alternatives(binary.Left, labelOf), Alternatives(binary.Right, labelOf));
            return (binary.Operator == BinaryOperator.Or ? left.Count + right.Count : left.Count * right.Count) > MaxAlternatives
                ? throw new StatementException($"the condition has more than {MaxAlternatives} alternatives")
                : binary.Operator == BinaryOperator.Or ? [.. left, .. right] : [.. left.SelectMany(_ => right, LabelMatcher[] (a, b) => [.. a, .. b])];
        }

        return condition.Walk().Any(part => part is Variable)
            ? throw new StatementException("this statement takes only conditions that compare a tag with a string in single quotes or a regular expression")
            : Evaluator.Test(condition)[0] ? [[]] : [];
    }

    private static LabelMatcher? TryComparison(Expression condition, Func<string, string> labelOf) => condition switch
    {
        Binary { Operator: BinaryOperator.Equal or BinaryOperator.NotEqual, Left: Literal, Right: Variable } swapped =>
            TryComparison(swapped with { Left = swapped.Right, Right = swapped.Left }, labelOf),
        Binary { Left: Variable { Role: not VariableRole.Field } tag } comparison => (comparison.Operator, comparison.Right) switch
        {
            (BinaryOperator.Equal, Literal { Value: { Type: FieldType.Text } text }) => new LabelMatcher(MatchType.Equal, labelOf(tag.Name), text.AsString()),
            (BinaryOperator.NotEqual, Literal { Value: { Type: FieldType.Text } text }) =>
                new LabelMatcher(MatchType.NotEqual, labelOf(tag.Name), text.AsString()),
            (BinaryOperator.Matches, RegexLiteral regex) => new LabelMatcher(MatchType.Matches, labelOf(tag.Name), regex.Pattern),
            (BinaryOperator.NotMatches, RegexLiteral regex) => new LabelMatcher(MatchType.NotMatches, labelOf(tag.Name), regex.Pattern),
            _ => null,
        },
        _ => null,
    };
}
