namespace Tsdb.AspNetCore.Dashboards;

/// <summary>A dashboard that is embedded in the assembly, and read on first use.</summary>
/// <param name="name">The name of its resource.</param>
/// <param name="metrics">The web UI offers it if one of these metrics exists.</param>
internal sealed class BuiltInDashboard(string name, params string[] metrics)
{
    public static IReadOnlyList<BuiltInDashboard> All { get; } =
    [
        new("aspnetcore", "http_server_request_duration_seconds_count", "http_server_request_duration_seconds", "kestrel_active_connections"),
        new("dotnet", "dotnet_process_memory_working_set_bytes"),
        new("node", "node_cpu_seconds_total"),
        new("server", "query_memory_limit_bytes"),
    ];

    public string Id { get; } = $"built-in:{name}";

    public IReadOnlyList<string> Metrics => metrics;

    public DashboardDocument Document => field ??= Read();

    private DashboardDocument Read()
    {
        using Stream resource = typeof(BuiltInDashboard).Assembly.GetManifestResourceStream($"dashboards/{name}.json")!;
        byte[] bytes = new byte[resource.Length];
        resource.ReadExactly(bytes);
        return DashboardDocument.Parse(bytes);
    }
}
