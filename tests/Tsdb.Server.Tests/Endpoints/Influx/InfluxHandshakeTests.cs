namespace Tsdb.Server.Tests.Endpoints.Influx;

public sealed class InfluxHandshakeTests
{
    private RunningServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync() => _server = await RunningServer.StartAsync();

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCase("GET")]
    [TestCase("HEAD")]
    public async Task Ping_AnyMethod_Returns204WithVersion(string method)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), "/ping");
        Response response = await Response.OfAsync(await _server.Client.SendAsync(request));
        Assert.That(response.Status, Is.EqualTo(204));
        Assert.That(response.Header("X-Influxdb-Version"), Is.Not.Null);
    }

    [Test]
    public async Task Health_OpenDatabase_Passes()
    {
        Response response = await _server.GetAsync("/health");
        Assert.That(response.Status, Is.EqualTo(200));
        Assert.That(response.Json.GetProperty("status").GetString(), Is.EqualTo("pass"));
    }

    [TestCase("CREATE DATABASE \"telegraf\"")]
    [TestCase("create database telegraf")]
    [TestCase("CREATE DATABASE telegraf WITH DURATION 3d NAME week")]
    public async Task Query_CreateDatabase_SucceedsAndIsShown(string statement)
    {
        Response created = await _server.PostFormAsync("/query", ("q", statement));
        Assert.That(created.Status, Is.EqualTo(200));
        Assert.That(created.Text, Is.EqualTo("{\"results\":[{\"statement_id\":0}]}\n"));
        Response shown = await _server.GetAsync("/query?q=SHOW%20DATABASES");
        Assert.That(shown.Text, Does.Contain("\"columns\":[\"name\"]").And.Contain("[\"telegraf\"]"));
    }

    [TestCase("CREATE RETENTION POLICY \"default\" ON \"k8s\" DURATION 0d REPLICATION 1 DEFAULT", "{}")]
    [TestCase("alter retention policy autogen on k8s duration 1h", "{}")]
    [TestCase("SHOW RETENTION POLICIES ON \"k8s\"", "autogen")]
    [TestCase("SHOW RETENTION POLICY", "autogen")]
    public async Task Query_RetentionPolicy_IsAccepted(string statement, string expected)
    {
        Response response = await _server.PostFormAsync("/query", ("q", $"DROP DATABASE k8s; CREATE DATABASE k8s; {statement}"));
        Assert.That(response.Status, Is.EqualTo(200));
        Assert.That(
            response.Json.GetProperty("results")[2].GetRawText(),
            expected == "{}" ? Is.EqualTo("{\"statement_id\":2}") : Does.Contain($"[[\"{expected}\",\"0s\""));
    }

    [TestCase("/query", "missing required parameter")]
    [TestCase("/query?q=CREATE%20DATABASE", "error parsing query")]
    [TestCase("/query?q=%20", "missing required parameter")]
    public async Task Query_MissingOrInvalidStatement_Returns400(string path, string reason)
    {
        Response response = await _server.GetAsync(path);
        Assert.That(response.Status, Is.EqualTo(400));
        Assert.That(response.Json.GetProperty("error").GetString(), Does.Contain(reason));
    }
}
