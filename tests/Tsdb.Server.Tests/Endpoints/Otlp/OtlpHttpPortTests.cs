using System.Diagnostics.Metrics;
using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Metrics;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Endpoints.Otlp;

/// <summary>The OTLP/HTTP port, for SDKs that use HTTP by default.</summary>
public sealed class OtlpHttpPortTests
{
    [Test]
    public async Task Export_OpenTelemetrySdk_MetricsAreStored()
    {
        await using RunningServer server = await RunningServer.StartAsync(("Otlp:Listen", "127.0.0.1:0"));
        using var meter = new Meter("by.http");
        using (MeterProvider provider = Sdk.CreateMeterProviderBuilder().AddMeter(meter.Name).AddOtlpExporter(exporter =>
        {
            exporter.Protocol = OtlpExportProtocol.HttpProtobuf;
            exporter.Endpoint = new Uri(server.OtlpHttpAddress + "/v1/metrics");
        }).Build())
        {
            meter.CreateCounter<long>("by.http.calls").Add(2);
        }

        Assert.That((await server.GetAsync("/api/v1/query?query=by_http_calls_total")).Result, Does.Contain("\"2\""));
    }

    [TestCase("/v1/traces")]
    [TestCase("/write")]
    [TestCase("/api/v1/query")]
    public async Task Post_OtherPath_Returns404(string path)
    {
        await using RunningServer server = await RunningServer.StartAsync(("Otlp:Listen", "127.0.0.1:0"));
        Response response = await PostAsync(server, path);
        Assert.That((response.Status, response.Text), Is.EqualTo((404, $"Unknown path {path}; only /v1/metrics is served.\n")));
    }

    [Test]
    public async Task Post_WithoutRequiredToken_Returns401()
    {
        await using RunningServer server = await RunningServer.StartAsync(("Otlp:Listen", "127.0.0.1:0"), ("Anonymous", "none"));
        Assert.That((await PostAsync(server, "/v1/metrics")).Status, Is.EqualTo(401));
    }

    [Test]
    public async Task Post_TlsPort_UsesNegotiatedHttpVersion()
    {
        using var directory = new TemporaryDirectory();
        using var key = ECDsa.Create();
        using X509Certificate2 certificate = new CertificateRequest("CN=test", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(100));
        await File.WriteAllLinesAsync(directory["tls.pem"], [certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem()]);
        await using RunningServer server = await RunningServer.StartAsync(("Otlp:Listen", "https://127.0.0.1:0"), ("Tls:Certificate", directory["tls.pem"]));
        using var handler = new HttpClientHandler { ServerCertificateCustomValidationCallback = (_, sent, _, _) => sent?.Thumbprint == certificate.Thumbprint };
        using var client = new HttpClient(handler);
        foreach ((string? address, Version version) in new[]
        {
            (server.OtlpHttpAddress, HttpVersion.Version11), (server.OtlpHttpAddress, HttpVersion.Version20), (server.GrpcAddress, HttpVersion.Version11),
        })
        {
            using var content = new StringContent("{}", new MediaTypeHeaderValue("application/json"));
            using var request = new HttpRequestMessage(HttpMethod.Post, address + "/v1/metrics") { Content = content, Version = version };
            using HttpResponseMessage response = await client.SendAsync(request);
            Assert.That((response.StatusCode, response.Version), Is.EqualTo((HttpStatusCode.OK, version)));
        }
    }

    [Test]
    public async Task Start_ListenNone_OpensNoOtlpPorts()
    {
        await using RunningServer server = await RunningServer.StartAsync(("Otlp:Listen", "none"));
        Assert.That((server.GrpcAddress, server.OtlpHttpAddress), Is.EqualTo(((string?)null, (string?)null)));
    }

    private static async Task<Response> PostAsync(RunningServer server, string path)
    {
        using var client = new HttpClient();
        using var content = new StringContent(OtlpMetricsTests.Request("m"), new MediaTypeHeaderValue("application/json"));
        return await Response.OfAsync(await client.PostAsync(server.OtlpHttpAddress + path, content));
    }
}
