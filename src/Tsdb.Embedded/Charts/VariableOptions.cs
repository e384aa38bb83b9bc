using System.Text.RegularExpressions;
using Tsdb.Embedded.Charts.Macros;
using Tsdb.Embedded.Charts.PromQl;
using Tsdb.Embedded.Charts.Requests;
using Tsdb.Embedded.Charts.Statements;
using Tsdb.Model.Reading;
using Tsdb.Query.Errors;

namespace Tsdb.Embedded.Charts;

/// <summary>Lists the values that a variable offers.</summary>
internal static partial class VariableOptions
{
    public const int MaxOptions = 1000;

    private static readonly TimeSpan MatchTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Returns the options in the range and the database of a request, whose variables the source may refer to.</summary>
    public static (string[] Options, bool IsTruncated) List(ChartContext context, ChartRequest request, OptionSource source)
    {
        var variables = new Substitution(request.Variables);
        IReadOnlyList<string>? ofLabel = source.Label is { } label ? ValuesOf(context, request, label, source.Match, variables) : null;
        IEnumerable<string> found = ofLabel ?? ValuesOf(context, request, source);
        found = source.Regex is { Length: > 0 } regex ? Filtered(found, variables.Replace(regex, Substitution.PatternOf)) : found;
        try
        {
            string[] options = [.. found.Distinct().Take(MaxOptions + 1)];
            return ([.. options.Take(MaxOptions)], (ofLabel?.Count ?? options.Length) > MaxOptions);
        }
        catch (Exception error) when (error is RegexParseException or RegexMatchTimeoutException)
        {
            throw new QueryExecutionException($"the regular expression of the variable has failed: {error.Message}");
        }
    }

    /// <summary>Gives the variables that stand for all their options the present ones. If there are too many, they match any value.</summary>
    public static ChartRequest Resolve(ChartContext context, ChartRequest request)
    {
        List<ChartVariable> resolved = [];
        foreach (ChartVariable variable in request.Variables)
        {
            resolved.Add(variable is { Options: { } source, Pattern: null } && List(context, request with { Variables = resolved }, source) is var (all, isCut)
                ? variable with { Values = all, Pattern = PatternOf(all, isCut) }
                : variable);
        }

        return request with { Variables = resolved };
    }

    // An empty list is no valid condition in any language, so a pattern that nothing matches stands for it.
    private static string? PatternOf(string[] options, bool isCut) => (options, isCut) switch
    {
        (_, true) => ".*",
        ([], _) => @"[^\s\S]",
        _ => null,
    };

    private static IReadOnlyList<string> ValuesOf(ChartContext context, ChartRequest request, string label, string? match, Substitution variables)
    {
        var matchers = match is { Length: > 0 } ? SelectorText.Parse(PromQlText.WithVariables(match, variables), mayMatchAll: true) : [];
        SeriesSelection selection = SelectorScan.SelectionOf(context, matchers, request.Range with { MaxTimeNs = ChartRequest.ToNs(request.Period.EndMs) }) with
        {
            LabelsOnly = true,
            Limit = MaxOptions + 1,
            Notes = ReadingNotes.OfQuery(context.Parameters.AllowsPartial ?? context.Options.AllowPartialResults),
        };
        return context.Database.SeriesSource.LabelValues(label, selection, context.Stop);
    }

    // The second column follows a time or a tag's key. Other results of SHOW start with the name. In SQL, Grafana's __value or the first column counts.
    private static IEnumerable<string> ValuesOf(ChartContext context, ChartRequest request, OptionSource source)
    {
        request = request with { Query = source.Query ?? "", Form = ChartForm.Table, Period = request.Period with { StepMs = TimeSpan.MillisecondsPerMinute } };
        foreach (ResultPiece piece in source.Language == "sql" ? new SqlChart(context, request).Read() : new InfluxQLChart(context, request).Read())
        {
            context.GiveWay();
            ResultColumn[] columns = piece.Shape.Columns;
            ResultColumn column = piece.Shape.IsSql ? Array.Find(columns, one => one.Name == "__value") ?? columns[0]
                : columns is [{ Name: "time" or "key" }, var second, ..] ? second : columns[0];
            foreach (int row in Enumerable.Range(0, piece.Count).Where(row => !piece.Cells[column.Index].IsNull(row)))
            {
                yield return column.TextAt(piece.Cells, row);
            }
        }
    }

    // As in Grafana, a pattern without slashes must match the whole value, and a group extracts a part.
    private static IEnumerable<string> Filtered(IEnumerable<string> values, string regex)
    {
        Match parts = InSlashes().Match(regex);
        string flags = parts.Groups[2].Value;
        RegexOptions options = RegexOptions.CultureInvariant | Flag('i', RegexOptions.IgnoreCase) | Flag('s', RegexOptions.Singleline);
        var pattern = new Regex(parts.Success ? parts.Groups[1].Value : $"^{regex}$", options | Flag('m', RegexOptions.Multiline), MatchTimeout);
        foreach (string value in values)
        {
            foreach (Match match in pattern.Matches(value).Take(flags.Contains('g', StringComparison.Ordinal) ? int.MaxValue : 1))
            {
                yield return ((Group[])[match.Groups["value"], match.Groups["text"], match.Groups[1]]).FirstOrDefault(group => group.Success)?.Value ?? value;
            }
        }

        RegexOptions Flag(char letter, RegexOptions option) => flags.Contains(letter, StringComparison.Ordinal) ? option : RegexOptions.None;
    }

    [GeneratedRegex(@"^/(.*)/([a-z]*)\z", RegexOptions.Singleline)]
    private static partial Regex InSlashes();
}
