using System.Text.RegularExpressions;

namespace Tsdb.Embedded.Charts.Macros;

/// <summary>Expands Grafana's variables and macros in InfluxQL.</summary>
internal static partial class InfluxQLText
{
    /// <summary>Values are escaped for the string, name or regular expression that they are in.</summary>
    public static string WithVariables(string query, Substitution variables)
    {
        TextToken[] tokens = TextToken.OfInfluxQL(query);
        string[] texts = new string[tokens.Length];
        for ((int i, int before) = (0, -1); i < tokens.Length; before = tokens[i].IsSignificant ? i : before, i++)
        {
            (TextKind kind, string text, _) = tokens[i];

            // A tag cannot equal several values, so = '$name' becomes a match.
            if (kind == TextKind.String && before >= 0 && texts[before] is "=" or "!=" or "<>"
                && Substitution.Reference().Match(text) is { Success: true } match && match.Length == text.Length - 2 && !match.Groups["format"].Success
                && variables.Find(match) is { HasSeveral: true } several)
            {
                (texts[before], texts[i]) = (texts[before] == "=" ? "=~" : "!~", variables.Counted($" /^(?:{PatternOf(several, "")})$/"));
                continue;
            }

            texts[i] = kind switch
            {
                TextKind.Regex => variables.Replace(text, PatternOf),
                TextKind.String or TextKind.Name => variables.Replace(text, (variable, format) => Escape(ListOf(variable, format), text[0])),
                TextKind.Word => variables.Replace(text, ListOf),
                _ => text,
            };
        }

        return string.Concat(texts);
    }

    /// <summary>Replaces the macros, except in quotes, regular expressions and comments.</summary>
    /// <param name="query">A query without variables.</param>
    /// <param name="values">The range and the step.</param>
    /// <param name="bindsInterval">True to write the parameter <see cref="MacroValues.Interval"/> in <c>time($__interval)</c>.</param>
    public static (string Text, bool UsesRange) WithMacros(string query, MacroValues values, bool bindsInterval)
    {
        (bool usesRange, string call, string before) = (false, "", "");
        string text = string.Concat(Array.ConvertAll(TextToken.OfInfluxQL(query), token =>
        {
            string name = token.Kind == TextKind.Word ? Substitution.Reference().Match(token.Text).Groups["name"].Value : "";
            name = name == "interval" ? MacroValues.Interval : name;
            bool isBound = bindsInterval && name == MacroValues.Interval && before == "(" && call.Equals("time", StringComparison.OrdinalIgnoreCase);
            (call, before) = token.IsSignificant ? (before, token.Text) : (call, before);
            usesRange |= name == "timeFilter";
            return name == "timeFilter" ? $"time >= {values.TextOf("__from")}ms AND time < {values.TextOf("__to")}ms"
                : isBound ? $"${MacroValues.Interval}"
                : values.TextOf(name) ?? token.Text;
        }));
        return (text, usesRange);
    }

    // As in Grafana, the values of a variable that allows several are escaped even if they are free text.
    private static string PatternOf(ChartVariable variable, string format) =>
        variable.Pattern is not null || Substitution.IsVerbatim(format) || !(variable.IsLiteral || variable.IsMultiple)
            ? EscapeSlashes(Substitution.PatternOf(variable, format))
            : Substitution.AnyOf(
                Array.ConvertAll(variable.Values, value => EscapeSlashes(Substitution.EscapeRegex(value)).Replace("\n", @"\n", StringComparison.Ordinal)));

    private static string EscapeSlashes(string pattern) => EscapeOrSlash().Replace(pattern, match => match.Length == 1 ? @"\/" : match.Value);

    private static string ListOf(ChartVariable variable, string format) =>
        string.Join(format == "pipe" ? '|' : ',', variable.Values.Select(value => format switch
        {
            "doublequote" => $"\"{Escape(value, '"')}\"",
            "singlequote" or "sqlstring" => $"'{Escape(value, '\'')}'",
            _ => value,
        }));

    private static string Escape(string text, char quote) => text.Replace(@"\", @"\\", StringComparison.Ordinal)
        .Replace($"{quote}", $@"\{quote}", StringComparison.Ordinal).Replace("\n", @"\n", StringComparison.Ordinal);

    [GeneratedRegex(@"\\.|/")]
    private static partial Regex EscapeOrSlash();
}
