using System.Text.Json;

namespace Tsdb.Server.Tests.Endpoints.Read;

/// <summary>The parameter <c>db</c> of the PromQL routes. Each value of <c>m</c> is another power of 2, so a sum shows which series were read.</summary>
public sealed class DatabaseScopeTests
{
    private static readonly long Start = DateTimeOffset.UtcNow.ToUnixTimeSeconds() - 120;

    private RunningServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _server = await RunningServer.StartAsync();
        await _server.WriteAsync("/write?db=a&precision=s", $"m,job=j,instance=i value=1 {Start}\ntarget_info,job=j,instance=i,site=x value=1 {Start}");
        await _server.WriteAsync("/write?db=.*&precision=s", $"m,job=j,own=1 value=2 {Start}\ntarget_info,job=j,instance=i,rack=y value=1 {Start}");
        await _server.WriteAsync("/write?precision=s", $"m value=4 {Start}");
        await _server.WriteAsync("/write?db=a&rp=year&precision=s", $"m value=8 {Start}");
        await _server.WriteAsync("/write?db=a&precision=s", $"m,db=0 value=16 {Start}");
        foreach (string database in (string[])["a", "b"])
        {
            await _server.WriteAsync($"/api/v1/import/prometheus?db={database}", $"hits_total 1 {Start} # {{trace=\"of-{database}\"}} 1 {Start}\n# EOF\n");
        }
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCase("", "sum(m)", "31")]
    [TestCase("db=a", "sum(m)", "25")]
    [TestCase("db=.*", "sum(m)", "2")]
    [TestCase("db=tsdb", "sum(m)", "4")]
    [TestCase("db=unknown", "sum(m)", "")]
    [TestCase("database=a", "sum(m)", "25")]
    [TestCase("db=a&rp=year", "sum(m)", "8")]
    [TestCase("rp=year", "sum(m)", null)]
    [TestCase("bucket=a/autogen", "sum(m)", "17")]
    [TestCase("db=a", "sum(m{db='a'})", "25")]
    [TestCase("db=a", "sum(m{db=~'a|b'})", "25")]
    [TestCase("db=a", "sum(m{db='0'})", "16")]
    [TestCase("db=a", "sum(m{db='.*'})", "")]
    [TestCase("db=a", "sum(last_over_time(m[5m] offset 1s))+scalar(sum({__name__='m'} @ end()))", "50")]
    [TestCase("db=a", "sum(max_over_time(m offset 1s[1m:10s]))", "25")]
    [TestCase("db=a", "count(info(m){}", null)]
    [TestCase("db=a", "sum(info(m, {site='x'}))", "1")]
    [TestCase("db=a", "sum(info(m, {rack='y'}))", "")]
    public async Task Query_InstantAndCachedRange_ReadOnlyTheScope(string scope, string query, string? expected)
    {
        string parameters = $"{scope}&query={Uri.EscapeDataString(query)}";
        string[] paths = [$"query?time={Start + 60}", .. Enumerable.Repeat($"query_range?start={Start + 30}&end={Start + 60}&step=1", 3)];
        foreach (string path in paths)
        {
            Response response = await _server.GetAsync($"/api/v1/{path}&{parameters}");
            Assert.That(response.Status == 400 ? null : ValuesOf(response), Is.EqualTo(expected), response.Text);
        }
    }

    [TestCase("m{job='j'}", """{"__name__":"m","db":"a","instance":"i","job":"j"}""")]
    [TestCase("absent(none{job='j'})", """{"job":"j"}""")]
    [TestCase("absent(none{db='a'})", """{"db":"a"}""")]
    [TestCase("info(m{job='j'})", """{"__name__":"m","db":"a","instance":"i","job":"j","site":"x"}""")]
    public async Task Query_Labels_AreThoseOfTheDatabaseAlone(string query, string labels)
    {
        Response response = await _server.PostFormAsync("/api/v1/query", ("db", "a"), ("query", query), ("time", $"{Start}"));

        Assert.That(response.Data.GetProperty("result").EnumerateArray().Single().GetProperty("metric").GetRawText(), Is.EqualTo(labels));
    }

    [TestCase("/api/v1/series?match[]=m", "instance", "own")]
    [TestCase("/api/v1/labels?", "site", "rack")]
    [TestCase("/api/v1/labels?match[]=m", "instance", "own")]
    [TestCase("/api/v1/label/db/values?", "\"a\"", "\"b\"")]
    [TestCase("/api/v1/query_exemplars?query=hits_total", "of-a", "of-b")]
    [TestCase("/api/v1/stream/poll?query=m", "instance", "own")]
    [TestCase("/api/v1/export?match[]=m", "instance", "own")]
    [TestCase("/federate?match[]=m", "exported_db", "own")]
    public async Task Route_WithDatabase_OmitsTheOthers(string path, string own, string other)
    {
        Assert.That((await _server.GetAsync(path)).Text, Does.Contain(own).And.Contain(other));
        Assert.That((await _server.GetAsync($"{path}&db=a")).Text, Does.Contain(own).And.Not.Contain(other));
    }

    [Test]
    public async Task Explain_WithDatabase_ShowsTheSelectorThatShardGroupsGet() =>
        Assert.That((await _server.GetAsync("/api/v1/explain?query=m&db=a")).Text, Does.Contain("""m{db=~\"a\"}"""));

    private static string ValuesOf(Response response) => string.Join(
        ' ',
        from series in response.Data.GetProperty("result").EnumerateArray()
        let point = series.TryGetProperty("value", out JsonElement only) ? only : series.GetProperty("values").EnumerateArray().Last()
        select point[1].GetString());
}
