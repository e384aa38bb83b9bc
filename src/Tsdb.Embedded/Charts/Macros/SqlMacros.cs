using NodaTime;
using Tsdb.Model.Schema;

namespace Tsdb.Embedded.Charts.Macros;

/// <summary>Expands the macros of Grafana's InfluxDB data source in one query.</summary>
/// <param name="text">The query.</param>
/// <param name="values">The range and the step.</param>
/// <param name="zone">The zone whose midnights start the bins of <c>$__dateBin</c>; null for UTC.</param>
internal sealed class SqlMacros(SqlText text, MacroValues values, DateTimeZone? zone)
{
    private static readonly string[] DateParts = ["minute", "hour", "day", "month", "year"];

    private static readonly Dictionary<string, string> Examples = ((string[])
    [
        "$__timeFilter(time)", "$__timeRange(time)", "$__timeRangeFrom(time)", "$__timeRangeTo(time)", "$__timeFrom", "$__timeTo", "$__interval",
        "$__dateBin(time)", "$__dateBinAlias(time)", "$__timeGroup(time, hour)", "$__timeGroupAlias(time, hour)",
    ]).ToDictionary(example => example.Split('(')[0]);

    public static string IntervalText(long durationMs) => $"{MacroValues.Count(durationMs)} milliseconds";

    public static string TimeText(long timeMs) =>
        NodaTime.Text.InstantPattern.ExtendedIso.Format(Instant.FromUnixTimeMilliseconds(timeMs));

    /// <summary>Returns false if the token is no macro. Macros in its operands must be expanded already.</summary>
    public bool TryExpand(int index)
    {
        string name = text[index].Text.Replace("{", "", StringComparison.Ordinal).Replace("}", "", StringComparison.Ordinal);
        if (!Examples.TryGetValue(name, out string? example))
        {
            return false;
        }

        (string[] operands, int last) = CallAt(index);
        string? expanded = (name, operands) switch
        {
            ("$__timeFilter" or "$__timeRange", [var column]) => $"({column} >= {Time(values.StartMs)} AND {column} < {Time(values.EndMs)})",
            ("$__timeRangeFrom", [var column]) => $"({column} >= {Time(values.StartMs)})",
            ("$__timeRangeTo", [var column]) => $"({column} < {Time(values.EndMs)})",
            ("$__timeFrom", []) => Time(values.StartMs),
            ("$__timeTo", []) => Time(values.EndMs),
            ("$__interval", []) => Step(),
            ("$__dateBin", [var column]) => Bin(column),
            ("$__dateBinAlias", [var column]) => $"{Bin(column)} AS {Suffixed(column, "binned")}",
            ("$__timeGroup" or "$__timeGroupAlias", [var column, var unit]) when Array.IndexOf(DateParts, unit.Trim('\'')) is >= 0 and var first => string.Join(
                ", ", DateParts[first..].Select(part => $"date_part('{part}', {column}){(name == "$__timeGroup" ? "" : $" AS {Suffixed(column, part)}")}")),
            _ => null,
        };
        text.Replace(index, last, expanded ?? throw text.ErrorAt(index, $"write this macro like {example}"));
        return true;
    }

    private static string Suffixed(string column, string suffix) => $"\"{column.Replace("\"", "", StringComparison.Ordinal)}_{suffix}\"";

    private string Time(long timeMs)
    {
        text.UsesRange = true;
        return $"CAST({text.Bind(TimeText(timeMs))} AS timestamp)";
    }

    private string Step() => $"CAST({text.Bind(FieldValue.From(IntervalText(values.StepMs)), MacroValues.Interval)} AS interval)";

    private string Bin(string column) => zone is null ? $"date_bin({Step()}, {column})" : $"date_bin_wallclock({Step()}, tz({column}, {text.Bind(zone.Id)}))";

    private (string[] Operands, int Last) CallAt(int index)
    {
        if (text.WordAt(index + 1) != "(")
        {
            return ([], index);
        }

        List<string> operands = [];
        for ((int i, int first, int depth) = (index + 2, index + 2, 0); i < text.Count; i++)
        {
            string word = text.WordAt(i);
            if (depth > 0 || word is not ("," or ")"))
            {
                depth += word switch { "(" => 1, ")" => -1, _ => 0 };
                continue;
            }

            if (i > first)
            {
                operands.Add(text.TextOf(first, i - 1));
            }

            if (word == ")")
            {
                return ([.. operands], i);
            }

            first = i + 1;
        }

        throw text.ErrorAt(index + 1, "this parenthesis is not closed");
    }
}
