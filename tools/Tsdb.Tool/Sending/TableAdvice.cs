using System.Text.RegularExpressions;
using Tsdb.Import;
using Tsdb.Import.Tables;
using Tsdb.Import.Tables.Mapping;

namespace Tsdb.Tool.Sending;

/// <summary>Puts the questions about a table, and the commands that answer them, into words.</summary>
/// <param name="name">The file's path.</param>
/// <param name="target">The options that say where the rows go.</param>
/// <param name="stated">The parameters that the user has stated.</param>
/// <param name="measurement">The measurement.</param>
internal sealed partial class TableAdvice(string name, IEnumerable<string> target, IReadOnlyDictionary<string, string> stated, string measurement)
{
    /// <summary>Returns parameters as options for a shell.</summary>
    public static string Options(IEnumerable<KeyValuePair<string, string>> parameters) =>
        Join(parameters.SelectMany(parameter => (string[])[OptionText.OptionOf(parameter.Key), parameter.Value]));

    public string Describe(TablePlan plan, TableMode mode)
    {
        List<string> lines = [$"{name} is ambiguous, so none of it was imported."];
        foreach ((string parameter, string message, IReadOnlyList<string> known) in plan.Questions)
        {
            IEnumerable<string> choices = known.DefaultIfEmpty(PlaceholderOf(parameter));
            lines.Add($"  {OptionText.Of(message)} Use {string.Join(" or ", choices.Select(choice => Options([new(parameter, choice)])))}.");
        }

        if (plan.Suggestions is [var only])
        {
            lines.AddRange($"This command would store {only}. Check that and its choices, and run it:", $"  {CommandOf(only, mode)}");
        }
        else if (plan.Suggestions is [_, ..])
        {
            lines.Add("Nothing in the file shows which dates are meant. Choose a command:");
            lines.AddRange(plan.Suggestions.Select(one => $"  For {one}: {CommandOf(one, mode)}"));
        }

        return string.Join('\n', lines);
    }

    private static string PlaceholderOf(string parameter) =>
        parameter switch { TableRequest.ColumnsParameter => "COLUMN:time", ImportParameters.TimeZone => "ZONE", _ => "FORMAT" };

    private static string Join(IEnumerable<string> words) => string.Join(' ', words.Select(word => PlainWord().IsMatch(word) ? word : Quote(word)));

    private static string Quote(string word) =>
        OperatingSystem.IsWindows() ? $"\"{word}\"" : $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    private string CommandOf(TableSuggestion suggestion, TableMode mode)
    {
        var all = new Dictionary<string, string>(stated);
        foreach ((string asked, string value) in suggestion.Answers)
        {
            string parameter = asked == TableRequest.ColumnsParameter ? ImportParameters.Columns : asked;
            all[parameter] = TableRequest.IsList(asked) && all.TryGetValue(parameter, out string? before) ? $"{before},{value}" : value;
        }

        all.TryAdd(TableRequest.MeasurementParameter, measurement);
        string flags = (mode.Replaces ? " --replace" : "") + (mode.IsDryRun ? " --dry-run" : "");
        return $"tsdb import {Join([name == TableFile.StandardInput ? "-" : name, .. target])} {Options(all)}{flags}";
    }

    [GeneratedRegex(@"^[-\w+.,:/]+\z")]
    private static partial Regex PlainWord();
}
