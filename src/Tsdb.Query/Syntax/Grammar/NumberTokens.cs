using Tsdb.Query.Syntax.Lexing;
using Tsdb.Query.Syntax.Text;

namespace Tsdb.Query.Syntax.Grammar;

/// <summary>The values of numbers and durations.</summary>
internal static class NumberTokens
{
    /// <summary>The value of a number or of a duration, in seconds.</summary>
    /// <exception cref="QuerySyntaxException">The token looks like a number but cannot be parsed as one.</exception>
    public static double Value(Token token)
    {
        if (token.Kind == TokenKind.Duration)
            return DurationText.Parse(token.Text, out double seconds) is { } wrong ? throw token.Error(wrong) : seconds;
        if (NumberText.Parse(token.Text, out bool outOfRange) is { } value)
            return value;
        string reason = outOfRange ? "value out of range" : "invalid syntax";
        throw token.Error($"error parsing number: strconv.ParseFloat: parsing {QuotedText.Quote(token.Text)}: {reason}"); // Go's error text
    }
}
