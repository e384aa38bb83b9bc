using System.Text.Json;
using System.Text.RegularExpressions;

namespace Tsdb.AspNetCore.Dashboards;

/// <summary>Finds the SQL that a Grafana dashboard sends to InfluxDB. That of other databases has the same members, but other dialects and macros.</summary>
internal sealed partial class GrafanaSql(JsonElement dashboard)
{
    private readonly (string? Source, string Query)[] _targets =
    [
        .. from outer in dashboard.Member("panels").Items().Concat(dashboard.Member("__elements").Members().Select(element => element.Value.Member("model")))
           from panel in outer.Member("panels").Items().Append(outer)
           from target in panel.Member("targets").Items()
           let query = Of(dashboard, panel, target)
           where query is not null
           select (SourceOf(target) ?? SourceOf(panel), query),
    ];

    /// <summary>Returns null if the target is not InfluxDB's SQL. Grafana's query builder also saves the text.</summary>
    public static string? Of(JsonElement dashboard, JsonElement panel, JsonElement target) =>
        (GrafanaPanel.SourceTypeOf(dashboard, target) ?? GrafanaPanel.SourceTypeOf(dashboard, panel), target.Member("dataset").Text()) switch
        {
            ("influxdb", _) or (null, "iox") => target.Member("rawSql").Text()?.Trim(),
            _ => null,
        };

    /// <summary>Describes what works in Grafana only because it pastes variables into the text.</summary>
    public static IEnumerable<string> NotesOn(string query) =>
        VariableAsName().IsMatch(query) ? ["a variable is a value in SQL, and cannot name a table or a column"] : [];

    /// <summary>The text of a variable's query could also be InfluxQL, so its data source decides, which has one language.</summary>
    public bool IsLanguageOf(JsonElement variable, string query) =>
        Statement().IsMatch(query) && _targets.Any(target => target.Source is null || SourceOf(variable) is not { } source || source == target.Source);

    public bool Uses(string variable) => _targets.Any(target => Reference().Matches(target.Query).Any(match => match.Groups[1].Value == variable));

    private static string? SourceOf(JsonElement owner) => owner.Member("datasource", "uid").Text() ?? owner.Member("datasource").Text();

    [GeneratedRegex(@"^(\s|--.*\n)*(select|with|show\s+tables)\b", RegexOptions.IgnoreCase | RegexOptions.NonBacktracking)]
    private static partial Regex Statement();

    [GeneratedRegex(@"(\b(select|from|join|by)\s+|""|\b(avg|sum|min|max|count)\()\$\{?[a-z]", RegexOptions.IgnoreCase | RegexOptions.NonBacktracking)]
    private static partial Regex VariableAsName();

    [GeneratedRegex(@"(?:\$\{?|\[\[)(\w+)")]
    private static partial Regex Reference();
}
