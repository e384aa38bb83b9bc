namespace Tsdb.Query.Syntax.Tree;

/// <summary>Unwraps parenthesized expressions.</summary>
internal static class Parentheses
{
    /// <summary>The expression without parentheses around it.</summary>
    public static Expression Unwrap(Expression expression)
    {
        while (expression is Paren paren)
        {
            expression = paren.Inner;
        }

        return expression;
    }

    /// <summary>The text of a string.</summary>
    public static string TextOf(Expression expression) => ((StringLiteral)Unwrap(expression)).Value;
}
