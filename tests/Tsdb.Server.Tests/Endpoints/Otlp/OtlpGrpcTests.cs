using System.Buffers.Binary;
using System.Diagnostics.Metrics;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using Microsoft.Extensions.Logging;
using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Metrics;
using Tsdb.Server.Configuration;
using Tsdb.Testing.Logging;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Endpoints.Otlp;

public sealed class OtlpGrpcTests
{
    private const string Method = "/opentelemetry.proto.collector.metrics.v1.MetricsService/Export";

    private RunningServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync() => _server = await RunningServer.StartAsync(("Otlp:Listen", "127.0.0.1:0"), ("Otlp:MaxRequestBytes", "64KiB"));

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [Test]
    public void Listen_Default_IsStandardOtlpPort() => Assert.That(OtlpSettings.Listen.DefaultText, Is.EqualTo("127.0.0.1:4317"));

    [Test]
    public async Task Export_OpenTelemetrySdkWithDefaults_ReachesServer()
    {
        await using RunningServer server = await RunningServer.StartAsync(("Otlp:Listen", OtlpSettings.Listen.DefaultText));
        if (server.GrpcAddress is null)
        {
            throw new IgnoreException("The default OTLP port is in use.");
        }

        using var meter = new Meter("unset");
        using (MeterProvider provider = Sdk.CreateMeterProviderBuilder().AddMeter(meter.Name).AddOtlpExporter().Build())
        {
            meter.CreateCounter<long>("unset.calls").Add(2);
        }

        Assert.That((await server.GetAsync("/api/v1/query?query=unset_calls_total")).Result, Does.Contain("\"2\""), "The SDK exports on shutdown.");
    }

    // Uses the exporter's defaults except for the port, because the standard port may be in use.
    [TestCase(OtlpExportProtocol.Grpc)]
    [TestCase(OtlpExportProtocol.HttpProtobuf)]
    public async Task Export_OpenTelemetrySdk_MetricsAreStored(OtlpExportProtocol protocol)
    {
        string name = "shop." + protocol;
        using var meter = new Meter(name);
        bool isGrpc = protocol == OtlpExportProtocol.Grpc;
        using (MeterProvider provider = Sdk.CreateMeterProviderBuilder().AddMeter(name).AddOtlpExporter(exporter =>
        {
            exporter.Protocol = protocol;
            exporter.Endpoint = isGrpc ? new Uri(_server.GrpcAddress!) : new Uri(_server.Client.BaseAddress!, "/v1/metrics");
        }).Build())
        {
            meter.CreateCounter<long>(name + ".orders", "{order}").Add(3, new KeyValuePair<string, object?>("till", 2));
            Histogram<double> wait = meter.CreateHistogram<double>(name + ".wait", "s");
            wait.Record(0.5);
            wait.Record(7);
            Assert.That(provider.ForceFlush(), "the server accepted the export");
        }

        string family = "shop_" + protocol;
        Response orders = await _server.GetAsync($"/api/v1/query?query=sum by (till) ({family}_orders_total)");
        Assert.That(orders.Result, Does.Contain("\"till\":\"2\"").And.Contain("\"3\""));
        Response slow = await _server.GetAsync($"/api/v1/query?query={family}_wait_seconds_bucket{{le=\"5\"}}");
        Assert.That(slow.Result, Does.Contain("\"1\""));
        Assert.That((await _server.GetAsync("/api/v1/query?query=target_info")).Result, Does.Contain("\"telemetry_sdk_language\":\"dotnet\""));
    }

    [Test]
    public async Task Call_Response_IsLengthPrefixed()
    {
        byte[] invalid = OtlpMetricsTests.Encode(OtlpMetricsTests.Request("..."), "application/x-protobuf");
        (HttpResponseMessage response, byte[] responseBody) = await CallAsync(Method, Envelope(invalid));
        Assert.That(response.TrailingHeaders.GetValues("grpc-status"), Is.EqualTo(new[] { "0" }));
        Assert.That(BinaryPrimitives.ReadInt32BigEndian(responseBody.AsSpan(1)), Is.EqualTo(responseBody.Length - 5).And.GreaterThan(0));
    }

    [TestCase("/grpc.health.v1.Health/Check", 0, "12", TestName = "another method")]
    [TestCase(Method, 0, "0", TestName = "an empty message")]
    [TestCase(Method, 10, "3", TestName = "zeros")]
    [TestCase(Method, 70_000, "8", TestName = "too many bytes")]
    public async Task Call_AnyRequest_EndsWithExpectedGrpcStatus(string method, int zeros, string status)
    {
        (HttpResponseMessage response, _) = await CallAsync(method, Envelope(new byte[zeros]));
        Assert.That((response.StatusCode, response.TrailingHeaders.GetValues("grpc-status").Single()), Is.EqualTo((HttpStatusCode.OK, status)));
    }

    [TestCase("gzip", "0")]
    [TestCase("snappy", "12")]
    [TestCase("identity", "3")]
    public async Task Call_CompressedMessage_StatusDependsOnEncoding(string encoding, string status)
    {
        byte[] envelope = Envelope(OtlpMetricsTests.Zip(OtlpMetricsTests.Encode(OtlpMetricsTests.Request(encoding), "application/x-protobuf")));
        envelope[0] = 1;
        (HttpResponseMessage response, _) = await CallAsync(Method, envelope, encoding: encoding);
        Assert.That(response.TrailingHeaders.GetValues("grpc-status"), Is.EqualTo(new[] { status }));
        Assert.That(response.Headers.GetValues("grpc-accept-encoding").Single(), Does.Contain("gzip"));
        Assert.That((await _server.GetAsync($"/api/v1/query?query={encoding}&time=1700000001")).Result.Contains("\"7\""), Is.EqualTo(status == "0"));
    }

    [Test]
    public async Task Call_BodyIsNotExactlyOneMessage_IsRejected([Values(0, 3, 14, 16)] int length)
    {
        byte[] body = Envelope(new byte[10]);
        Array.Resize(ref body, length);
        (HttpResponseMessage response, _) = await CallAsync(Method, body);
        Assert.That(response.TrailingHeaders.GetValues("grpc-status"), Is.EqualTo(new[] { "3" }));
        Assert.That(
            Uri.UnescapeDataString(response.TrailingHeaders.GetValues("grpc-message").Single()), Does.EndWith("exactly one length-prefixed gRPC message."));
    }

    [Test]
    public async Task Call_WithoutRequiredToken_IsRejectedBeforeReadingMessage()
    {
        await using RunningServer server = await RunningServer.StartAsync(("Otlp:Listen", "127.0.0.1:0"), ("Anonymous", "none"));

        // The message is truncated, so reading it would produce a different status.
        (HttpResponseMessage response, _) = await CallAsync(Method, Envelope(new byte[1000])[..10], server.GrpcAddress);
        Assert.That(response.TrailingHeaders.GetValues("grpc-status"), Is.EqualTo(new[] { "16" }));
        Assert.That(Uri.UnescapeDataString(response.TrailingHeaders.GetValues("grpc-message").Single()), Does.Contain("token"));
    }

    [Test]
    public async Task Metrics_RequestsOnAllPorts_ShareOneHistogram()
    {
        await using RunningServer server = await RunningServer.StartAsync(("Otlp:Listen", "127.0.0.1:0"));
        await CallAsync(Method, Envelope(new byte[10]), server.GrpcAddress);
        using var content = new StringContent("{}", new MediaTypeHeaderValue("application/json"));
        (await server.Client.PostAsync(server.OtlpHttpAddress + "/v1/metrics", content)).EnsureSuccessStatusCode();
        await server.GetAsync("/-/ready");

        const string name = "http_server_request_duration_seconds";
        string[] lines = [];
        await Eventually.HoldsAsync(
            async () =>
            {
                lines = (await server.Client.GetStringAsync("/metrics")).Split('\n');
                return HasCount("/-/ready") && HasCount("/v1/metrics", "code=\"200\"") && HasCount("/v1/metrics", "code=\"400\"", "rpc_system=\"grpc\"");
            },
            Eventually.MaxWait,
            () => string.Join('\n', lines));
        Assert.That(lines, Has.One.StartsWith($"# TYPE {name} "));

        bool HasCount(params string[] parts) => lines.Any(line => parts.Append(name + "_count{").All(line.Contains));
    }

    [Test]
    public async Task Start_PortInUse_WarnsAndServesOtherPorts()
    {
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();
        var log = new ListLoggerFactory();
        await using RunningServer server = await RunningServer.StartLoggedAsync(log, ("Otlp:Listen", other.LocalEndpoint.ToString()!));
        Assert.That(
            log.Logger.Messages.Where(entry => entry.Level == LogLevel.Warning).Select(entry => entry.Message),
            Has.One.Contains("OTLP/gRPC receiver disabled").And.One.Contains(other.LocalEndpoint.ToString()));
        Assert.That((await server.GetAsync("/-/ready")).Status, Is.EqualTo(200));
    }

    private static byte[] Envelope(byte[] message)
    {
        byte[] envelope = [0, 0, 0, 0, 0, .. message];
        BinaryPrimitives.WriteInt32BigEndian(envelope.AsSpan(1), message.Length);
        return envelope;
    }

    private async Task<(HttpResponseMessage Response, byte[] Body)> CallAsync(string method, byte[] envelope, string? address = null, string? encoding = null)
    {
        using var client = new HttpClient();
        using var content = new ByteArrayContent(envelope);
        content.Headers.ContentType = new MediaTypeHeaderValue("application/grpc");
        using var request = new HttpRequestMessage(HttpMethod.Post, (address ?? _server.GrpcAddress) + method)
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = content,
        };
        if (encoding is not null)
        {
            request.Headers.Add("grpc-encoding", encoding);
        }

        HttpResponseMessage response = await client.SendAsync(request);
        return (response, await response.Content.ReadAsByteArrayAsync());
    }
}
