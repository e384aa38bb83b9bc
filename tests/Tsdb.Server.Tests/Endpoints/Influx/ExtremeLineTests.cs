using System.Text.Json;

namespace Tsdb.Server.Tests.Endpoints.Influx;

/// <summary>Edge-case lines: each is either stored and readable, or rejected with a reason while the other lines of the request are written.</summary>
public sealed class ExtremeLineTests
{
    private RunningServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync() => _server = await RunningServer.StartAsync();

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCase("0", "0")]
    [TestCase("-1500000000", "-1.5")]
    [TestCase("9223372036854775806", "9223372036.855")]
    [TestCase("-9223372036854775806", "-9223372036.854")]
    public async Task Post_TimestampInRange_IsQueryable(string timestamp, string timeSeconds)
    {
        string metric = $"at_{timestamp.Replace('-', 'm')}";
        Assert.That((await _server.WriteAsync("/write", $"{metric} value=1 {timestamp}")).Status, Is.EqualTo(204));
        Response response = await _server.PostFormAsync("/api/v1/query", ("query", $"count_over_time({metric}[1s])"), ("time", timeSeconds));
        Assert.That(response.Result, Does.Contain("\"1\""));
    }

    [TestCase("9223372036854775807")]
    [TestCase("-9223372036854775807")]
    [TestCase("-9223372036854775808")]
    [TestCase("99999999999999999999")]
    public async Task Post_TimestampOutOfRange_RejectsOnlyThatLine(string timestamp)
    {
        Response response = await _server.WriteAsync("/write", $"edge value=1 1\nedge value=2 {timestamp}\nedge value=3 3\n");
        AssertOneLineRejected(response, "the timestamp, in nanoseconds, must be from -9223372036854775806 to 9223372036854775806 (at byte 14)");
    }

    [Test]
    public async Task Post_TenThousandLabels_RejectsOnlyThatLine()
    {
        string labels = string.Concat(Enumerable.Range(0, 10_000).Select(i => $",l{i}=v"));
        Response response = await _server.WriteAsync("/write", $"edge value=1 1\nedge{labels} value=2 2\nedge value=3 3\n");
        AssertOneLineRejected(response, "the series has more labels than the limit of 128 (setting MaxLabels)");
    }

    [Test]
    public async Task Post_MegabyteLabelValue_RejectsOnlyThatLine()
    {
        string value = new('v', 1_000_000);
        Response response = await _server.WriteAsync("/write", $"edge value=1 1\nedge,l={value} value=2 2\nedge value=3 3\n");
        AssertOneLineRejected(response, "a label value is longer than the limit of 16384 bytes (setting MaxLabelValueBytes)");
        Assert.That(response.Text, Has.Length.LessThan(2000), "the quoted line is truncated");
    }

    [Test]
    public async Task Post_InvalidUtf8_RejectsOnlyThatLine()
    {
        byte[] body = [.. "edge value=1 1\nedge,l=v"u8, 0xC3, 0x28, .. " value=2 2\nedge value=3 3\n"u8];
        Response response = await _server.WriteAsync("/write", body, encoding: null);
        AssertOneLineRejected(response, "the text is not valid UTF-8 (at byte 9)");
    }

    [Test]
    public async Task Post_ConcurrentWritersToOneSeries_LoseNoSamples()
    {
        await Task.WhenAll(Enumerable.Range(0, 2).Select(async writer =>
        {
            // The writers use interleaved timestamps, and both also write timestamp 0.
            for (int i = 0; i < 200; i++)
            {
                long second = (2 * i) + writer + 1;
                Response response = await _server.WriteAsync("/write", $"both value={second} {second}000000000\nboth value={writer} 0\n");
                Assert.That(response.Status, Is.EqualTo(204));
            }
        }));
        Response read = await _server.GetAsync("/api/v1/query?query=both[1h]&time=1000");
        JsonElement[] points = [.. read.Data.GetProperty("result")[0].GetProperty("values").EnumerateArray()];
        Assert.That(points.Skip(1).Select(point => point[1].GetString()), Is.EqualTo(Enumerable.Range(1, 400).Select(i => $"{i}")));
        Assert.That(points[0].GetRawText(), Is.EqualTo("[0,\"0\"]").Or.EqualTo("[0,\"1\"]"));
    }

    private static void AssertOneLineRejected(Response response, string reason)
    {
        Assert.That(response.Status, Is.EqualTo(400));
        Assert.That(response.Json.GetProperty("written").GetInt64(), Is.EqualTo(2));
        JsonElement error = response.Json.GetProperty("errors").EnumerateArray().Single();
        Assert.That(error.GetProperty("line").GetInt64(), Is.EqualTo(2));
        Assert.That(error.GetProperty("reason").GetString(), Does.StartWith(reason));
    }
}
