using System.Globalization;
using System.Text.RegularExpressions;
using Tsdb.Model.Labels;
using Tsdb.Model.Samples;

namespace Tsdb.Tool.SeriesNotation;

/// <summary>A series in the notation of Prometheus' test scripts and rule tests: <c>name{l="v"} 1 _x3 0+10x5 stale</c>.</summary>
internal sealed partial record SeriesLine(LabelSet Labels, IReadOnlyList<SeriesItem> Items)
{
    private const int MaxItems = 10_000_000; // 24 bytes each

    /// <exception cref="FormatException">The line is invalid.</exception>
    public static SeriesLine Parse(string line)
    {
        (LabelSet labels, string rest) = MetricText.Split(line);
        var items = new List<SeriesItem>();
        for (int at = rest.Length - rest.TrimStart().Length; at < rest.Length;)
        {
            Match match = Item().Match(rest, at);
            if (!match.Success)
            {
                throw new FormatException($"\"{rest[at..].Split(' ')[0]}\" is not a value such as 1, 0+10x5, _x3, stale or {{{{count:1}}}}");
            }

            Expand(match, items);
            at += match.Length;
        }

        return new SeriesLine(labels, items);
    }

    private static void Expand(Match match, List<SeriesItem> items)
    {
        int times = 0;
        if (match.Groups["times"] is { Success: true } count && (!int.TryParse(count.Value, out times) || times > MaxItems - items.Count))
        {
            throw new FormatException($"the series has more than {MaxItems} values");
        }

        if (match.Groups["gap"].Success)
        {
            items.AddRange(Enumerable.Repeat(default(SeriesItem), Math.Max(times, match.Groups["times"].Success ? 0 : 1)));
        }
        else if (match.Groups["histogram"].Success)
        {
            var histogram = HistogramLiteral.Parse(match.Groups["histogram"].Value);
            HistogramLiteral? added = match.Groups["added"].Success ? HistogramLiteral.Parse(match.Groups["added"].Value) : null;
            for (int i = 0; i <= times; i++)
            {
                items.Add(new SeriesItem(null, added is null ? histogram : histogram with { IsHintStated = added.IsHintStated }));
                histogram = added is null ? histogram : histogram.Plus(added, match.Groups["sign"].Value == "-" ? -1 : 1);
            }
        }
        else if (match.Groups["stale"].Success)
        {
            items.Add(new SeriesItem(StalenessMarker.Value));
        }
        else
        {
            double value = Number(match.Groups["value"].Value);
            double step = match.Groups["step"].Success ? Number(match.Groups["step"].Value) : 0;
            for (int i = 0; i <= times; i++)
            {
                items.Add(new SeriesItem(value));
                value += step;
            }
        }
    }

    /// <summary>Parses a number, including Inf and NaN.</summary>
    public static double Number(string text)
    {
        string magnitude = text.TrimStart('+', '-');
        double sign = text.StartsWith('-') ? -1 : 1;
        return magnitude.ToUpperInvariant() switch
        {
            "INF" => sign * double.PositiveInfinity,
            "NAN" => double.NaN,
            _ => sign * double.Parse(magnitude, NumberStyles.Float, CultureInfo.InvariantCulture),
        };
    }

    [GeneratedRegex("""
        \G(?:
          (?<gap>_)(?:x(?<times>[0-9]+))?
        | (?<histogram>\{\{[^{}]*\}\})(?:(?<sign>[+-])(?<added>\{\{[^{}]*\}\}))?(?:x(?<times>[0-9]+))?
        | (?<stale>stale)
        | (?<value>[+-]?(?:[0-9.]+(?:e[+-]?[0-9]+)?|inf|nan))(?<step>[+-](?:[0-9.]+(?:e[+-]?[0-9]+)?|inf|nan))(?:x(?<times>[0-9]+))
        | (?<value>[+-]?(?:[0-9.]+(?:e[+-]?[0-9]+)?|inf|nan))(?:x(?<times>[0-9]+))?
        )(?:\s+|$)
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.IgnoreCase)]
    private static partial Regex Item();
}
