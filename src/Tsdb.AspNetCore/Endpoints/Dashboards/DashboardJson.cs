using System.ComponentModel;
using System.Text.Json.Serialization;
using Tsdb.AspNetCore.Dashboards;

namespace Tsdb.AspNetCore.Endpoints.Dashboards;

/// <summary>Serializes dashboards. Each entry is also a named schema in the OpenAPI document.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(Dashboard))]
[JsonSerializable(typeof(DashboardResponse))]
[JsonSerializable(typeof(DashboardSummary[]), TypeInfoPropertyName = "Dashboards")]
internal sealed partial class DashboardJson : JsonSerializerContext;

/// <summary>A dashboard with its address.</summary>
[Description("A dashboard with its ID and version.")]
internal sealed record DashboardResponse(
    string Id,
    [property: Description("Needed to replace or delete it. A read-only dashboard has none.")] string? Version,
    Dashboard Dashboard,
    [property: Description("What was left out or changed in a Grafana dashboard.")] IReadOnlyList<string> Skipped);

/// <summary>An item of the list of dashboards.</summary>
internal sealed record DashboardSummary(
    [property: Description("Starts with file: or built-in: for a read-only dashboard.")] string Id,
    string Title,
    string? Description,
    string? Range,
    string? End,
    string? Refresh,
    int PanelCount,
    [property: Description("A built-in dashboard applies if one of these metrics exists.")] IReadOnlyList<string>? Metrics)
{
    public static DashboardSummary Of(string id, Dashboard dashboard, IReadOnlyList<string>? metrics = null) => new(
        id,
        dashboard.Title,
        dashboard.Description,
        dashboard.Range,
        dashboard.End,
        dashboard.Refresh,
        dashboard.Panels.Count(panel => panel.Type != Panel.Section),
        metrics);
}
