using System.IO.Compression;

namespace Tsdb.Server.Tests.Clients;

/// <summary>Status codes for failed writes. Clients decide by the status code alone whether to retry, drop or split a batch.</summary>
public sealed class RetryMatrixTests
{
    private static readonly string[] WritePaths = ["/write", "/api/v2/write"];

    private RunningServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync() => _server = await RunningServer.StartAsync(("Write:MaxLineProtocolBytes", "64KiB"));

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCaseSource(nameof(WritePaths))]
    public async Task Success_Returns204WithoutBody(string path)
    {
        Response response = await _server.WriteAsync(path, "fine value=1 1000000000");
        Assert.That((response.Status, response.Text), Is.EqualTo((204, "")));
    }

    [TestCase("/write", "^[1-9][0-9]*$")]
    [TestCase("/api/v1/write", "^[1-9][0-9]*$")]
    [TestCase("/api/v2/write", null)] // v2 clients retry better without Retry-After
    public async Task NotReady_Returns503SoThatClientsRetry(string path, string? retryAfter)
    {
        await using RunningServer unopened = await RunningServer.StartUnopenedAsync();
        Response response = await Response.OfAsync(await unopened.Client.PostAsync(path, null));
        Assert.That(response.Status, Is.EqualTo(503));
        Assert.That(response.Header("Retry-After"), retryAfter is null ? Is.Null : Does.Match(retryAfter));
        Assert.That(response.Text, Does.Contain("being opened"));
        foreach (string probe in new[] { "/-/ready", "/health", "/api/v1/query?query=up" })
        {
            Response notYet = await unopened.GetAsync(probe);
            Assert.That((notYet.Status, notYet.Header("Retry-After")), Is.EqualTo((503, "1")), probe);
        }

        Assert.That((await unopened.GetAsync("/-/healthy")).Status, Is.EqualTo(200));
    }

    [TestCaseSource(nameof(WritePaths))]
    public async Task BadData_NeverReturns500(string path)
    {
        var random = new Random(7);
        for (int i = 0; i < 500; i++)
        {
            byte[] noise = new byte[random.Next(1, 400)];
            random.NextBytes(noise);
            byte[] body = [.. "m,t=x value=1 1\n"u8[..random.Next(0, 16)], .. noise];
            Response response = await _server.WriteAsync(path, body, encoding: null);
            Assert.That(response.Status, Is.AnyOf(204, 400), Convert.ToHexString(body));
        }
    }

    [TestCaseSource(nameof(WritePaths))]
    public async Task PartialWrite_Returns400AndIsIdempotent(string path)
    {
        string metric = path == "/write" ? "again_one" : "again_two";
        string lines = $"{metric} value=1 1000000000\nbad\n{metric} value=2 2000000000\n";
        string[] responses = [.. (await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => _server.WriteAsync(path, lines)))).Select(response =>
        {
            Assert.That(response.Status, Is.EqualTo(400));
            return response.Text;
        })];
        Assert.That(responses.Distinct().Count(), Is.EqualTo(1));
        Assert.That(responses[0], Does.Contain("partial write: 1 of 3 lines rejected, 2 samples written; line 2: "));
        Response values = await _server.GetAsync($"/api/v1/query?query={metric}[1m]&time=10");
        Assert.That(values.Result, Does.Contain("""[[1,"1"],[2,"2"]]"""));
    }

    [TestCaseSource(nameof(WritePaths))]
    public async Task TooLarge_Returns413AndHalvesAreAccepted(string path)
    {
        string half = string.Concat(Enumerable.Range(0, 1200).Select(i => $"large,i={i} value=1 {i}000000000\n"));
        Assert.That((await _server.WriteAsync(path, half + half)).Status, Is.EqualTo(413));
        Assert.That((await _server.WriteAsync(path, half)).Status, Is.EqualTo(204));
    }

    [TestCase("gzip")]
    [TestCase("zstd")]
    public async Task DecompressionBomb_Returns413WithBoundedMemory(string encoding)
    {
        byte[] bomb = Bomb(encoding, mebibytes: 256);
        Assert.That(bomb, Has.Length.LessThan(1 << 20));
        await using RunningServer server = await RunningServer.StartAsync(("Write:MaxLineProtocolBytes", "255MiB"));
        await server.WriteAsync("/write", "warm value=1 1");
        long before = GC.GetTotalAllocatedBytes();
        Response response = await server.WriteAsync("/write", bomb, encoding);
        Assert.That(response.Status, Is.EqualTo(413));
        Assert.That(response.Text, Does.Contain("Write:MaxLineProtocolBytes"));
        Assert.That(GC.GetTotalAllocatedBytes() - before, Is.LessThan(32 << 20));
    }

    private static byte[] Bomb(string encoding, int mebibytes)
    {
        using var encoded = new MemoryStream();
        using (Stream encoder = encoding == "gzip"
            ? new GZipStream(encoded, CompressionLevel.Optimal, leaveOpen: true)
            : new ZstdSharp.CompressionStream(encoded, leaveOpen: true))
        {
            byte[] text = new byte[1 << 20];
            text.AsSpan().Fill((byte)'x');
            for (int i = 0; i < mebibytes; i++)
            {
                encoder.Write(text);
            }
        }

        return encoded.ToArray();
    }
}
