using System.IO.Compression;
using Tsdb.Testing.Logging;

namespace Tsdb.Server.Tests.Endpoints.Influx;

/// <summary>Writes without a precision parameter, and files saved by text editors, on both write endpoints.</summary>
public sealed class PrecisionDetectionTests
{
    private RunningServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync() => _server = await RunningServer.StartAsync(("Write:DetectPrecision", "true"));

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCase("/write", "1700000000", "1700000000")]
    [TestCase("/write?precision=", "1700000000000", "1700000000")]
    [TestCase("/api/v2/write", "1700000000000000", "1700000000")]
    [TestCase("/api/v2/write?org=o", "1700000000000000000", "1700000000")]
    [TestCase("/write?precision=ns", "1700000000000", "1700")]
    [TestCase("/write?precision=n", "1700000000000", "1700")]
    [TestCase("/api/v2/write?precision=ns", "1700000000000", "1700")]
    public async Task Post_Timestamp_UsesGivenOrDetectedPrecision(string path, string timestamp, string seconds)
    {
        string metric = $"at_{path.Length}_{timestamp.Length}";
        Assert.That((await _server.WriteAsync(path, $"{metric} value=1 {timestamp}")).Status, Is.EqualTo(204));

        Assert.That((await _server.GetAsync($"/api/v1/query?query=timestamp({metric})&time={seconds}")).Result, Does.Contain($"\"{seconds}\""));
    }

    [Test]
    public async Task Post_DetectedPrecisionAndSkippedStrings_AreLoggedOnce()
    {
        using var logging = new ListLoggerFactory();
        await using RunningServer server = await RunningServer.StartLoggedAsync(logging, ("Write:DetectPrecision", "true"), ("Write:StoreStrings", "false"));
        for (int i = 0; i < 3; i++)
        {
            await server.WriteAsync("/write", "door open=true,by=\"Anna\" 1700000000");
            await server.WriteAsync("/api/v2/write", "door open=true,by=\"Bert\" 1700000000000");
        }

        string[] messages = [.. logging.Logger.Messages.Select(message => message.Message)];
        Assert.That(messages.Where(message => message.Contains("interpreting its timestamps as")).Select(message => message.Split(' ')[10]), Is.EqualTo(
            new[] { "seconds,", "milliseconds," }));
        Assert.That(messages.Where(message => message.Contains("Skipping string field by of door")), Has.Exactly(1).Items);
    }

    [TestCase("# comment\rm v=1 1700000000\rm v=2 1700000060\r\n")]
    [TestCase("m v=1 1700000000\rm v=2 1700000060\r")]
    [TestCase("m v=1 1700000000\n# comment\rm v=2 1700000060\n")]
    public async Task Post_BareCarriageReturns_AreReportedAsCause(string body)
    {
        Response response = await _server.WriteAsync("/write", body);

        Assert.That($"{response.Status} {response.Text}", Does.StartWith("400").And.Contain("carriage return"));
    }

    [Test]
    public async Task Post_CompressedFileWithBom_WritesOneSeries()
    {
        var compressed = new MemoryStream();
        await using (var gzip = new GZipStream(compressed, CompressionLevel.Fastest, leaveOpen: true))
        {
            await gzip.WriteAsync("\uFEFFfridge temp=4.5 1700000000\n\uFEFFfridge temp=5.5 1700000060\n"u8.ToArray());
        }

        Assert.That((await _server.WriteAsync("/write", compressed.ToArray(), "gzip")).Status, Is.EqualTo(204));
        Assert.That((await _server.GetAsync("/api/v1/query?query=count_over_time({__name__=~\".*fridge.*\"}[5m])&time=1700000060")).Result, Is.EqualTo(
            """[{"metric":{},"value":[1700000060,"2"]}]"""));
    }
}
