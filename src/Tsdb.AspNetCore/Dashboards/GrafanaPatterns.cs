using System.Text.RegularExpressions;

namespace Tsdb.AspNetCore.Dashboards;

/// <summary>Builds the patterns of overrides.</summary>
internal static partial class GrafanaPatterns
{
    private const string IgnoreCase = "(?i)";

    /// <summary>Converts <c>/expression/flags</c>. Any other text must match a whole name.</summary>
    public static string Of(string text) => Delimited().Match(text) is { Success: true } match
        ? (match.Groups[2].ValueSpan.Contains('i') ? IgnoreCase : "") + match.Groups[1].Value
        : $"^{text}$";

    public static bool IsDelimited(string text) => Delimited().IsMatch(text);

    public static string AnyOf(IEnumerable<string> names) => $"^(?:{string.Join('|', names.Select(name => Special().Replace(name, @"\$&")))})$";

    /// <summary>Matches the whole of each name in which a pattern occurs.</summary>
    public static string Whole(string pattern) => Wrap([pattern], either => $"^.*?(?:{either}).*$");

    public static string NoneOf(params string[] patterns) => Wrap(patterns, either => $"^(?!.*?(?:{either}))");

    private static string Wrap(string[] patterns, Func<string, string> wrap)
    {
        string either = string.Join('|', patterns);
        return (either.Contains(IgnoreCase, StringComparison.Ordinal) ? IgnoreCase : "") + wrap(either.Replace(IgnoreCase, "", StringComparison.Ordinal));
    }

    [GeneratedRegex("^/(.+)/([gimsy]*)$")]
    private static partial Regex Delimited();

    [GeneratedRegex(@"[\\^$.*+?()[\]{}|]")]
    private static partial Regex Special();
}
