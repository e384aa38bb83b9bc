using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Query.Syntax;
using Tsdb.Query.Syntax.Tree;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Tool.Exporting;

/// <summary>What is to be exported. Immutable.</summary>
/// <param name="Selectors">The series: those that any of them matches.</param>
/// <param name="Start">The start time, in the server's format; null for no bound.</param>
/// <param name="End">The end time.</param>
/// <param name="Format">The format.</param>
internal sealed record ExportRequest(IReadOnlyList<string> Selectors, string? Start, string? End, ExportFormat Format)
{
    /// <summary>The times as typed, so that a relative time such as <c>-1h</c> still identifies the same export later.</summary>
    public string TypedTimes { get; init; } = $"{Start} {End}";

    /// <summary>The only database to export; null for all.</summary>
    public string? Database { get; init; }

    /// <summary>Whether strings and wide integers are included.</summary>
    public bool HasTyped { get; init; }

    /// <summary>The parameters that name the series and the time.</summary>
    /// <param name="metrics">Of these metrics alone; empty for all.</param>
    /// <exception cref="FormatException">A selector is invalid.</exception>
    public IEnumerable<KeyValuePair<string, string>> Parameters(IReadOnlyList<string> metrics)
    {
        foreach (string selector in Selectors)
        {
            yield return new("match[]", metrics.Count == 0 ? selector : Narrow(selector, metrics));
        }

        if (Database is not null)
        {
            yield return new("db", Database);
        }

        if (Start is not null)
        {
            yield return new("start", Start);
        }

        if (End is not null)
        {
            yield return new("end", End);
        }
    }

    private static string Narrow(string selector, IReadOnlyList<string> metrics)
    {
        try
        {
            if (PromQlParser.Parse(selector) is VectorSelector vector)
            {
                LabelMatcher names = metrics.Count == 1
                    ? new LabelMatcher(MatchType.Equal, LabelNames.MetricName, metrics[0])
                    : new LabelMatcher(MatchType.Matches, LabelNames.MetricName, string.Join('|', metrics.Select(Escape)));
                return $"{{{string.Join(',', vector.Matchers.Append(names))}}}";
            }
        }
        catch (QuerySyntaxException error)
        {
            throw new FormatException($"{selector} is not a series selector: {error.Message}", error);
        }

        throw new FormatException($"{selector} is not a series selector; expected one such as up{{job=\"a\"}}.");
    }

    private static string Escape(string name) => string.Concat(name.Select(c => "\\.+*?()|[]{}^$".Contains(c, StringComparison.Ordinal) ? $"\\{c}" : $"{c}"));
}
