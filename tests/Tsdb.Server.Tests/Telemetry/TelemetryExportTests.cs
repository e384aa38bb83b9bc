using System.Diagnostics;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;
using Tsdb.Server.Configuration;
using Tsdb.Server.Hosting;
using Tsdb.Server.Tests.Configuration;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Telemetry;

[TestFixture("http")]
[TestFixture("grpc")]
[NonParallelizable] // activity listeners are process-wide
public sealed class TelemetryExportTests(string protocol)
{
    private const string ClientSpan = "00f067aa0ba902b7";

    private TemporaryDirectory _directory = null!;
    private OtlpReceiver _receiver = null!;
    private WebApplication _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _directory = new TemporaryDirectory();
        _receiver = await OtlpReceiver.StartAsync(protocol == "grpc");
        ServerOptions options = SettingTests.Read(
            ("DataDirectory", _directory["data"]), ("Listen", "http://127.0.0.1:0"), ("Otlp:Listen", "none"), ("Telemetry:Endpoint", _receiver.Address),
            ("Telemetry:Protocol", protocol), ("Write:StoreStrings", "false")); // a skipped string is logged
        _server = ServerApplication.Create(options, adjust: services =>
        {
            services.AddLogging(logging => logging.AddFilter<ConsoleLoggerProvider>(_ => false));
            services.Configure<OpenTelemetry.Trace.BatchExportActivityProcessorOptions>(spans => spans.ScheduledDelayMilliseconds = 100);
            services.Configure<OpenTelemetry.Logs.BatchExportLogRecordProcessorOptions>(logs => logs.ScheduledDelayMilliseconds = 100);
            services.Configure<OpenTelemetry.Metrics.PeriodicExportingMetricReaderOptions>(metrics => metrics.ExportIntervalMilliseconds = 500);
            services.ConfigureAll<OpenTelemetry.Exporter.OtlpExporterOptions>(exporter => exporter.TimeoutMilliseconds = 300_000);
        });
        ServerApplication.UsePipeline(_server);
        await _server.StartAsync();
        await _server.Services.GetRequiredService<DatabaseHost>().WhenReady;
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _server.StopAsync();
        await _server.DisposeAsync();
        await _receiver.DisposeAsync();
        _directory.Dispose();
    }

    [Test]
    public async Task Request_Traced_IsChildOfClientSpanAndOmitsSecrets()
    {
        string unsampled = await PostAsync("/write", "room value=1", flags: "00");
        string trace = await PostAsync("/write?u=me&p=hush", "room value=1");
        await _receiver.UntilAsync(() => _receiver.Spans.Any(span => (span.Trace, span.Parent, span.Name) == (trace, ClientSpan, "POST /write")));
        Assert.That(_receiver.Spans.Select(span => span.Text), Has.None.Contain("hush"));
        Assert.That(_receiver.Spans.Select(span => span.Trace), Has.None.EqualTo(unsampled));
    }

    [TestCase("/write", "room value=1", "wal sync")]
    [TestCase("/api/v1/import/prometheus", "room 1\n", "wal sync")]
    [TestCase("/api/v1/query?query=first", null, "query")]
    [TestCase("/api/v1/query_range?query=second&start=0&end=1&step=1", null, "query_range")]
    public async Task Request_Traced_HasEngineChildSpan(string path, string? body, string name)
    {
        string trace = await PostAsync(path, body);
        await _receiver.UntilAsync(() => _receiver.Spans.Any(span => (span.Trace, span.Parent) == (trace, ClientSpan))); // the request span ends last
        string request = _receiver.Spans.First(span => (span.Trace, span.Parent) == (trace, ClientSpan)).Id;
        Assert.That(_receiver.Spans.Where(span => (span.Trace, span.Parent) == (trace, request)).Select(span => span.Name), Does.Contain(name));
    }

    [Test]
    public async Task Log_DuringRequest_HasTraceId()
    {
        string trace = await PostAsync("/write", "door state=\"open\"");
        await _receiver.UntilAsync(() => _receiver.Logs.Any(record => record.Trace == trace));
        Assert.That(
            _receiver.Logs.Where(record => record.Trace == trace).Select(record => record.Text), Has.Some.Contain("Skipping string field state of door"));
    }

    [Test]
    public async Task Metrics_OfEngineAndRuntime_AreExported()
    {
        await _receiver.UntilAsync(() => _receiver.Metrics.Contains("storage_head_series"));
        Assert.That(_receiver.Metrics, Does.Contain("dotnet.process.cpu.time"));
    }

    // Sends a request as part of a new trace, and returns the trace ID.
    private async Task<string> PostAsync(string path, string? body, string flags = "01")
    {
        string trace = ActivityTraceId.CreateRandom().ToString();
        using var client = new HttpClient { DefaultRequestHeaders = { { "traceparent", $"00-{trace}-{ClientSpan}-{flags}" } } };
        using StringContent? content = body is null ? null : new(body);
        using HttpResponseMessage response = await client.PostAsync(_server.Urls.Single() + path, content);
        response.EnsureSuccessStatusCode();
        return trace;
    }
}
