using System.Globalization;
using System.Net.Http.Headers;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Snappier;
using Tsdb.Server.Hosting;
using Tsdb.Testing.Files;
using Tsdb.Testing.Logging;
using Tsdb.Testing.RemoteWrite;

namespace Tsdb.Server.Tests.Endpoints.RemoteWrite;

/// <summary>A server that deduplicates by the label <c>replica</c>. Its clock moves only when it is set, and all times are seconds since its start.</summary>
internal sealed class HaServer(bool isV2, params (string Key, string Value)[] settings) : TimeProvider, IAsyncDisposable
{
    public const long StartMs = 1_700_000_000_000;

    private readonly TemporaryDirectory _directory = new();
    private readonly ListLoggerFactory _logging = new();
    private RunningServer? _server;

    public long Now { get; set; }

    public IEnumerable<string> Log => _logging.Logger.Messages.Select(line => line.Message);

    public RunningServer Server => _server!;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override DateTimeOffset GetUtcNow() => DateTimeOffset.FromUnixTimeMilliseconds(StartMs).AddSeconds(Now);

    public override long GetTimestamp() => GetUtcNow().Ticks;

    /// <summary>Starts the server, or restarts it.</summary>
    public async Task<HaServer> StartAsync()
    {
        await (_server?.DisposeAsync() ?? ValueTask.CompletedTask);
        _server = await RunningServer.StartAsync(
            services => services.AddSingleton<TimeProvider>(this).AddSingleton<ILoggerFactory>(_logging),
            [("DataDirectory", _directory["data"]), ("Write:HaReplicaLabel", "replica"), .. settings]);
        await _server.Services.GetRequiredService<DatabaseHost>().WhenReady;
        return this;
    }

    /// <summary>Writes samples of the series <c>m</c> of cluster <c>c</c>, and returns the status. A value is the code of the replica's first letter.</summary>
    public async Task<int> WriteAsync(string replica, params long[] times) => (await WriteAsync([("m", "c", replica, times)])).Status;

    public Task<Response> WriteAsync((string Name, string Cluster, string Replica, long[] Times)[] series, string? tenant = null)
    {
        (V1Message v1, V2Message v2) = (new(), new());
        foreach ((string name, string cluster, string replica, long[] times) in series)
        {
            (long, double)[] samples = [.. times.Select(time => (StartMs + (time * 1000), (double)(replica + "-")[0]))];
            (string, string)[] labels = [("__name__", name), ("cluster", cluster), ("replica", replica)];
            v1.Series(samples, labels);
            v2.Series(samples, labels);
        }

        return PostAsync(isV2 ? v2.Bytes : v1.Bytes, tenant);
    }

    public async Task<Response> PostAsync(byte[] message, string? tenant = null)
    {
        using var content = new ByteArrayContent(Snappy.CompressToArray(message));
        content.Headers.ContentType = MediaTypeHeaderValue.Parse("application/x-protobuf" + (isV2 ? ";proto=io.prometheus.write.v2.Request" : ""));
        content.Headers.Add("X-Scope-OrgID", tenant is null ? [] : [tenant]);
        return await Response.OfAsync(await Server.Client.PostAsync("/api/v1/write", content));
    }

    /// <summary>Returns the samples of the only series that matches, each as the letter of its replica and its time.</summary>
    public async Task<string> ReadAsync(string selector = "m")
    {
        Response response = await Server.GetAsync($"/api/v1/query?query={selector}[2d]&time={(StartMs / 1000) + 86_400}&nocache=1");
        JsonElement result = response.Data.GetProperty("result");
        return result.GetArrayLength() == 0 ? "" : string.Join(
            ' ',
            from sample in result.EnumerateArray().Single().GetProperty("values").EnumerateArray()
            select $"{(char)int.Parse(sample[1].GetString()!, CultureInfo.InvariantCulture)}{sample[0].GetInt64() - (StartMs / 1000)}");
    }

    /// <summary>Returns the elections, as <c>cluster=replica</c>.</summary>
    public async Task<string> ElectedAsync() => string.Join(
        ' ',
        from cluster in (await Server.GetAsync("/api/v1/status/ha")).Data.GetProperty("clusters").EnumerateArray()
        select $"{cluster.GetProperty("cluster")}={cluster.GetProperty("elected")}");

    public async ValueTask DisposeAsync()
    {
        await Server.DisposeAsync();
        _directory.Dispose();
        _logging.Dispose();
    }
}
