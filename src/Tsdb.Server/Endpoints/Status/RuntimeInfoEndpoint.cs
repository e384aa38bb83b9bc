using System.Diagnostics;
using System.Globalization;
using Tsdb.Server.Access;
using Tsdb.Server.Clustering;
using Tsdb.Server.Configuration;
using Tsdb.Server.Endpoints.Documentation;
using Tsdb.Server.Errors;
using Tsdb.Server.Json;

namespace Tsdb.Server.Endpoints.Status;

/// <summary><c>/api/v1/status/runtimeinfo</c>: the host, start time and other Prometheus runtime fields that apply to this server.</summary>
internal sealed class RuntimeInfoEndpoint(IClusterHost cluster, TimeProvider time) : IEndpoint
{
    private readonly DateTimeOffset _start = Process.GetCurrentProcess().StartTime.ToUniversalTime();

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapGet("/api/v1/status/runtimeinfo", HandleAsync)
        .WithMetadata(RoutePolicy.ServerStatus, ErrorForm.Prometheus)
        .Documented("Status", "Tells where and since when the server runs", "Times are RFC 3339. GOMAXPROCS is the number of processors in use.");

    private Task HandleAsync(HttpContext context)
    {
        JsonOutput output = Envelope.Begin(context);
        output.Raw("{\"startTime\":"u8);
        output.Text(Text(_start));
        output.Raw(",\"CWD\":"u8);
        output.Text(Environment.CurrentDirectory);
        output.Raw(",\"hostname\":"u8);
        output.Text(Environment.MachineName);
        output.Raw(",\"serverTime\":"u8);
        output.Text(Text(time.GetUtcNow()));

        // The configuration is read once, at startup.
        output.Raw(",\"reloadConfigSuccess\":true,\"lastConfigTime\":"u8);
        output.Text(Text(_start));
        output.Raw(",\"GOMAXPROCS\":"u8);
        output.Integer(Environment.ProcessorCount);
        output.Raw(",\"storageRetention\":"u8);
        output.Text(Retention(cluster.Options.Storage));
        output.Raw("}"u8);
        return Envelope.EndAsync(context, output, [], []);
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

    private static string Text(DateTimeOffset time) => time.ToString("yyyy-MM-dd'T'HH:mm:ss.fffffff'Z'", CultureInfo.InvariantCulture);
}
