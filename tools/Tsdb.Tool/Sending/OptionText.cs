using System.Text.RegularExpressions;
using Tsdb.Import;

namespace Tsdb.Tool.Sending;

/// <summary>Names the parameters of an import as the options of <c>tsdb import</c> (docs/decisions/0153).</summary>
internal static partial class OptionText
{
    public static string OptionOf(string parameter) => parameter == ImportParameters.Columns ? "--columns" : $"--{parameter.Replace('_', '-')}";

    /// <summary>Rewrites each <c>parameter=value</c> of a message. What is quoted is the user's data, and stays.</summary>
    public static string Of(string message) => Parameter().Replace(message, found => found.Groups["name"] is { Success: true } name
        ? $"{OptionOf(name.Value)}{(found.Value.EndsWith('=') ? " " : "")}"
        : found.Value);

    [GeneratedRegex("""
        "[^"\n]*"|(?<!\S)(?:(?<name>replace|dry_run)=true
        |(?<name>columns|date_order|decimal|delimiter|duplicates|encoding|format|measurement|precision|repeated_hour|rows|sheet|time_format|timezone)=)
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Parameter();
}
