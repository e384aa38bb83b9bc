using System.Text.RegularExpressions;
using Tsdb.Import.Exposition;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Query.Syntax.Printing;
using Tsdb.Query.Syntax.Tree;
using MatchType = Tsdb.Model.Matching.MatchType;

namespace Tsdb.Rules.Files;

/// <summary>A number in a matcher of <c>le</c> or <c>quantile</c>. Labels are compared as text, so <c>le="1"</c> does not find <c>le="1.0"</c>.</summary>
/// <param name="Selector">The selector.</param>
/// <param name="Matcher">Its matcher.</param>
/// <param name="Text">The number as the matcher spells it.</param>
/// <param name="Alternatives">The rule's matchers for this label and metric, one of which may name another spelling.</param>
internal sealed partial record NamedBound(VectorSelector Selector, LabelMatcher Matcher, string Text, IReadOnlyList<LabelMatcher> Alternatives)
{
    // Bounds the work for a generated expression.
    private const int MaxPerRule = 100;

    /// <summary>An expression for the values of the label among the series that the selector's other matchers find.</summary>
    public string Probe => $"group by ({Matcher.Name}) ({ExpressionPrinter.Print(
        new VectorSelector(Selector.Span, Selector.Name, Selector.Matchers.Replace(Matcher, new LabelMatcher(MatchType.NotEqual, Matcher.Name, ""))))})";

    /// <summary>The spelling of scraped series if the rule does not name it; otherwise null.</summary>
    public string? MissedScraped => ScrapedBounds.Spell(MetricOf(Selector), Matcher.Name, Text) is var scraped && !IsNamed(scraped) ? scraped : null;

    /// <summary>Finds the numbers that senders spell in several ways.</summary>
    public static NamedBound[] AllIn(VectorSelector[] selectors)
    {
        IEnumerable<NamedBound> bounds =
            from selector in selectors
            from matcher in selector.Matchers
            where matcher.Name is LabelNames.BucketUpperBound or ScrapedBounds.Quantile
            from text in NumbersIn(matcher).Distinct()
            where HasSeveralSpellings(text) && Names(matcher, text)
            let alike = selectors.Where(other => MetricOf(other) == MetricOf(selector)).SelectMany(other => other.Matchers)
            select new NamedBound(selector, matcher, text, [.. alike.Where(other => other.Name == matcher.Name)]);
        return [.. bounds.Take(MaxPerRule)];
    }

    /// <summary>Returns the spelling of the number among some values of the label if the rule names none of its spellings there; otherwise null.</summary>
    public string? MissedAmong(IEnumerable<string> values)
    {
        string[] equal = [.. values.Where(value => ScrapedBounds.NumberOf(value) == ScrapedBounds.NumberOf(Text))];
        return equal.Any(IsNamed) ? null : equal.FirstOrDefault();
    }

    private static string MetricOf(VectorSelector selector) =>
        selector.Matchers.FirstOrDefault(matcher => matcher is { Name: LabelNames.MetricName, Type: MatchType.Equal })?.Value ?? "";

    private static IEnumerable<string> NumbersIn(LabelMatcher matcher) => matcher.Pattern is null
        ? [matcher.Value]
        : Number().Matches(matcher.Value.Replace("\\", "", StringComparison.Ordinal)).Select(match => match.Value);

    // Every sender writes 0.25 like that, but 1 is also 1.0, and 1e+06 is also 1000000.
    private static bool HasSeveralSpellings(string text) => ScrapedBounds.NumberOf(text) is { } number
        && (double.IsInteger(number) || text.Contains('e', StringComparison.Ordinal) || ScrapedBounds.Normalize(text) != text);

    // A negative matcher names the values that it excludes.
    private static bool Names(LabelMatcher matcher, string value) =>
        matcher.Matches(System.Text.Encoding.UTF8.GetBytes(value)) == (matcher.Type is MatchType.Equal or MatchType.Matches);

    [GeneratedRegex(@"[0-9]+(\.[0-9]+)?(e[+-]?[0-9]+)?")]
    private static partial Regex Number();

    private bool IsNamed(string value) => Alternatives.Any(matcher => Names(matcher, value));
}
