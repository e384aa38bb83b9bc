using System.Net.Http.Headers;
using System.Text.Json;

namespace Tsdb.Server.Tests.Endpoints.Influx;

public sealed class InfluxDeleteTests
{
    private RunningServer _server = null!;

    [SetUp]
    public async Task StartAsync()
    {
        _server = await RunningServer.StartAsync();
        await _server.WriteAsync(
            "/api/v2/write?bucket=b", "cpu,host=x idle=1,user=2 1000000000\ncpu,host=y idle=3 1000000000\ndisk,host=x value=4 1000000000\n");
        await _server.WriteAsync("/api/v2/write?bucket=c", "disk,host=x value=5 1000000000\n");
    }

    [TearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCase("""_measurement="disk" """, "1 2 3 5")]
    [TestCase("""_measurement="cpu" """, "4 5")]
    [TestCase("""_measurement="cpu" AND host="y" """, "1 2 4 5")]
    [TestCase("""_measurement="nothing_there" """, "1 2 3 4 5")]
    [TestCase("""_measurement="cpu" AND _field="idle" """, "2 4 5")]
    [TestCase("""_measurement="cpu" and _field='idle' and "host"!="y" """, "2 3 4 5")]
    [TestCase("""host="x" """, "3 5")]
    [TestCase("", "5")]
    public async Task Delete_Predicate_DeletesMatchingSeries(string predicate, string remaining)
    {
        Response response = await DeleteAsync(predicate);
        Assert.That(response.Status, Is.EqualTo(204), response.Text);
        Assert.That(await RemainingAsync(), Is.EqualTo(remaining));
    }

    [TestCase("""host="x" OR host="y" """, "Cannot parse the predicate")]
    [TestCase("host=x", "Cannot parse the predicate")]
    [TestCase("""_field="idle" """, "may have at most one _measurement")]
    [TestCase("""_measurement!="cpu" """, "may have at most one _measurement")]
    public async Task Delete_AmbiguousOrUnsupportedPredicate_IsRejected(string predicate, string reason)
    {
        Response response = await DeleteAsync(predicate);
        Assert.That(response.Status, Is.EqualTo(400));
        Assert.That(response.Json.GetProperty("message").GetString(), Does.Contain(reason).And.EndsWith("Nothing was deleted."));
        Assert.That(await RemainingAsync(), Is.EqualTo("1 2 3 4 5"));
    }

    [TestCase("""_measurement="a" """, """[[1,null,2,null]]""")]
    [TestCase("""_measurement="a" AND _field="b_c" """, """[[1,null,null,"x"]][[1,null,2,null]]""")]
    [TestCase("""_measurement="a" AND _field="s" """, """[[1,1,null,null]][[1,null,2,null]]""")]
    [TestCase("""_measurement="a_b" AND _field="c" """, """[[1,1,null,"x"]]""")]
    public async Task Delete_FieldsWithOneMetricName_DeletesOnlyThoseNamed(string predicate, string remaining)
    {
        await _server.WriteAsync("/api/v2/write?bucket=b", "a b_c=1,s=\"x\" 1000000000\na_b c=2 1000000000");

        Assert.That((await DeleteAsync(predicate)).Status, Is.EqualTo(204));
        Assert.That(await _server.RowsAsync("SELECT b_c, c, s FROM a, a_b", "b"), Is.EqualTo(remaining));
    }

    [Test]
    public async Task Delete_MeasurementWithoutRecordedFields_IsRejected()
    {
        await _server.WriteAsync("/api/v1/import/prometheus?precision=s", "mem_used{db=\"b\"} 6 1\n");

        Response response = await DeleteAsync("""_measurement="mem" """);

        Assert.That((response.Status, await RemainingAsync()), Is.EqualTo((400, "1 2 3 4 5 6")));
        Assert.That(response.Json.GetProperty("message").GetString(), Does.Contain("mem_used"));
    }

    [TestCase("b", 204, "5 6 7")]
    [TestCase("b/", 204, "5 6 7")]
    [TestCase("b/year", 204, "1 2 3 4 5 7")]
    [TestCase("b/undeclared", 204, "1 2 3 4 5 6")]
    [TestCase("b/unknown", 400, "1 2 3 4 5 6 7")]
    public async Task Delete_BucketWithAPolicy_DeletesFromThatPolicyAlone(string bucket, int status, string remaining)
    {
        await _server.PostFormAsync("/query", ("q", "CREATE RETENTION POLICY year ON b DURATION INF REPLICATION 1"));
        await _server.WriteAsync("/api/v2/write?bucket=b/year", "disk,host=x value=6 1000000000");
        await _server.WriteAsync("/write?db=b&rp=undeclared&precision=s", "disk,host=x value=7 1");

        Assert.That(((await DeleteAsync("", bucket: bucket)).Status, await RemainingAsync()), Is.EqualTo((status, remaining)));
    }

    [TestCase("/write?db=b", "b", 204)]
    [TestCase("/write?db=b", "c", 400)]
    [TestCase("/write?db=b", "tsdb", 400)]
    [TestCase("/write?db=c", "b", 400)]
    [TestCase("/write", "b", 400)]
    public async Task Delete_WhereDatabasesShareTheirSeries_IsOnlyForTheSoleDatabase(string otherWrite, string bucket, int status)
    {
        await _server.DisposeAsync();
        _server = await RunningServer.StartAsync(("Write:AddDatabaseLabel", "false"));
        await _server.WriteAsync("/write?db=b", "m,host=x v=1 1000000000");
        await _server.WriteAsync(otherWrite, "m,host=y v=2 1000000000");
        await _server.WriteAsync("/api/v1/import/prometheus?precision=s", "up 3 1\n");

        Assert.That((await DeleteAsync("""_measurement="up" """, bucket: bucket)).Status, Is.EqualTo(400));
        await _server.PostFormAsync("/query", ("q", "DELETE FROM up"));
        Assert.That((await DeleteAsync("""_measurement="m" """, bucket: bucket)).Status, Is.EqualTo(status));
        await _server.PostFormAsync("/query", ("db", bucket), ("q", "DROP MEASUREMENT m"));
        Assert.That(await RemainingAsync(), Is.EqualTo(status == 204 ? "" : "1 2"));

        await _server.PostFormAsync("/query", ("q", "DROP MEASUREMENT m"));
        Assert.That(await RemainingAsync(), Is.Empty);
    }

    [Test]
    public async Task Delete_Range_KeepsSamplesOutsideIt()
    {
        Response response = await DeleteAsync("", "1970-01-01T00:00:01.000000001Z", "1970-01-02T00:00:00Z");
        Assert.That(response.Status, Is.EqualTo(204), response.Text);
        Assert.That(await RemainingAsync(), Is.EqualTo("1 2 3 4 5"));
    }

    [TestCase("/api/v2/delete?org=o&bucket=b")]
    [TestCase("/api/v2/buckets")]
    public async Task Post_LoneSurrogate_IsABadRequest(string path)
    {
        using var content = new StringContent("""{"start":"\ud83d","name":"\ud83d"}""", MediaTypeHeaderValue.Parse("application/json"));
        Response response = await Response.OfAsync(await _server.Client.PostAsync(path, content));
        Assert.That(response.Status, Is.EqualTo(400));
        Assert.That(response.Text, Does.Contain("not valid JSON"));
    }

    private async Task<Response> DeleteAsync(string predicate, string start = "1970-01-01T00:00:00Z", string stop = "1970-01-01T00:00:01Z", string bucket = "b")
    {
        using var content = new StringContent(JsonSerializer.Serialize(new { start, stop, predicate }));
        content.Headers.ContentType = MediaTypeHeaderValue.Parse("application/json");
        return await Response.OfAsync(await _server.Client.PostAsync($"/api/v2/delete?org=o&bucket={bucket}", content));
    }

    private async Task<string> RemainingAsync()
    {
        Response found = await _server.GetAsync("/api/v1/query?time=1&query={__name__!=''}");
        return string.Join(' ', found.Data.GetProperty("result").EnumerateArray().Select(series => series.GetProperty("value")[1].GetString()).Order());
    }
}
