using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Configuration;

public sealed class ReloadedSettingsTests
{
    private TemporaryDirectory _directory = null!;

    [SetUp]
    public void CreateDirectory() => _directory = new TemporaryDirectory();

    [TearDown]
    public void DeleteDirectory() => _directory.Dispose();

    [Test]
    public async Task Reload_Retention_AppliesWithAGracePeriod()
    {
        await using RunningServer server = await StartAsync(("Prometheus:ApplyRetention", "true"));
        long old = TimeProvider.System.GetUtcNow().AddDays(-10).ToUnixTimeSeconds();
        async Task<int> WriteAsync() => (await server.WriteAsync("/write?precision=s", $"m value=7 {old}")).Status;
        async Task<string> ReadAsync() => (await server.GetAsync($"/api/v1/query_range?query=m&start={old}&end={old + 60}&step=1")).Result;

        await ReloadAsync(server, Retention("1d"));
        Assert.That(await WriteAsync(), Is.EqualTo(400));

        await ReloadAsync(server, Retention("90d"));
        Assert.That(await WriteAsync(), Is.EqualTo(204));
        await server.PostFormAsync("/api/v1/admin/tsdb/compact");
        Assert.That(await ReadAsync(), Does.Contain("\"7\""));

        await ReloadAsync(server, Retention("2d"));
        await server.PostFormAsync("/api/v1/admin/tsdb/compact");
        Assert.That(await ReadAsync(), Is.EqualTo("[]"));

        await ReloadAsync(server, "");
        Assert.That(await ReadAsync(), Does.Contain("\"7\""));

        await ReloadAsync(server, Retention("2d"));
        await server.PostFormAsync("/api/v1/admin/retention/apply");
        await ReloadAsync(server, "");
        Assert.That(await ReadAsync(), Is.EqualTo("[]"));
    }

    [Test]
    public async Task Reload_RetentionThatStartupWouldNotApply_IsNotApplied([Values] bool hasOwnFlag)
    {
        await using RunningServer server = await StartAsync(hasOwnFlag ? [("Prometheus:ApplyRetention", "true"), ("Storage:Retention", "30d")] : []);

        await ReloadAsync(server, Retention("1d"));

        Assert.That((await server.GetAsync("/api/v1/status/runtimeinfo")).Data.GetProperty("storageRetention").GetString(), Is.Not.EqualTo("1d"));
    }

    [Test]
    public async Task Reload_OtlpSection_AppliesToCachedSeries()
    {
        await using RunningServer server = await StartAsync();
        using var body = new StringContent(
            """
            {"resourceMetrics":[{"resource":{"attributes":[{"key":"site","value":{"stringValue":"a"}}]},
            "scopeMetrics":[{"metrics":[{"name":"m","gauge":{"dataPoints":[{"timeUnixNano":"1700000000000000000","asInt":"4"}]}}]}]}]}
            """,
            null,
            "application/json");

        (await server.Client.PostAsync("/v1/metrics", body)).Dispose();
        await ReloadAsync(server, "otlp: {promote_resource_attributes: [site]}");
        (await server.Client.PostAsync("/v1/metrics", body)).Dispose();

        Assert.That((await server.GetAsync("/api/v1/series?match[]=m")).Text, Does.Contain("\"site\":\"a\"").And.Contain("{\"__name__\":\"m\"}"));
    }

    private static string Retention(string time) => $"storage: {{tsdb: {{retention: {{time: {time} }} }} }}";

    private async Task<RunningServer> StartAsync(params (string Key, string Value)[] settings)
    {
        await File.WriteAllTextAsync(_directory["prometheus.yml"], "");
        return await RunningServer.StartAsync([("Prometheus:Config", _directory["prometheus.yml"]), .. settings]);
    }

    private async Task ReloadAsync(RunningServer server, string text)
    {
        await File.WriteAllTextAsync(_directory["prometheus.yml"], text);
        Assert.That((await server.PostFormAsync("/-/reload")).Status, Is.EqualTo(200));
    }
}
