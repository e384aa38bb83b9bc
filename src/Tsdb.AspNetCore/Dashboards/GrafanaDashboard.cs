using System.Text.Json;

namespace Tsdb.AspNetCore.Dashboards;

/// <summary>Converts a dashboard in Grafana's classic JSON model: from a file, an export for sharing, or a response of its API.</summary>
internal static class GrafanaDashboard
{
    private const int RowPixels = 38;

    /// <exception cref="DashboardException">It is not such a dashboard.</exception>
    public static DashboardDocument Convert(JsonElement root)
    {
        JsonElement source = Array.Find([root, root.Member("dashboard"), root.Member("spec")], IsDashboard);
        if (source.ValueKind != JsonValueKind.Object)
        {
            throw new DashboardException(root.Member("spec", "elements").ValueKind == JsonValueKind.Object || root.Member("elements").ValueKind != default
                ? "Grafana's V2 model is not supported: export the dashboard with the model Classic."
                : "This is not a dashboard: it has neither a formatVersion nor the schemaVersion or panels of Grafana.");
        }

        var skipped = new List<string>();
        var panels = new GrafanaPanel(source, skipped);
        (string? range, string? end) = TimeRangeOf(source, skipped);
        Variable[] variables = GrafanaVariables.Convert(source, skipped);
        int firstPanelNote = skipped.Count;
        Panel[] converted =
            [.. PanelsOf(source.Member("panels"), panels), .. Originals(source.Member("rows")).SelectMany(row => PanelsOfOldRow(row, panels))];
        if (skipped.Count > firstPanelNote && !converted.Any(panel => panel.Queries?.Count > 0))
        {
            throw new DashboardException($"No panel can be imported. {string.Join(' ', skipped.Skip(firstPanelNote).Take(3))}");
        }

        var dashboard = new Dashboard(
            Dashboard.CurrentFormat,
            source.Member("title").Text() ?? "Imported dashboard",
            converted,
            source.Member("description").Text(),
            range,
            source.Member("refresh").Text() is var refresh && DashboardRules.IsDuration(refresh) ? refresh : null,
            variables.Length > 0 ? variables : null,
            End: end);
        skipped.AddRange(panels.Omissions.Report());
        skipped.AddRange(source.Member("annotations", "list").Items().Where(annotation => annotation.Member("builtIn").Number() != 1)
            .Select(annotation => $"Annotation \"{annotation.Member("name").Text()}\" was skipped."));
        if (source.Member("links").Items().Length > 0)
        {
            skipped.Add("The dashboard's links were skipped.");
        }

        return new DashboardDocument(dashboard, skipped);
    }

    private static (string? Range, string? End) TimeRangeOf(JsonElement source, List<string> skipped)
    {
        string? from = source.Member("time", "from").Text();
        string? to = source.Member("time", "to").Text();
        if (DashboardRules.TryParseTime(from, out DateTimeOffset start) && DashboardRules.TryParseTime(to, out DateTimeOffset end)
            && $"{(long)Math.Ceiling((end - start).TotalSeconds)}s" is var length && DashboardRules.IsDuration(length))
        {
            return (length, to);
        }

        string? range = from?.StartsWith("now-", StringComparison.Ordinal) == true && DashboardRules.IsDuration(from[4..]) ? from[4..] : null;
        if (from is not null && (range is null || to is not (null or "now")))
        {
            skipped.Add($"The time range from {from} was replaced by the last {range ?? "1h"}.");
        }

        return (range, null);
    }

    private static bool IsDashboard(JsonElement value) => value.Member("schemaVersion").Number() is not null || value.Member("rows").Items().Length > 0
        || value.Member("panels").Items().Any(panel => panel.Member("targets").ValueKind != default || panel.Member("gridPos").ValueKind != default);

    // Old versions also save the copies of a repeated panel or row.
    private static IEnumerable<JsonElement> Originals(JsonElement list) =>
        list.Items().Where(item => item.Member("repeatPanelId").Number() is null && item.Member("repeatRowId").Number() is null);

    // Placing the panels in this order reproduces a layout without gaps. A collapsed row contains its panels; an open one is followed by them.
    private static IEnumerable<Panel> PanelsOf(JsonElement list, GrafanaPanel panels) => Originals(list)
        .OrderBy(panel => panel.Member("gridPos", "y").Number()).ThenBy(panel => panel.Member("gridPos", "x").Number())
        .SelectMany(panel => panel.Member("type").Text() == "row"
            ? PanelsOf(panel.Member("panels"), panels).Prepend(GrafanaPanel.Section(panel))
            : panels.Convert(panel, panel.Member("gridPos", "w").Number(), panel.Member("gridPos", "h").Number()));

    // Before Grafana 5, a row had a height in pixels and 12 columns.
    private static IEnumerable<Panel> PanelsOfOldRow(JsonElement row, GrafanaPanel panels)
    {
        JsonElement height = row.Member("height");
        double pixels = height.Number() ?? (int.TryParse(height.Text()?.TrimEnd('p', 'x'), out int number) ? number : 250);
        IEnumerable<Panel> content = Originals(row.Member("panels"))
            .SelectMany(panel => panels.Convert(panel, 2 * (panel.Member("span").Number() ?? 4), Math.Ceiling(pixels / RowPixels)));
        bool hasHeading = row.Member("showTitle").IsTrue() || row.Member("collapse").IsTrue() || row.Member("repeat").Text() is not null;
        return hasHeading ? content.Prepend(GrafanaPanel.Section(row)) : content;
    }
}
