using System.ComponentModel;
using System.Diagnostics;
using System.Text.Json.Serialization;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Endpoints;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Json;
using Tsdb.Embedded.Configuration;
using Tsdb.Model.Time;
using Tsdb.Server.Clustering;
using Tsdb.Server.Monitoring;

namespace Tsdb.Server.Endpoints.Status;

/// <summary><c>/api/v1/status/runtimeinfo</c>: the host, start time and other Prometheus runtime fields that apply to this server.</summary>
internal sealed class RuntimeInfoEndpoint(IClusterHost cluster, TimeProvider time, MonitoringHost? monitoring = null) : IEndpoint
{
    private readonly DateTimeOffset _start = Process.GetCurrentProcess().StartTime.ToUniversalTime();

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapGet("/api/v1/status/runtimeinfo", HandleAsync)
        .WithMetadata(RoutePolicy.ServerStatus, ErrorForm.Prometheus)
        .Documented("Status", "Returns runtime information", "The host, the start time and the retention, in the format of Prometheus.");

    private Task HandleAsync(HttpContext context)
    {
        var start = new Rfc3339Time(_start, Decimals: 7);
        var info = new RuntimeInfo(
            start, Environment.CurrentDirectory, Environment.MachineName, new Rfc3339Time(time.GetUtcNow(), Decimals: 7),
            monitoring?.IsCurrent ?? true, monitoring is null ? start : new Rfc3339Time(monitoring.LoadedAt, Decimals: 7),
            Environment.ProcessorCount, Retention(cluster.Options.Storage));
        return Envelope.WriteAsync(context, info, StatusJson.Default.RuntimeInfo);
    }

    private static string Retention(Storage.StorageOptions storage)
    {
        string?[] limits =
        [
            storage.Retention is { } span ? PrometheusDuration.Format(span) : null,
            storage.RetentionBytes is { } bytes ? Quantity.SizeText(bytes) : null,
        ];
        return limits.Any(limit => limit is not null) ? string.Join(" or ", limits.Where(limit => limit is not null)) : "forever";
    }
}

[Description("Runtime information.")]
internal sealed record RuntimeInfo(
    Rfc3339Time StartTime, [property: JsonPropertyName("CWD")] string WorkingDirectory, string Hostname, Rfc3339Time ServerTime,
    bool ReloadConfigSuccess, Rfc3339Time LastConfigTime,
    [property: JsonPropertyName("GOMAXPROCS"), Description("The number of CPUs in use.")] int CpuCount,
    string StorageRetention);
