namespace Tsdb.Server.Tests.Endpoints.Influx;

/// <summary>How the write endpoints select a retention policy, and what a validation leaves behind.</summary>
public sealed class RetentionPolicyWriteTests
{
    private RunningServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _server = await RunningServer.StartAsync();
        Assert.That((await _server.WriteAsync("/write", "CREATE DATABASE d WITH NAME year\nCREATE DATABASE d WITH NAME autogen\n")).Status, Is.EqualTo(204));
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCase("a", "/write?db=d&rp=year", "__rp__=year db=d")]
    [TestCase("b", "/write?db=d&rp=autogen", "db=d")]
    [TestCase("c", "/write?db=d&rp=undeclared", "__rp__=undeclared db=d")]
    [TestCase("d", "/write?db=tsdb&rp=", "")]
    [TestCase("e", "/api/v2/write?bucket=d/year", "__rp__=year db=d")]
    [TestCase("f", "/api/v2/write?bucket=d/", "db=d")]
    [TestCase("g", "/api/v2/write?bucket=new/autogen", "db=new")]
    [TestCase("h", "/api/v2/write?bucket=d/kitchen", "db=d/kitchen")]
    [TestCase("i", "/api/v3/write_lp?db=d/year2", "db=d/year2")]
    public async Task Post_DatabaseAndPolicy_BecomeLabels(string metric, string path, string labels)
    {
        Assert.That((await _server.WriteAsync(path, $"{metric} value=1 1")).Status, Is.EqualTo(204));

        Assert.That(await LabelsAsync(metric), Is.EqualTo(new[] { labels }));
    }

    [Test]
    public async Task Post_BucketThatIsAlreadyADatabase_ContinuesItsSeries()
    {
        await _server.WriteAsync("/write?db=old/autogen", "old value=1 1"); // as release 0.2.0 stored the bucket

        await _server.WriteAsync("/api/v2/write?bucket=old/autogen", "old value=2 2");

        Assert.That(await LabelsAsync("old"), Is.EqualTo(new[] { "db=old/autogen" }));
    }

    [Test]
    public async Task Post_RejectedAllOrNothing_TakesNoMetricName()
    {
        string tooLong = $"x y_z=1 1\nx s=\"{new string('s', (1023 << 10) + 1)}\" 1";
        Response rejected = await _server.WriteAsync("/api/v3/write_lp?db=d&accept_partial=false", tooLong);

        await _server.WriteAsync("/api/v3/write_lp?db=d&accept_partial=false", "x_y z=2 1\nx y_z=1 1");

        Assert.That($"{rejected.Status} {rejected.Text}", Does.StartWith("400").And.Contain("unable to parse").And.Contain("MaxStringBytes"));
        Assert.That(await LabelsAsync("x_y_z"), Is.EquivalentTo(new[] { "db=d", "__field__=y_z db=d" }));
    }

    private async Task<IEnumerable<string>> LabelsAsync(string metric) =>
        (await _server.GetAsync($"/api/v1/query?query={metric}&time=1")).Data.GetProperty("result").EnumerateArray().Select(series => string.Join(
            ' ', series.GetProperty("metric").EnumerateObject().Where(label => label.Name != "__name__").Select(label => $"{label.Name}={label.Value}")));
}
