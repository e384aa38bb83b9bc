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
        await _server.WriteAsync("/api/v1/import/prometheus?precision=s", "up{job=\"node\"} 1 1\n");
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCase("b", "SHOW MEASUREMENTS", """[["cpu"]]""")]
    [TestCase("b", "SHOW FIELD KEYS ON c", """[["value","float"]]""")]
    [TestCase("c", "SHOW SERIES FROM disk", """[["disk,dev=sda"]]""")]
    [TestCase("tsdb", "SELECT * FROM up", """[[1,"node",1]]""")]
    [TestCase("", "SHOW MEASUREMENTS ON b LIMIT 1", """[["cpu"]]""")]
    [TestCase("tsdb", "SHOW MEASUREMENTS", """[["up"]]""")]
    [TestCase("", "SHOW MEASUREMENTS", """[["cpu"],["disk"],["up"]]""")]
    public async Task Query_ReturnsStoredSchema(string database, string statement, string rows) =>
        Assert.That(await _server.RowsAsync(statement, database), Is.EqualTo(rows));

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
