using System.Text.Json;
using Tsdb.Server.Tests.Endpoints.Influx;

namespace Tsdb.Server.Tests.Clients;

/// <summary>Replays the requests of Grafana's InfluxDB data source, which is configured to use either GET or POST.</summary>
public sealed class GrafanaInfluxRequestTests
{
    private const string TimeFilter = "time >= 1700000000000ms and time <= 1700000059000ms";

    private RunningServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _server = await RunningServer.StartAsync();
        await _server.WriteAsync("/write?db=telegraf&precision=s", """
            cpu,host=a usage_idle=90 1700000000
            cpu,host=a usage_idle=80 1700000010
            cpu,host=b usage_idle=50 1700000040
            events,host=a title="deployed" 1700000020
            """);
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCase("SHOW measurements", """[["cpu"],["events"]]""", TestName = "Health check")]
    [TestCase("SHOW RETENTION POLICIES on \"telegraf\"", """[["autogen","0s","168h0m0s",1,true]]""", TestName = "Policy picker")]
    [TestCase("SHOW MEASUREMENTS WITH MEASUREMENT =~ /(?i)CP/ LIMIT 100", """[["cpu"]]""", TestName = "Measurement picker")]
    [TestCase("SHOW TAG KEYS FROM \"autogen\".\"cpu\"", """[["host"]]""", TestName = "Tag picker")]
    [TestCase("SHOW FIELD KEYS FROM \"autogen\".\"events\"", """[["title","string"]]""", TestName = "Field picker")]
    [TestCase("SHOW TAG VALUES FROM \"cpu\" WITH KEY = \"host\" WHERE \"host\"::tag =~ /^(b|c)$/", """[["host","b"]]""", TestName = "Variable")]
    [TestCase($"SELECT title FROM events WHERE {TimeFilter} ORDER BY time ASC", """[[1700000020000,"deployed"]]""", TestName = "Annotation")]
    [TestCase(
        $"SELECT mean(\"usage_idle\") FROM \"autogen\".\"cpu\" WHERE (\"host\"::tag =~ /^(a|b)$/) AND {TimeFilter} " +
        "GROUP BY time(40s), \"host\"::tag fill(null) ORDER BY time ASC tz('Europe/Berlin')",
        "[[1700000000000,85],[1700000040000,null]][[1700000000000,null],[1700000040000,50]]",
        TestName = "Panel")]
    public async Task Request_ByGetOrPost_ReturnsRows(string query, string rows)
    {
        const string path = "/query?db=telegraf&epoch=ms&rp=autogen";

        Assert.That(InfluxRequests.RowsOf(await _server.GetAsync($"{path}&q={Uri.EscapeDataString(query)}")), Is.EqualTo(rows));
        Assert.That(InfluxRequests.RowsOf(await _server.PostFormAsync(path, ("q", query))), Is.EqualTo(rows));
    }

    [Test]
    public async Task Panel_WithSeveralQueries_GetsOneResultEach()
    {
        Response response = await _server.PostFormAsync("/query?db=telegraf&epoch=ms", ("q", "SELECT last(title) FROM events;SELECT max(none) FROM cpu"));

        JsonElement[] results = [.. response.Json.GetProperty("results").EnumerateArray()];
        Assert.That(
            results.Select(result => (result.GetProperty("statement_id").GetInt32(), result.TryGetProperty("series", out _))),
            Is.EqualTo([(0, true), (1, false)]));
    }
}
