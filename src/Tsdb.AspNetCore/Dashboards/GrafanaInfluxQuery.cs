using System.Globalization;
using System.Text.Json;

namespace Tsdb.AspNetCore.Dashboards;

/// <summary>Reads the InfluxQL of a Grafana target: its text, or the statement that Grafana's query builder makes of its parts.</summary>
internal static class GrafanaInfluxQuery
{
    private static readonly string[] StepMacros = ["$__interval", "${__interval}", "$interval", "$__dateBin"];

    /// <summary>Returns the name of a target's language, if it is another one that Grafana offers for InfluxDB.</summary>
    public static string? OtherLanguageOf(JsonElement target) =>
        target.Member("rawSql").Text() is not null ? "SQL"
        : target.Member("query").Text() is { } text && text.Contains("|>", StringComparison.Ordinal) && !IsStatement(text) ? "Flux"
        : null;

    /// <summary>Returns true if a text starts like an InfluxQL statement that reads.</summary>
    public static bool IsStatement(string text) =>
        text.Split('\n').Select(line => line.Trim()).FirstOrDefault(line => line != "" && !line.StartsWith("--", StringComparison.Ordinal)) is { } first
        && (first.StartsWith("select", StringComparison.OrdinalIgnoreCase) || first.StartsWith("show", StringComparison.OrdinalIgnoreCase));

    /// <summary>Returns null if the target has no InfluxQL. A target keeps both its text and its parts; <c>rawQuery</c> tells which is current.</summary>
    public static string? Of(JsonElement target)
    {
        if (OtherLanguageOf(target) is not null)
        {
            return null;
        }

        if (target.Member("rawQuery").IsTrue() && target.Member("query").Text() is { } text)
        {
            return IsStatement(text) ? text.Trim() : null;
        }

        return target.Member("measurement").Text() is { } measurement ? Build(target, measurement) : null;
    }

    /// <summary>
    /// Returns Telegraf's default interval for statements that group by the step. Grafana takes the minimum from the data source, which is not exported,
    /// and with a shorter one <c>fill(0)</c> or <c>count</c> would drop to 0 between samples.
    /// </summary>
    public static string? DefaultInterval(Panel panel) =>
        panel.Queries!.Any(entry => (panel.Language is not null || IsStatement(entry.Query)) && UsesStep(entry.Query)) ? "10s" : null;

    /// <summary>Returns true if a query has a macro for the step. In PromQL, <c>$interval</c> is an ordinary variable.</summary>
    public static bool UsesStep(string query) =>
        StepMacros.Any(macro => query.Contains(macro, StringComparison.Ordinal) && (macro != "$interval" || IsStatement(query)));

    private static string Build(JsonElement target, string measurement)
    {
        string[] fields = [.. target.Member("select").Items().Select(parts => parts.Items().Aggregate("", Apply))];
        string policy = target.Member("policy").Text() is { } name and not "default" ? $"{Identifier(name)}." : "";
        string conditions = string.Join(' ', target.Member("tags").Items().Select(Condition));
        string grouping = target.Member("groupBy").ValueKind != JsonValueKind.Array ? "time($__interval) fill(null)" : string.Concat(
            target.Member("groupBy").Items().Select((part, i) => (i == 0 ? "" : part.Member("type").Text() == "fill" ? " " : ", ") + Apply("", part)));
        string?[] clauses =
        [
            $"SELECT {(fields.Length > 0 ? string.Join(", ", fields) : "mean(\"value\")")}",
            $"FROM {policy}{(IsRegex(measurement) ? measurement : Identifier(measurement))}",
            conditions == "" ? "WHERE $timeFilter" : $"WHERE ({conditions}) AND $timeFilter",
            grouping == "" ? null : grouping.StartsWith("fill(", StringComparison.Ordinal) ? grouping : $"GROUP BY {grouping}",
            Scalar(target.Member("fill")) is { } fill && !grouping.Contains("fill(", StringComparison.Ordinal) ? $"fill({fill})" : null,
            target.Member("orderByTime").Text() == "DESC" ? "ORDER BY time DESC" : null,
            Scalar(target.Member("limit")) is { } limit ? $"LIMIT {limit}" : null,
            Scalar(target.Member("slimit")) is { } seriesLimit ? $"SLIMIT {seriesLimit}" : null,
            target.Member("tz").Text() is { } zone ? $"tz({Quote(zone, '\'')})" : null,
        ];
        return string.Join(' ', clauses.OfType<string>());
    }

    // Each part wraps or extends the expression of the parts before it.
    private static string Apply(string inner, JsonElement part)
    {
        string[] arguments = [.. part.Member("params").Items().Select(Scalar).OfType<string>()];
        string first = arguments.FirstOrDefault("");
        return part.Member("type").Text() switch
        {
            "field" or "tag" => first == "*" ? first : Key(first),
            "math" => $"{inner} {first.Trim()}",
            "alias" => $"{inner} AS {Identifier(first)}",
            "time" when first is "auto" or "" => "time($__interval)",
            var function => $"{function}({string.Join(", ", inner == "" ? arguments : [inner, .. arguments])})",
        };
    }

    private static string Condition(JsonElement tag, int index)
    {
        (string key, string value) = (tag.Member("key").Text() ?? "", Scalar(tag.Member("value")) ?? "");
        bool isTyped = !key.EndsWith("::tag", StringComparison.Ordinal)
            && (bool.TryParse(value, out _) || double.TryParse(value, CultureInfo.InvariantCulture, out _));

        // The builder writes a variable as /^$name$/, and keeps that when the operator changes.
        string bare = value is ['/', '^', .. var inside, '$', '/'] ? inside : value;
        string comparison = (tag.Member("operator").Text() ?? (IsRegex(value) ? "=~" : "=")) switch
        {
            ("=~" or "!~") and var match => $"{match} {value}",
            ("<" or "<=" or ">" or ">=") and var order => $"{order} {bare}",
            ("Is" or "Is Not") and var test => $"{(test == "Is" ? "=" : "!=")} {(isTyped ? value : Quote(bare, '\''))}",
            var equality => $"{equality} {Quote(bare, '\'')}",
        };
        return $"{(index == 0 ? "" : $"{tag.Member("condition").Text() ?? "AND"} ")}{Key(key)} {comparison}";
    }

    private static string Key(string key) => key.LastIndexOf("::", StringComparison.Ordinal) is >= 0 and var at && key[at..] is "::tag" or "::field"
        ? Identifier(key[..at]) + key[at..]
        : Identifier(key);

    private static bool IsRegex(string text) => text is ['/', .., '/'];

    private static string? Scalar(JsonElement value) => value.ValueKind == JsonValueKind.Number ? value.GetRawText() : value.Text();

    private static string Identifier(string name) => Quote(name, '"');

    private static string Quote(string text, char quote) =>
        $"{quote}{text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace($"{quote}", $"\\{quote}", StringComparison.Ordinal)}{quote}";
}
