using System.Text.RegularExpressions;
using Tsdb.Query.Errors;

namespace Tsdb.Embedded.Charts.Macros;

/// <summary>Replaces the references to variables in the texts of one query, within a limit on what they grow to. Not thread-safe.</summary>
internal sealed partial class Substitution(IEnumerable<ChartVariable> variables)
{
    private const int MaxAddedChars = 16 << 20;

    private readonly Dictionary<string, ChartVariable> _variables = variables.DistinctBy(one => one.Name).ToDictionary(one => one.Name);
    private long _addedChars;

    public static string EscapeRegex(string text) => Special().Replace(text, @"\$&");

    /// <summary>Returns the regular expression that matches the values. Grafana's formats <c>raw</c> and <c>pipe</c> leave them unescaped.</summary>
    public static string PatternOf(ChartVariable variable, string format)
    {
        bool escapes = format == "regex" || (variable.IsLiteral && !IsVerbatim(format));
        return variable.Pattern ?? AnyOf(escapes ? Array.ConvertAll(variable.Values, EscapeRegex) : variable.Values);
    }

    public static bool IsVerbatim(string format) => format is "raw" or "pipe";

    public static string AnyOf(string[] patterns) => patterns.Length > 1 ? $"({string.Join('|', patterns)})" : string.Concat(patterns);

    /// <summary>Matches <c>$name</c>, <c>${name:format}</c> and <c>[[name]]</c>.</summary>
    [GeneratedRegex(@"\$(?<name>\w+)|\$\{(?<name>\w+)(?::(?<format>[^{}]*))?\}|\[\[(?<name>\w+)(?::\w+)?\]\]", RegexOptions.ECMAScript)]
    public static partial Regex Reference();

    /// <summary>Returns null for an unknown name.</summary>
    public ChartVariable? Find(Match reference) => _variables.GetValueOrDefault(reference.Groups["name"].Value);

    /// <summary>Replaces each reference with what a function makes of its variable and its format.</summary>
    public string Replace(string text, Func<ChartVariable, string, string> write) =>
        Reference().Replace(text, match => Find(match) is { } variable ? Counted(write(variable, match.Groups["format"].Value)) : match.Value);

    /// <summary>Counts a text that is added to the query, and returns it.</summary>
    public string Counted(string text) => (_addedChars += text.Length) <= MaxAddedChars
        ? text
        : throw new QueryExecutionException($"the macros and variables of the query have more than {MaxAddedChars} characters");

    [GeneratedRegex(@"[\\^$.*+?()[\]{}|]")]
    private static partial Regex Special();
}
