using System.Text.Json;

namespace Tsdb.Server.Tests.Endpoints.Influx;

/// <summary>The schema as InfluxDB clients see it.</summary>
public sealed class InfluxSchemaTests
{
    private RunningServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _server = await RunningServer.StartAsync();
        await _server.WriteAsync("/write?db=b", "cpu,host=x idle=1,user=2 1000000000\ncpu,host=y idle=3 1000000000\n");
        await _server.WriteAsync("/write?db=c", "disk,dev=sda value=5 1000000000\n");
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCase("SHOW MEASUREMENTS", """[{"name":"measurements","columns":["name"],"values":[["cpu_idle"],["cpu_user"],["disk"]]}]""")]
    [TestCase("SHOW MEASUREMENTS ON b LIMIT 1", """[{"name":"measurements","columns":["name"],"values":[["cpu_idle"]]}]""")]
    [TestCase("show tag keys on \"c\" from disk", """[{"name":"disk","columns":["tagKey"],"values":[["db"],["dev"]]}]""")]
    [TestCase("SHOW TAG VALUES FROM cpu_idle WITH KEY = \"host\"", """[{"name":"cpu_idle","columns":["key","value"],"values":[["host","x"],["host","y"]]}]""")]
    [TestCase(
        "SHOW TAG KEYS FROM cpu",
        """[{"name":"cpu_idle","columns":["tagKey"],"values":[["db"],["host"]]},{"name":"cpu_user","columns":["tagKey"],"values":[["db"],["host"]]}]""")]
    [TestCase("SHOW TAG VALUES WITH KEY IN (dev, other)", """[{"name":"disk","columns":["key","value"],"values":[["dev","sda"]]}]""")]
    [TestCase("SHOW FIELD KEYS FROM disk", """[{"name":"disk","columns":["fieldKey","fieldType"],"values":[["value","float"]]}]""")]
    [TestCase("SHOW SERIES FROM disk", """[{"columns":["key"],"values":[["disk,db=c,dev=sda"]]}]""")]
    public async Task Query_Show_ReturnsStoredSchema(string statement, string series)
    {
        Response response = await _server.PostFormAsync("/query", ("q", statement));
        Assert.That(response.Status, Is.EqualTo(200), response.Text);
        Assert.That(response.Json.GetProperty("results")[0].GetProperty("series").GetRawText(), Is.EqualTo(series));
    }

    [Test]
    public async Task Query_ShowMeasurementsOfAnEmptyDatabase_HasNoSeries()
    {
        Response response = await _server.GetAsync("/query?db=none&q=SHOW%20MEASUREMENTS");
        Assert.That(response.Text, Is.EqualTo("{\"results\":[{\"statement_id\":0}]}\n"));
    }

    [Test]
    public async Task Query_Select_SuggestsPromQl()
    {
        Response response = await _server.GetAsync("/query?db=b&q=SELECT%20*%20FROM%20cpu");
        Assert.That(response.Status, Is.EqualTo(200));
        Assert.That(response.Json.GetProperty("results")[0].GetProperty("error").GetString(), Does.Contain("/api/v1/query").And.Contains("cpu_usage_idle"));
    }

    [Test]
    public async Task Query_Flux_SuggestsPromQl()
    {
        Response response = await _server.WriteAsync("/api/v2/query?org=o", "from(bucket:\"b\") |> range(start:-1h)");
        Assert.That((response.Status, response.Json.GetProperty("code").GetString()), Is.EqualTo((400, "invalid")));
        Assert.That(response.Json.GetProperty("message").GetString(), Does.Contain("/api/v1/query"));
    }

    [Test]
    public async Task Buckets_ListsWrittenBucketsAndAnyRequestedName()
    {
        Response all = await _server.GetAsync("/api/v2/buckets?org=o");
        Response one = await _server.GetAsync("/api/v2/buckets?name=later");
        IEnumerable<string?> names = all.Json.GetProperty("buckets").EnumerateArray().Select(bucket => bucket.GetProperty("name").GetString());
        Assert.That(names, Is.EqualTo((string[])["b", "c"]));
        Assert.That(one.Json.GetProperty("buckets")[0].GetProperty("name").GetString(), Is.EqualTo("later"));
        Assert.That(one.Json.GetProperty("buckets")[0].GetProperty("id").GetString(), Has.Length.EqualTo(16));
    }

    [TestCase("org=marina", "marina")]
    [TestCase("orgID=00000000000000ab", "tsdb")]
    public async Task Organizations_AnyLookup_ReturnsBucketOwner(string lookup, string name)
    {
        JsonElement organization = (await _server.GetAsync($"/api/v2/orgs?{lookup}")).Json.GetProperty("orgs")[0];
        string id = organization.GetProperty("id").GetString()!;
        Response byId = await _server.GetAsync($"/api/v2/orgs/{id}");
        Response buckets = await _server.GetAsync($"/api/v2/buckets?{lookup}&name=boat");

        Assert.That((organization.GetProperty("name").GetString(), id.Length), Is.EqualTo((name, 16)));
        Assert.That(byId.Json.GetProperty("id").GetString(), Is.EqualTo(id));
        Assert.That(buckets.Json.GetProperty("buckets")[0].GetProperty("orgID").GetString(), Is.EqualTo(id));
    }

    [Test]
    public async Task Ready_OpenDatabase_IsReady()
    {
        Response response = await _server.GetAsync("/ready");
        Assert.That((response.Status, response.Json.GetProperty("status").GetString()), Is.EqualTo((200, "ready")));
    }
}
