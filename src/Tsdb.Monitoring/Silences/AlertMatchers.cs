using System.Text.RegularExpressions;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using MatchType = Tsdb.Model.Matching.MatchType;

namespace Tsdb.Monitoring.Silences;

/// <summary>Label matchers as Alertmanager writes them. Unlike in PromQL, the quotes of a value are optional.</summary>
internal static partial class AlertMatchers
{
    /// <summary>Returns true if the labels meet every matcher.</summary>
    public static bool AllMatch(LabelMatcher[] matchers, LabelSet labels)
    {
        foreach (LabelMatcher matcher in matchers)
        {
            if (!matcher.Matches(CanonicalLabels.ValueOf(labels.Canonical, matcher.NameUtf8.Span)))
            {
                return false;
            }
        }

        return true;
    }

    public static bool AreSame(LabelMatcher one, LabelMatcher other) => (one.Type, one.Name, one.Value) == (other.Type, other.Name, other.Value);

    /// <summary>Parses one matcher, such as <c>team=~a|b</c>, or a list in braces: <c>{severity="page", team!=shop}</c>.</summary>
    /// <exception cref="FormatException">The text is invalid.</exception>
    public static LabelMatcher[] Parse(string text)
    {
        if (text.Trim() is not ['{', .. string list, '}'])
        {
            return [ParseOne(text)];
        }

        List<LabelMatcher> matchers = [];
        for (int start = 0; start < list.Length && !list.AsSpan(start).IsWhiteSpace();)
        {
            int end = EndOf(list, start);
            matchers.Add(ParseOne(list[start..end]));
            start = end + 1;
        }

        return [.. matchers];
    }

    /// <summary>Returns the position of the next comma outside of quotes and braces, or else the length of the text.</summary>
    public static int EndOf(string text, int start)
    {
        (bool isQuoted, int depth) = (false, 0);
        for (int i = start; i < text.Length; i++)
        {
            switch (text[i])
            {
                case '\\':
                    i++;
                    break;
                case '"':
                    isQuoted = !isQuoted;
                    break;
                case '{' or '}' when !isQuoted:
                    depth += text[i] == '{' ? 1 : -1;
                    break;
                case ',' when !isQuoted && depth == 0:
                    return i;
            }
        }

        return text.Length;
    }

    /// <summary>Creates a matcher.</summary>
    /// <exception cref="FormatException">The name is empty, or the regular expression is invalid.</exception>
    public static LabelMatcher Create(string name, string value, bool isRegex, bool isEqual)
    {
        MatchType type = (isRegex, isEqual) switch
        {
            (false, true) => MatchType.Equal,
            (false, false) => MatchType.NotEqual,
            (true, true) => MatchType.Matches,
            (true, false) => MatchType.NotMatches,
        };
        try
        {
            return name is "" ? throw new FormatException("a matcher has no label name") : new LabelMatcher(type, name, value);
        }
        catch (ArgumentException error)
        {
            throw new FormatException($"the regular expression of {name} is invalid: {error.Message}", error);
        }
    }

    public static bool IsRegex(LabelMatcher matcher) => matcher.Type is MatchType.Matches or MatchType.NotMatches;

    public static bool IsEqual(LabelMatcher matcher) => matcher.Type is MatchType.Equal or MatchType.Matches;

    private static LabelMatcher ParseOne(string text)
    {
        // In severity==page, the value would be "=page", which no alert has.
        if (Matcher().Match(text.Trim()) is not { Success: true } match || match.Groups["value"].ValueSpan is ['=', ..])
        {
            throw new FormatException("a matcher is a label name, one of = != =~ !~, and a value");
        }

        string symbol = match.Groups["symbol"].Value;
        return Create(Unquote(match.Groups["name"].Value), Unquote(match.Groups["value"].Value), isRegex: symbol[^1] == '~', isEqual: symbol[0] == '=');
    }

    // Any other backslash stays, so that \d in a regular expression needs no second one.
    private static string Unquote(string text) => text is ['"', .. string inner, '"']
        ? Escape().Replace(inner, escape => escape.Value[1] switch { 'n' => "\n", 't' => "\t", _ => escape.Value[1..] })
        : text;

    [GeneratedRegex(
        """^(?<name>"(?:[^"\\]|\\.)*"|[^\s"=!~{},]+)\s*(?<symbol>(?>=~|!~|!=|=))(?>\s*)(?<value>"(?:[^"\\]|\\.)*"|[^"]*)\z""", RegexOptions.Singleline)]
    private static partial Regex Matcher();

    [GeneratedRegex("""\\[\\"nt]""")]
    private static partial Regex Escape();
}
