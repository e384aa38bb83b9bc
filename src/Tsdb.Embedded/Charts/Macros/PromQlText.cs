using System.Text;
using System.Text.RegularExpressions;
using Tsdb.Model.Time;
using Tsdb.Query.Syntax.Text;

namespace Tsdb.Embedded.Charts.Macros;

/// <summary>Expands Grafana's variables and macros in PromQL.</summary>
internal static partial class PromQlText
{
    private const string Quoted = @"""(?:[^""\\]|\\.)*""?|'(?:[^'\\]|\\.)*'?|`[^`]*`?";
    private const string MacroNames = "(?<of>rate_interval|interval|range)(?:_(?<in>ms|s))?";

    /// <summary>Within a string, values are escaped so that they cannot end it. In a matcher, several form a regular expression.</summary>
    public static string WithVariables(string query, Substitution variables) => Part().Replace(query, part =>
    {
        (string comparison, string quoted) = (part.Groups["operator"].Value, part.Groups["string"].Value);
        if (quoted is "")
        {
            return variables.Replace(part.Value, (variable, _) => string.Join(',', variable.Values));
        }

        if (comparison is "=" or "!=" && Substitution.Reference().Matches(quoted).Any(match => variables.Find(match) is { HasSeveral: true }))
        {
            return $"{comparison[0]}~{QuotedText.Quote(PatternOfText(Unquote(quoted), variables))}";
        }

        return variables.Replace(part.Value, (variable, format) => Escape(
            comparison.EndsWith('~') ? Substitution.PatternOf(variable, format) : variable.Pattern ?? string.Join('|', variable.Values), quoted[0]));
    });

    public static bool UsesRateInterval(string query) => Macro().Matches(query).Any(match => match.Groups["of"].Value == "rate_interval");

    /// <summary>Values are padded to the length of their macro, so that the position in a parse error applies to the original text.</summary>
    /// <param name="query">A query without variables.</param>
    /// <param name="values">The range and the step.</param>
    /// <param name="sampleIntervalMs">The time between samples. As in Grafana, the window of a rate has 4 of them, and overlaps the one before.</param>
    public static string WithMacros(string query, MacroValues values, long sampleIntervalMs) => Macro().Replace(query, match =>
    {
        long? durationMs = match.Groups["of"].Value switch
        {
            "rate_interval" => Math.Max(values.StepMs + sampleIntervalMs, 4 * sampleIntervalMs),
            "interval" => values.StepMs,
            "range" => values.RangeMs,
            _ => null,
        };
        return durationMs is not { } ms ? match.Value : (match.Groups["in"].Value switch
        {
            "ms" => MacroValues.Count(ms),
            "s" => MacroValues.Count((ms + 500) / 1000),
            _ => PrometheusDuration.Format(TimeSpan.FromMilliseconds(ms)),
        } + match.Groups["unit"].Value).PadLeft(match.Length);
    });

    private static string Escape(string text, char quote) => quote switch
    {
        '`' => text,
        '\'' => QuotedText.Quote(text)[1..^1].Replace("\\\"", "\"", StringComparison.Ordinal).Replace("'", @"\'", StringComparison.Ordinal),
        _ => QuotedText.Quote(text)[1..^1],
    };

    private static string Unquote(string quoted) => quoted[0] == '`'
        ? quoted.Trim('`')
        : EscapeSequence().Replace(quoted[1..Math.Max(1, quoted.Length - 1)], match => match.Value[1] switch { 'n' => "\n", 't' => "\t", var own => $"{own}" });

    // Returns the pattern that matches a text with any of the values of its variables.
    private static string PatternOfText(string text, Substitution variables)
    {
        (var pattern, int done) = (new StringBuilder(), 0);
        foreach (Match match in Substitution.Reference().Matches(text))
        {
            if (variables.Find(match) is { } variable)
            {
                pattern.Append(Substitution.EscapeRegex(text[done..match.Index])).Append(variables.Counted($"(?:{Substitution.PatternOf(variable, "regex")})"));
                done = match.Index + match.Length;
            }
        }

        return pattern.Append(Substitution.EscapeRegex(text[done..])).ToString();
    }

    [GeneratedRegex($@"(?:(?<operator>[=!]~|!?=)\s*)?(?<string>{Quoted})|#.*|[^""'`=!#]+")]
    private static partial Regex Part();

    // The unit is the s of ${__range_s}s.
    [GeneratedRegex($@"{Quoted}|#.*|\$(?:__{MacroNames}\b|\{{__{MacroNames}\}}(?<unit>ms|s)?)", RegexOptions.ECMAScript)]
    private static partial Regex Macro();

    [GeneratedRegex(@"\\.")]
    private static partial Regex EscapeSequence();
}
