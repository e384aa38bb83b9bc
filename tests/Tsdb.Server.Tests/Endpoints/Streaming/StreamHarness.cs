using System.Globalization;
using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry.Exporter;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Endpoints.Streaming;

/// <summary>A server whose wall clock advances only when the test advances it, so that the test controls each evaluation step. Timers use real time.</summary>
internal sealed class StreamHarness : TimeProvider, IAsyncDisposable
{
    public const long StepMs = 10;

    private long _nowMs = 1_700_000_000_000;
    private Task? _stopped;

    public RunningServer Server { get; private set; } = null!;

    public static async Task<StreamHarness> StartAsync(params (string Key, string Value)[] settings)
    {
        var harness = new StreamHarness();
        harness.Server = await RunningServer.StartAsync(
            services => services.AddSingleton<TimeProvider>(harness)
                .Configure<PrometheusAspNetCoreOptions>(metrics => metrics.ScrapeResponseCacheDurationMilliseconds = 0),
            [("Stream:MinStep", "10ms"), ("Stream:Heartbeat", "50ms"), .. settings]);
        await Eventually.HoldsAsync(async () => (await harness.Server.GetAsync("/-/ready")).Status == 200, Eventually.MaxWait, () => "never ready");
        return harness;
    }

    public override DateTimeOffset GetUtcNow() => DateTimeOffset.FromUnixTimeMilliseconds(Volatile.Read(ref _nowMs));

    public void Advance(long steps = 1) => Interlocked.Add(ref _nowMs, steps * StepMs);

    /// <summary>Writes lines at the current time, and advances to the first step that includes them.</summary>
    public async Task WriteAsync(string lines, string path = "/write")
    {
        Assert.That((await Server.WriteAsync(path, lines)).Status, Is.EqualTo(204));
        Advance();
    }

    public LiveClient Watch(StreamTransport transport, string query, long? lastId = null, HttpClient? client = null) =>
        new(client ?? Server.Client, transport, $"step=10ms&query={Uri.EscapeDataString(query)}", lastId);

    /// <summary>Creates another client that sends the given header with every request.</summary>
    public HttpClient ClientWith(string header, string value) =>
        new() { BaseAddress = Server.Client.BaseAddress, DefaultRequestHeaders = { { header, value } } };

    public async Task<double> MetricAsync(string name) => (await Server.GetAsync("/metrics")).Text.Split('\n')
        .Where(line => line.StartsWith(name + "{", StringComparison.Ordinal))
        .Select(line => double.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture)).Single();

    public Task UntilAsync(string metric, double value) =>
        Eventually.HoldsAsync(async () => await MetricAsync(metric) == value, Eventually.MaxWait, () => $"{metric} never became {value}.");

    public ValueTask DisposeAsync() => new(_stopped ??= Server.DisposeAsync().AsTask());
}
