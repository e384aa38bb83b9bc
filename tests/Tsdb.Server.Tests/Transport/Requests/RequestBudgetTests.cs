using System.IO.Compression;
using System.Net.Http.Headers;
using Microsoft.Extensions.DependencyInjection;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Testing.Processes;
using Tsdb.Testing.RemoteWrite;

namespace Tsdb.Server.Tests.Transport.Requests;

/// <summary>Every endpoint that reads a body reserves memory from one shared budget, and releases it afterward.</summary>
public sealed class RequestBudgetTests
{
    private const int PaddingBytes = 300 << 10;

    private static readonly string Spaces = new(' ', PaddingBytes);
    private static readonly string Comments = string.Concat(Enumerable.Repeat($"#{new string('a', 1022)}\n", PaddingBytes >> 10));

    private RunningServer _server = null!;

    private RequestBudget Budget => _server.Services.GetRequiredService<RequestBudget>();

    [OneTimeSetUp]
    public async Task StartAsync() => _server = await RunningServer.StartAsync(("Http:MaxTotalRequestBytes", "4MiB"));

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCase("/write")]
    [TestCase("/api/v3/write_lp?db=a&accept_partial=false")]
    [TestCase("/api/v1/import/prometheus")]
    [TestCase("/metrics/job/a")]
    [TestCase("/api/v1/write")]
    [TestCase("/v1/metrics")]
    [TestCase("/api/v1/query")]
    [TestCase("/api/v2/buckets")]
    public async Task Post_BudgetExhausted_Returns503UntilReleased(string path)
    {
        Assert.That(Budget.TryReserve(Budget.LimitBytes), Is.True);
        Response rejected = await PostAsync(path);
        Response small = await _server.WriteAsync("/write", "small value=1");
        Budget.Release(Budget.LimitBytes);

        Assert.That($"{rejected.Status} {rejected.Text}", Does.StartWith("503").And.Contain("Http:MaxTotalRequestBytes"));
        Assert.That(small.Status, Is.EqualTo(204));
        Assert.That((await PostAsync(path)).Status, Is.LessThan(300));
        await AllIsReleasedAsync();
    }

    [Test]
    public async Task Post_BodyExceedsWholeBudget_Returns413()
    {
        Response response = await _server.WriteAsync("/api/v3/write_lp?db=a&accept_partial=false", string.Concat(Enumerable.Repeat(Comments, 20)));

        Assert.That($"{response.Status} {response.Text}", Does.StartWith("413").And.Contain("Http:MaxTotalRequestBytes"));
        await AllIsReleasedAsync();
    }

    [TestCase("/api/v1/import", "text/plain")]
    [TestCase("/api/v1/import/prometheus", "application/vnd.google.protobuf")]
    public async Task Post_BufferedImportExceedsBudget_Returns413(string path, string type)
    {
        using HttpContent content = Encoded(Gzip(new string(' ', 5 << 20)), "gzip", type);

        Response response = await Response.OfAsync(await _server.Client.PostAsync(path, content));

        Assert.That($"{response.Status} {response.Text}", Does.StartWith("413").And.Contain("Http:MaxTotalRequestBytes"));
        await AllIsReleasedAsync();
    }

    private Task AllIsReleasedAsync() =>
        Eventually.HoldsAsync(() => Task.FromResult(Budget.UsedBytes == 0), Eventually.MaxWait, () => $"{Budget.UsedBytes} bytes are still held");

    private async Task<Response> PostAsync(string path)
    {
        using HttpContent content = path switch
        {
            "/api/v1/write" => Encoded(
                Snappier.Snappy.CompressToArray(new V1Message().Metadata("m", default, Spaces, "").Bytes), "snappy", "application/x-protobuf"),
            "/v1/metrics" => Encoded(Gzip($"{{{Spaces}}}"), "gzip", "application/json"),
            "/api/v1/query" => new FormUrlEncodedContent([new("query", "1"), new("padding", Spaces)]),
            "/api/v2/buckets" => new StringContent($"{{\"name\":\"a\"{Spaces}}}"),
            _ => Encoded(Gzip(Comments), "gzip", "text/plain"),
        };
        return await Response.OfAsync(await _server.Client.PostAsync(path, content));
    }

    private static ByteArrayContent Encoded(byte[] body, string encoding, string type) =>
        new(body) { Headers = { ContentType = new MediaTypeHeaderValue(type), ContentEncoding = { encoding } } };

    private static byte[] Gzip(string text)
    {
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Fastest))
        {
            gzip.Write(System.Text.Encoding.UTF8.GetBytes(text));
        }

        return packed.ToArray();
    }
}
