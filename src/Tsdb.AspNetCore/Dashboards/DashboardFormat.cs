namespace Tsdb.AspNetCore.Dashboards;

/// <summary>Chooses the format version in which a dashboard is stored.</summary>
internal static class DashboardFormat
{
    private const int WithoutBars = 3; // the newest that a node of 0.6.0 reads during a rolling upgrade

    public static Dashboard WithStoredVersion(Dashboard dashboard) =>
        dashboard with { FormatVersion = dashboard.Panels.Any(HasBars) ? Dashboard.CurrentFormat : WithoutBars };

    private static bool HasBars(Panel panel) => panel.Bars is not null || (panel.Overrides ?? []).Any(options => options.Bars is not null);
}
