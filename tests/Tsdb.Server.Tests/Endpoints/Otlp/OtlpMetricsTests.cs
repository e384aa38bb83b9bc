using System.IO.Compression;
using System.Net.Http.Headers;
using Tsdb.AspNetCore.Endpoints.Otlp;
using Tsdb.Ingest.Otlp;
using Tsdb.Testing.Logging;

namespace Tsdb.Server.Tests.Endpoints.Otlp;

public sealed class OtlpMetricsTests
{
    private const string Protobuf = "application/x-protobuf";
    private const string Json = "application/json";

    private RunningServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync() => _server = await RunningServer.StartAsync(("Otlp:MaxRequestBytes", "64KiB"));

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    /// <summary>Returns a JSON request with one gauge.</summary>
    public static string Request(string name)
    {
        const string data = """{"dataPoints":[{"timeUnixNano":"1700000000000000000","asInt":7}]}""";
        return $$"""{"resourceMetrics":[{"scopeMetrics":[{"metrics":[{"name":"{{name}}","gauge":{{data}} }]}]}]}""";
    }

    [Test]
    public async Task Post_ValidPoints_ReturnsEmptyMessageAndStoresThem(
        [Values("/v1/metrics", "/api/v1/otlp/v1/metrics", "/opentelemetry/v1/metrics")] string path,
        [Values(Protobuf, Json)] string type,
        [Values] bool isZipped)
    {
        string name = $"m{path.Length}_{type.Length}_{isZipped}";
        byte[] body = Encode(Request(name), type);
        Response response = await PostAsync(isZipped ? Zip(body) : body, type, path, isZipped ? "gzip" : null);
        Assert.That((response.Status, response.Text, response.ContentHeaders.ContentType?.MediaType), Is.EqualTo((200, type == Json ? "{}" : "", type)));
        Assert.That(await ReadAsync(name), Is.EqualTo("7"));
    }

    [TestCase(Json + "; charset=utf-8", Json)]
    [TestCase("Application/JSON;charset=\"UTF-8\"", Json)]
    [TestCase(Protobuf + "; charset=utf-8", Protobuf)]
    public async Task Post_TypeWithAParameter_IsAccepted(string header, string type)
    {
        string name = $"typed{header.Length}";
        Assert.That(((await PostAsync(Encode(Request(name), type), header)).Status, await ReadAsync(name)), Is.EqualTo((200, "7")));
    }

    [TestCase(3000, 200)]
    [TestCase(10_000, 413)]
    public async Task Post_JsonLargerAsProtobuf_IsLimitedByProtobufSize(int counts, int status)
    {
        string point = $"{{\"bucketCounts\":[{string.Join(',', Enumerable.Repeat(0, counts))}],\"timeUnixNano\":1700000000000000000,\"count\":7}}";
        string json = $$$"""
            {"resourceMetrics":[{"scopeMetrics":[{"metrics":[{"name":"h{{{counts}}}","histogram":{"aggregationTemporality":2,"dataPoints":[{{{point}}}]}}]}]}]}
            """;
        Assert.That((await PostAsync(Encode(json, Json), Json)).Status, Is.EqualTo(status));
        Assert.That((await _server.GetAsync($"/api/v1/query?query=h{counts}_count&time=1700000001")).Result.Contains("\"7\""), Is.EqualTo(status == 200));
    }

    [Test]
    public async Task Post_NamesThatShareASeries_AreReportedAndLoggedOnce()
    {
        var log = new ListLoggerFactory();
        await using RunningServer server = await RunningServer.StartLoggedAsync(log);
        List<string> rejected = [];
        foreach (string name in new[] { "pump.load", "pump_load", "pump_load" })
        {
            using var content = new StringContent(Request(name), new MediaTypeHeaderValue(Json));
            Response response = await Response.OfAsync(await server.Client.PostAsync("/v1/metrics", content));
            rejected.Add(response.Text == "{}" ? "" : response.Json.GetProperty("partialSuccess").GetProperty("rejectedDataPoints").GetString()!);
        }

        Assert.That(rejected, Is.EqualTo(new[] { "", "1", "1" }));
        Assert.That(log.Logger.Messages.Select(entry => entry.Message), Has.One.Contains("Otlp:TranslationStrategy"));
    }

    [Test]
    public async Task Post_ChunkedBody_IsAccepted()
    {
        using var content = new StreamContent(new MemoryStream(Encode(Request("chunked"), Protobuf)));
        content.Headers.ContentType = new MediaTypeHeaderValue(Protobuf);
        using var request = new HttpRequestMessage(HttpMethod.Post, "/v1/metrics") { Content = content };
        request.Headers.TransferEncodingChunked = true;
        Assert.That((await Response.OfAsync(await _server.Client.SendAsync(request))).Status, Is.EqualTo(200));
        Assert.That(await ReadAsync("chunked"), Is.EqualTo("7"));
    }

    [Test]
    public async Task Post_RejectedPoint_ReturnsPartialSuccess([Values(Protobuf, Json)] string type)
    {
        Response response = await PostAsync(Encode(Request("..."), type), type);
        Assert.That(response.Status, Is.EqualTo(200));
        Assert.That(response.Text, Does.Contain("rejected data points: 1; ").And.Contain("the metric name is empty after normalization"));
        if (type == Json)
        {
            Assert.That(response.Json.GetProperty("partialSuccess").GetProperty("rejectedDataPoints").GetString(), Is.EqualTo("1"));
        }
    }

    [TestCase(Protobuf, null, "\n\u0005x", TestName = "corrupt protobuf")]
    [TestCase(Json, null, "{", TestName = "truncated JSON")]
    [TestCase(Protobuf, "gzip", "plain", TestName = "invalid gzip")]
    [TestCase(Protobuf, "br", "", TestName = "unknown encoding")]
    [TestCase(Json + "; charset=utf-16", null, "{}", TestName = "unsupported charset")]
    [TestCase("text/plain", null, "", TestName = "unsupported content type")]
    public async Task Post_MalformedBody_Returns400WithStatusMessage(string type, string? encoding, string body)
    {
        Response response = await PostAsync(System.Text.Encoding.UTF8.GetBytes(body), type, encoding: encoding);
        Assert.That(response.Status, Is.EqualTo(400));
        string? message = type.StartsWith(Json, StringComparison.Ordinal)
            ? response.Json.GetProperty("message").GetString()
            : OtlpMessages.TextOf(System.Text.Encoding.UTF8.GetBytes(response.Text));
        Assert.That(message, Does.Match("^The [a-zA-Z-]+ .+\\.$"));
    }

    [Test]
    public async Task Post_TooLarge_Returns413()
    {
        Response response = await PostAsync(Zip(new byte[70_000]), Protobuf, encoding: "gzip");
        Assert.That(response.Status, Is.EqualTo(413));
        Assert.That(response.Text, Does.Contain("Otlp:MaxRequestBytes"));
    }

    [Test]
    public async Task Post_NothingToStore_Returns200() => Assert.That((await PostAsync([], Protobuf)).Status, Is.EqualTo(200));

    /// <summary>Encodes a JSON request as JSON or protobuf.</summary>
    public static byte[] Encode(string json, string type)
    {
        byte[] utf8 = System.Text.Encoding.UTF8.GetBytes(json);
        return type == Json ? utf8 : OtlpJson.ToProtobuf(utf8);
    }

    public static byte[] Zip(byte[] bytes)
    {
        using var zipped = new MemoryStream();
        using (var gzip = new GZipStream(zipped, CompressionLevel.Fastest))
        {
            gzip.Write(bytes);
        }

        return zipped.ToArray();
    }

    private async Task<string?> ReadAsync(string name) =>
        (await _server.GetAsync($"/api/v1/query?query={name}&time=1700000001")).Data.GetProperty("result")[0].GetProperty("value")[1].GetString();

    private async Task<Response> PostAsync(byte[] body, string type, string path = "/v1/metrics", string? encoding = null)
    {
        using var content = new ByteArrayContent(body);
        content.Headers.ContentType = MediaTypeHeaderValue.Parse(type);
        if (encoding is not null)
        {
            content.Headers.ContentEncoding.Add(encoding);
        }

        return await Response.OfAsync(await _server.Client.PostAsync(path, content));
    }
}
