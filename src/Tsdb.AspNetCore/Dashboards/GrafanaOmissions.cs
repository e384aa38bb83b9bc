using System.Text.Json;

namespace Tsdb.AspNetCore.Dashboards;

/// <summary>Lists what Grafana draws in addition to a panel's values. Most panels have some of it, so the report has one line for each kind.</summary>
internal sealed class GrafanaOmissions
{
    private const int MaxTitles = 3;

    private static readonly (string Name, Func<JsonElement, bool> IsIn)[] Kinds =
    [
        ("Sparklines", panel => panel.Member("options", "graphMode").Text() is "area" or "line" || panel.Member("sparkline", "show").IsTrue()),
        ("Percent changes", panel => panel.Member("options", "showPercentChange").IsTrue()),
        ("Figures in legends", panel => panel.Member("options", "legend", "calcs").Items().Length > 0 || panel.Member("legend", "values").IsTrue()),
        ("Axis labels", panel => Default(panel, "custom").Member("axisLabel").Text() is not null
            || panel.Member("yaxes").Items().Any(axis => axis.Member("label").Text() is not null)),
        ("Points, which become lines,", panel => Default(panel, "custom").Member("drawStyle").Text() == "points" || panel.Member("points").IsTrue()),
        ("Zeros for missing values", panel => panel.Member("nullPointMode").Text() == "null as zero"),
        ("Time regions", panel => panel.Member("timeRegions").Items().Length > 0),
        ("Exemplars", panel => panel.Member("targets").Items().Any(target => target.Member("exemplar").IsTrue())),
        ("Data links", panel => Default(panel, "links").Items().Length > 0 || panel.Member("options", "dataLinks").Items().Length > 0),
        ("Alerts", panel => panel.Member("alert").ValueKind == JsonValueKind.Object),
    ];

    private readonly List<(string Kind, string Title)> _found = [];

    public void Add(JsonElement panel, string title) => _found.AddRange(Kinds.Where(kind => kind.IsIn(panel)).Select(kind => (kind.Name, title)));

    public IEnumerable<string> Report() =>
        from found in _found
        group $"\"{found.Title}\"" by found.Kind into titles
        let rest = titles.Count() > MaxTitles ? $" and {titles.Count() - MaxTitles} more" : ""
        select $"{titles.Key} were skipped in {string.Join(", ", titles.Take(MaxTitles))}{rest}.";

    private static JsonElement Default(JsonElement panel, string name) => panel.Member("fieldConfig", "defaults", name);
}
