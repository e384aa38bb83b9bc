using System.Text.RegularExpressions;
using Tsdb.AspNetCore.Transport.Requests;

namespace Tsdb.AspNetCore.Endpoints.Influx;

/// <summary>One condition of a deletion's predicate: <c>host="a"</c>. Immutable.</summary>
/// <param name="Key">A tag's key, <c>_measurement</c> or <c>_field</c>.</param>
/// <param name="IsEqual">False for <c>!=</c>.</param>
/// <param name="Value">The value.</param>
internal sealed partial record InfluxPredicate(string Key, bool IsEqual, string Value)
{
    /// <summary>Parses conditions joined by AND, in InfluxDB 2 syntax.</summary>
    /// <exception cref="RequestException">The text has other syntax. Ignoring any of it could widen the deletion.</exception>
    public static IReadOnlyList<InfluxPredicate> Parse(string text)
    {
        var conditions = new List<InfluxPredicate>();
        string rest = text.Trim();
        while (rest.Length > 0)
        {
            Match match = (conditions.Count == 0 ? First() : Next()).Match(rest);
            if (!match.Success)
            {
                throw new RequestException(
                    StatusCodes.Status400BadRequest,
                    $"Cannot parse the predicate at \"{rest}\": expected conditions such as host=\"a\" or host!=\"a\", joined by AND. " +
                    "Nothing was deleted.");
            }

            bool isEqual = match.Groups["operator"].Value == "=";
            conditions.Add(new InfluxPredicate(Unquote(match.Groups["key"].Value), isEqual, Unquote(match.Groups["value"].Value)));
            rest = rest[match.Length..].TrimStart();
        }

        return conditions;
    }

    private static string Unquote(string text) =>
        text.Length > 1 && text[0] is '"' or '\'' ? EscapedCharacter().Replace(text[1..^1], "$1") : text;

    [GeneratedRegex("""^(?<key>"(?:[^"\\]|\\.)*"|[\w.\-]+)\s*(?<operator>!?=)\s*(?<value>"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*')(?=\s|$)""")]
    private static partial Regex First();

    [GeneratedRegex("""^(?i:AND)\s+(?<key>"(?:[^"\\]|\\.)*"|[\w.\-]+)\s*(?<operator>!?=)\s*(?<value>"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*')(?=\s|$)""")]
    private static partial Regex Next();

    [GeneratedRegex("""\\(.)""", RegexOptions.Singleline)]
    private static partial Regex EscapedCharacter();
}
