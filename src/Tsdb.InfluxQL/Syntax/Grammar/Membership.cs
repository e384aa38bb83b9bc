using Sprache;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Matching;
using Tsdb.Model.Schema;

namespace Tsdb.InfluxQL.Syntax.Grammar;

/// <summary>Parses <c>name IN $list</c> into ordinary comparisons, so that no later stage knows of lists.</summary>
internal static class Membership
{
    /// <summary>Parses the rest of the condition, from the keyword on.</summary>
    public static IResult<Expression> After(Expression left, TokenInput at)
    {
        IReadOnlyList<FieldValue> items = at.Next.Token.Items ?? throw at.Next.Token.Unexpected("a parameter that is a list, as in IN $rooms");
        if (left is not Variable { IsTime: false })
        {
            throw at.Token.Error("IN must follow the name of a tag or field");
        }

        Expression? condition = null;
        foreach (FieldValue item in items.Where(item => item.Type != FieldType.Text))
        {
            Add(new Binary(BinaryOperator.Equal, left, new Literal(item)));
        }

        string[] texts = [.. items.Where(item => item.Type == FieldType.Text).Select(item => item.AsString())];
        if (texts.Length > 0)
        {
            Add(new Binary(BinaryOperator.Matches, left, SetOf(texts, at.Next)));
        }

        return Result.Success(condition ?? new Literal(FieldValue.From(false)), at.Next.Next);

        void Add(Binary comparison)
        {
            at.CountOperator();
            condition = condition is null ? comparison : new Binary(BinaryOperator.Or, condition, comparison);
        }
    }

    private static RegexLiteral SetOf(string[] texts, TokenInput at)
    {
        try
        {
            return new RegexLiteral(RegexPattern.OneOf(texts));
        }
        catch (ArgumentException)
        {
            throw at.Token.Error($"the list {at.Token.Spelling} is too long");
        }
    }
}
