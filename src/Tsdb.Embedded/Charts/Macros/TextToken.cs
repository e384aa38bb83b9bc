using System.Text.RegularExpressions;

namespace Tsdb.Embedded.Charts.Macros;

/// <summary>The kinds of tokens, in the order of the groups that match them.</summary>
internal enum TextKind
{
    Comment,
    String,
    Name,
    Regex,
    Word,
    Space,
    Other,
}

/// <summary>A piece of a statement that still has macros and variables, which the parsers do not know.</summary>
/// <remarks>A closing quote is optional, so that no pattern backtracks. The parser reports a missing one.</remarks>
internal readonly partial record struct TextToken(TextKind Kind, string Text, int From)
{
    public bool IsSignificant => Kind is not (TextKind.Space or TextKind.Comment);

    /// <summary>Splits any text into tokens that add up to it.</summary>
    public static TextToken[] OfInfluxQL(string query) => Split(InfluxQLToken(), query);

    /// <inheritdoc cref="OfInfluxQL"/>
    public static TextToken[] OfSql(string query) => Split(SqlToken(), query);

    private static TextToken[] Split(Regex pattern, string query)
    {
        List<TextToken> tokens = [];
        for (Match match = pattern.Match(query); match.Success; match = match.NextMatch())
        {
            int group = 1;
            while (!match.Groups[group].Success)
            {
                group++;
            }

            tokens.Add(new TextToken((TextKind)(group - 1), match.Value, match.Index));
        }

        return [.. tokens];
    }

    // A slash starts a regular expression only where a division cannot be.
    [GeneratedRegex(
        @"(--.*|/\*[\s\S]*?(?:\*/|\z))|('(?:[^'\\]|\\.)*'?)|(""(?:[^""\\]|\\.)*""?)"
        + @"|(/(?<=(?:[~(,]|\D\.|\b(?:from|select|by))\s*/)(?:[^/\\\n]|\\.)*/?)"
        + @"|(\$\{[^{}]*\}|\[\[[\w:]+\]\]|\$?\w+)|(\s+)|([=!]~|[<>!]=|<>|::|[\s\S])",
        RegexOptions.ECMAScript | RegexOptions.IgnoreCase)]
    private static partial Regex InfluxQLToken();

    [GeneratedRegex(
        @"(--.*|/\*[\s\S]*?(?:\*/|\z))|('(?:[^']|'')*'?)|(""(?:[^""]|"""")*""?)|((?!))"
        + @"|(\$\{[^{}]*\}|\[\[[\w:]+\]\]|\$\w*|\w+)|(\s+)|(!?~\*?|[<>!]=|<>|::|[\s\S])",
        RegexOptions.ECMAScript)]
    private static partial Regex SqlToken();
}
