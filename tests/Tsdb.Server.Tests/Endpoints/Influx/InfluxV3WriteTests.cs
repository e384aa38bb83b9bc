using System.Text.Json;

namespace Tsdb.Server.Tests.Endpoints.Influx;

public sealed class InfluxV3WriteTests
{
    private const string Path = "/api/v3/write_lp?db=plant";

    private RunningServer _server = null!;

    [SetUp]
    public async Task StartAsync() => _server = await RunningServer.StartAsync();

    [TearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCase("&precision=second", "1")]
    [TestCase("&precision=millisecond", "1000")]
    [TestCase("&precision=us", "1000000")]
    [TestCase("&precision=auto", "1000000000")]
    [TestCase("&no_sync=true&accept_partial=false", "1000000000")]
    public async Task Write_Line_IsStoredWithItsTimestamp(string parameters, string timestamp)
    {
        Response written = await _server.WriteAsync(Path + parameters, $"kiln,id=a temp=20.5 {timestamp}");
        Response found = await _server.GetAsync("/api/v1/query?query=kiln_temp&time=1");
        Assert.That(written.Status, Is.EqualTo(204), written.Text);
        Assert.That(found.Result, Is.EqualTo("""[{"metric":{"__name__":"kiln_temp","db":"plant","id":"a"},"value":[1,"20.5"]}]"""));
    }

    [TestCase("", 2)]
    [TestCase("&accept_partial=true", 2)]
    [TestCase("&accept_partial=false", 0)]
    public async Task Write_BadLine_WritesOtherLinesUnlessAcceptPartialIsFalse(string parameters, int series)
    {
        Response written = await _server.WriteAsync(Path + parameters, "a value=1 1000000000\nnonsense\nb value=1 1000000000\n");
        Response found = await _server.GetAsync("/api/v1/query?query={db='plant'}&time=1");
        JsonElement line = written.Json.GetProperty("data")[0];

        Assert.That(written.Status, Is.EqualTo(400));
        Assert.That((line.GetProperty("line_number").GetInt32(), line.GetProperty("original_line").GetString()), Is.EqualTo((2, "nonsense")));
        Assert.That(written.Json.GetProperty("written").GetInt32(), Is.EqualTo(series));
        Assert.That(found.Data.GetProperty("result").GetArrayLength(), Is.EqualTo(series));
    }
}
