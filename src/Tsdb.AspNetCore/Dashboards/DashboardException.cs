namespace Tsdb.AspNetCore.Dashboards;

/// <summary>A document is not a valid dashboard. The message names the position.</summary>
internal sealed class DashboardException(string message) : Exception(message);
