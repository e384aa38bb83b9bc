namespace Tsdb.AspNetCore.Dashboards;

/// <summary>A dashboard is stored in the oldest format version that can express it, so that earlier releases read as many as possible.</summary>
internal static class DashboardFormat
{
    public static Dashboard WithOldestVersion(Dashboard dashboard) => dashboard with { FormatVersion = OldestVersion(dashboard) };

    private static int OldestVersion(Dashboard dashboard)
    {
        if (dashboard.Panels.Any(HasBars))
        {
            return 4;
        }

        if (NeedsVersion3(dashboard))
        {
            return 3;
        }

        return IsVersion1(dashboard) ? 1 : 2;
    }

    private static bool HasBars(Panel panel) => panel.Bars is not null || (panel.Overrides ?? []).Any(options => options.Bars is not null);

    private static bool NeedsVersion3(Dashboard dashboard) =>
        dashboard.End is not null
        || dashboard.Panels.Any(panel => panel is { Steps: not null } or { Reduce: "last" } or { Type: Panel.Text } or { Language: not null })
        || (dashboard.Variables ?? []).Any(variable => variable.Language is not null);

    // Each compares a record with a copy of its members of version 1.
    private static bool IsVersion1(Dashboard all) =>
        all == new Dashboard(all.FormatVersion, all.Title, all.Panels, all.Description, all.Range, all.Refresh, all.Variables)
        && all.Panels.All(IsVersion1)
        && (all.Variables ?? []).All(one => one == new Variable(one.Name, one.Label, one.Match, one.Values, one.Default, one.Multiple, one.All, one.Hidden));

    private static bool IsVersion1(Panel panel) =>
        panel == new Panel(panel.Type, panel.Title, panel.Description)
        {
            Width = panel.Width,
            Height = panel.Height,
            Queries = panel.Queries,
            Unit = panel.Unit,
            Reduce = panel.Reduce,
            Stack = panel.Stack,
            Log = panel.Log,
            Min = panel.Min,
            Max = panel.Max,
            Collapsed = panel.Collapsed,
        }
        && panel is { Type: not (Panel.Gauge or Panel.BarGauge), Reduce: null or "mean" or "min" or "max" }
        && panel.Unit is null or "number" or "per-second" or "bytes" or "bytes-per-second" or "bits-per-second" or "seconds" or "milliseconds" or "ratio"
            or "percent"
        && (panel.Queries ?? []).All(query => query == new PanelQuery(query.Query, query.Legend));
}
