using System.Globalization;
using System.Text.Json;

namespace Tsdb.Server.Tests.Endpoints.Status;

public sealed class StatusEndpointTests
{
    private RunningServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _server = await RunningServer.StartAsync(("Storage:Retention", "200y"), ("Storage:RetentionBytes", "1TiB"), ("Query:Timeout", "90s"));
        await _server.WriteAsync("/write", "cpu,host=a value=1 1000000000\ncpu,host=b value=1 2000000000\nmem,host=a value=1 3000000000\n");
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [Test]
    public async Task Tsdb_ThreeSeries_ReturnsCardinalityStats()
    {
        Response response = await _server.GetAsync("/api/v1/status/tsdb");
        Assert.That(response.Data.GetRawText(), Is.EqualTo(
            """
            {"headStats":{"numSeries":3,"numLabelPairs":4,"chunkCount":3,"minTime":1000,"maxTime":3000},
            "seriesCountByMetricName":[{"name":"cpu","value":2},{"name":"mem","value":1}],
            "labelValueCountByLabelName":[{"name":"__name__","value":2},{"name":"host","value":2}],
            "memoryInBytesByLabelName":[{"name":"__name__","value":9},{"name":"host","value":3}],
            "seriesCountByLabelValuePair":[{"name":"__name__=cpu","value":2},{"name":"host=a","value":2},
            {"name":"__name__=mem","value":1},{"name":"host=b","value":1}],
            "blockStats":{"numBlocks":0,"indexBytes":0,"memoryBytes":0}}
            """.Replace("\n", "", StringComparison.Ordinal)));
    }

    [Test]
    public async Task Tsdb_Limit_TruncatesEachList()
    {
        Response response = await _server.GetAsync("/api/v1/status/tsdb?limit=1");
        Assert.That(
            response.Data.EnumerateObject().Where(list => list.Value.ValueKind == JsonValueKind.Array).Select(list => list.Value.GetArrayLength()),
            Is.All.EqualTo(1));
    }

    [TestCase("0", "limit must be a positive number")]
    [TestCase("-1", "limit must be a positive number")]
    [TestCase("x", "limit must be a positive number")]
    [TestCase("10001", "limit must not exceed 10000")]
    public async Task Tsdb_BadLimit_Returns400(string limit, string reason)
    {
        Response response = await _server.GetAsync($"/api/v1/status/tsdb?limit={limit}");
        Assert.That((response.Status, response.Json.GetProperty("error").GetString()), Is.EqualTo((400, reason)));
    }

    [Test]
    public async Task Config_Get_ReturnsEffectiveSettingsAsYaml()
    {
        string? yaml = (await _server.GetAsync("/api/v1/status/config")).Data.GetProperty("yaml").GetString();
        Assert.That(yaml, Does.StartWith("global: {}\nTsdb:\n  DataDirectory: \"").And.Contain("\n  Listen: [\"http://127.0.0.1:0\"]\n")
            .And.Contain("\n  Query:\n").And.Contain("\n    Timeout: \"90s\"\n").And.Contain("\n    MaxSamples: \"50000000\"\n"));
    }

    [Test]
    public async Task Flags_Get_ReturnsEffectiveSettingsByFlag()
    {
        JsonElement flags = (await _server.GetAsync("/api/v1/status/flags")).Data;
        Assert.That(flags.GetProperty("query-timeout").GetString(), Is.EqualTo("90s"));
        Assert.That(flags.GetProperty("query-lookback-delta").GetString(), Is.EqualTo("5m"));
        Assert.That(flags.GetProperty("listen").GetString(), Is.EqualTo("http://127.0.0.1:0"));
    }

    [Test]
    public async Task Settings_Get_DescribesEverySetting()
    {
        Dictionary<string, JsonElement> settings =
            (await _server.GetAsync("/api/v1/status/settings")).Data.EnumerateArray().ToDictionary(setting => setting.GetProperty("flag").GetString()!);
        Assert.That(settings["--query-timeout"].GetProperty("value").GetString(), Is.EqualTo("90s"));
        Assert.That(settings["--query-lookback-delta"].GetProperty("default").GetString(), Is.EqualTo("5m"));
        Assert.That(settings.Values.Select(setting => setting.GetProperty("description").GetString()), Has.None.Empty);
    }

    [Test]
    public async Task RuntimeInfo_Get_ReturnsTimesAndRetention()
    {
        JsonElement info = (await _server.GetAsync("/api/v1/status/runtimeinfo")).Data;
        DateTimeOffset start = DateTimeOffset.Parse(info.GetProperty("startTime").GetString()!, CultureInfo.InvariantCulture);
        DateTimeOffset now = DateTimeOffset.Parse(info.GetProperty("serverTime").GetString()!, CultureInfo.InvariantCulture);
        Assert.That(start, Is.LessThan(now));
        Assert.That(info.GetProperty("storageRetention").GetString(), Is.EqualTo("200y or 1TiB"));
        Assert.That(info.GetProperty("GOMAXPROCS").GetInt32(), Is.EqualTo(Environment.ProcessorCount));
    }
}
