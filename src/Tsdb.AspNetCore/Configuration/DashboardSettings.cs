using Tsdb.Embedded.Configuration;

namespace Tsdb.AspNetCore.Configuration;

/// <summary>The settings of dashboards.</summary>
internal static class DashboardSettings
{
    public static Setting<string> Directory { get; } = SettingTypes.Text(
        "Dashboards:Directory", "PATH", "a directory, or none", "none",
        "Directory of `*.json` dashboards, in this server's format or Grafana's. Every tenant sees them, read-only.");

    /// <summary>All dashboard settings, in <c>--help</c> order.</summary>
    public static IReadOnlyList<Setting> All { get; } = [Directory];

    /// <summary>Returns the directory; null for none.</summary>
    public static string? ReadDirectory(ISettingReader reader) => reader.Get(Directory) is not "none" and var directory ? directory : null;
}
