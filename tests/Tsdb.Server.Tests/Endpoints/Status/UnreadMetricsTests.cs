using Google.Protobuf;
using Microsoft.Extensions.Time.Testing;
using Snappier;
using Tsdb.Model.Placement;
using Tsdb.Server.Reads;
using Tsdb.Server.Tests.Tenants;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Testing.RemoteRead;
using Matcher = Tsdb.Model.Matching.LabelMatcher;
using MatchType = Tsdb.Model.Matching.MatchType;
using ReadQuery = Tsdb.Testing.RemoteRead.Query;

namespace Tsdb.Server.Tests.Endpoints.Status;

public sealed class UnreadMetricsTests
{
    private const string Unread = "/api/v1/status/unread_metrics";

    [Test]
    public async Task EachKindOfRead_TakesItsMetricsOffTheList_AndListingsDoNot()
    {
        using var directory = new TemporaryDirectory();
        await File.WriteAllTextAsync(directory["p.yml"], "rule_files: [r.yml]");
        await File.WriteAllTextAsync(directory["r.yml"], "groups: [{name: g, interval: 100ms, rules: [{alert: A, expr: ruled < 0}]}]");
        await using RunningServer server = await RunningServer.StartAsync(("Prometheus:Config", directory["p.yml"]));
        await Eventually.HoldsAsync(
            async () => (await server.GetAsync("/api/v1/status/reads")).Text.Contains("ruled", StringComparison.Ordinal),
            TimeSpan.FromMinutes(1),
            () => "no rule");
        (string Metric, string Request)[] reads =
        [
            ("instant", "/api/v1/query?query=1 * sum(instant{host='gone'})"),
            ("range", "/api/v1/query_range?query=max_over_time(rate(range[1m])[5m:])&start=0&end=60&step=1"),
            ("regex", "/api/v1/query?query={__name__=~'reg.x',host='a'}"),
            ("nameless", "/api/v1/query?query={own='nameless'}"),
            ("any", "/api/v1/query?query={__name__=~'.%2B',own='any'}"),
            ("quoted", "/api/v1/query?query={\"a.b\"='quoted'}"),
            ("target_info", "/api/v1/query?query=info(instant)"),
            ("influx", "/query?db=d&q=SELECT mean(value) FROM influx"),
            ("federated", "/federate?match[]=federated"),
            ("exported", "/api/v1/export?match[]=exported"),
            ("csv", "/api/v1/export/csv?match[]={own='csv'}"),
        ];
        List<string> expected = [.. reads.Select(read => read.Metric), "remote", "live", "idle"];
        await server.WriteAsync("/write?db=d", string.Concat(expected.Append("ruled").Select(name => $"{name},host=a,own={name},a.b={name} value=1\n")));
        foreach (string listing in (string[])[
            "/api/v1/series?match[]={host='a'}", "/api/v1/labels?match[]=idle", "/api/v1/label/__name__/values", "/api/v1/metadata", "/api/v1/status/tsdb",
            "/query?db=d&q=SHOW SERIES;SHOW FIELD KEYS;SHOW TAG VALUES WITH KEY = own;SHOW MEASUREMENTS"])
        {
            Assert.That((await server.GetAsync(listing)).Status, Is.EqualTo(200), listing);
        }

        Assert.That(NamesIn(await server.GetAsync(Unread)), Is.EquivalentTo(expected));
        foreach ((string metric, string request) in reads)
        {
            Assert.That((await server.GetAsync(request)).Status, Is.EqualTo(200), request);
            expected.Remove(metric);
            Assert.That(NamesIn(await server.GetAsync(Unread)), Is.EquivalentTo(expected), request);
        }

        var remote = new ReadRequest { Queries = { new ReadQuery { Matchers = { new LabelMatcher { Name = "own", Value = "remote" } } } } };
        using var body = new ByteArrayContent(Snappy.CompressToArray(remote.ToByteArray())) { Headers = { ContentEncoding = { "snappy" } } };
        Assert.That((await Response.OfAsync(await server.Client.PostAsync("/api/v1/read", body))).Status, Is.EqualTo(200));
        Assert.That((await server.GetAsync("/api/v1/stream/poll?query=live&step=100ms")).Status, Is.EqualTo(200));
        Assert.That(NamesIn(await server.GetAsync(Unread)), Is.EqualTo(new[] { "idle" }));

        string later = $"{Unread}?start={DateTimeOffset.UtcNow.ToUnixTimeSeconds() + 60}";
        Assert.That(NamesIn(await server.GetAsync(later)), Is.SupersetOf(reads.Select(read => read.Metric)));
        Assert.That(NamesIn(await server.GetAsync($"{later}&limit=1")), Has.Exactly(1).Items);
    }

    [Test]
    public async Task Observation_IsPerTenant_SurvivesARestart_AndStartsOverWithoutItsFile()
    {
        await using TenantHarness harness = await TenantHarness.StartAsync();
        string[] tokens = [await harness.TenantAsync("one"), await harness.TenantAsync("two")];
        await Task.WhenAll(tokens.Select(token => harness.WriteAsync(token, "a value=1\nb value=1")));
        await harness.SendAsync(tokens[0], "GET /api/v1/query?query=a");
        await harness.SendAsync(tokens[1], "GET /api/v1/export?match[]={__name__=~'b|c'}");
        double since = SinceIn(await harness.SendAsync(tokens[0], $"GET {Unread}"));
        string file = Path.Combine(harness.Server.DataDirectory, ReadsFile.Name);

        await harness.RestartAsync();
        Response[] resumed = await Task.WhenAll(tokens.Select(token => harness.SendAsync(token, $"GET {Unread}")));
        Assert.That(resumed.Select(NamesIn), Is.EqualTo(new string[][] { ["b"], ["a"] }));
        Assert.That(resumed.Select(SinceIn), Is.All.EqualTo(since));
        Assert.That(file, Does.Not.Exist, "a crash must not find the file of an earlier run");

        double stopped = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() / 1000.0;
        await harness.RestartAsync(() => File.WriteAllTextAsync(file, File.ReadAllText(file).Replace("\"a\"", "\"b\"", StringComparison.Ordinal)));
        Assert.That(SinceIn(await harness.SendAsync(tokens[0], $"GET {Unread}")), Is.GreaterThanOrEqualTo(stopped));
    }

    [Test]
    public void TooManySelectors_ShortenTheObservationOfTheirTenantOnly()
    {
        var time = new FakeTimeProvider();
        var reads = new MetricReads(time);
        long startMs = time.GetUtcNow().ToUnixTimeMilliseconds();
        for (int second = 0; second < 5_000; second++, time.Advance(TimeSpan.FromSeconds(1)))
        {
            reads.Record(new TenantId(1), [new Matcher(MatchType.Equal, "pod", $"{second}")]);
        }

        LastReads kept = reads.Of(new TenantId(1));
        int firstObserved = (int)((kept.SinceMs - startMs) / 1000);
        Assert.That(kept.Selectors, Has.Count.InRange(900, 2_100));
        Assert.That(kept.Selectors.Keys, Is.EquivalentTo(Enumerable.Range(firstObserved, 5_000 - firstObserved).Select(pod => $"{{\"pod\"=\"{pod}\"}}")));
        Assert.That(reads.Of(TenantId.Default).SinceMs, Is.EqualTo(startMs));
    }

    [TestCase(59, "a b", true)]
    [TestCase(61, "a", false)]
    [TestCase(1, "b", false)]
    public void Observation_ContinuesOnlyAfterAShortStopWithAllNodes(int minutes, string roster, bool continues)
    {
        var time = new FakeTimeProvider();
        ReadsFile saved = new MetricReads(time).Stop(["a"]);
        time.Advance(TimeSpan.FromMinutes(minutes));
        var reads = new MetricReads(time);
        reads.Resume(saved);
        reads.Review(roster.Split(' '));
        Assert.That(reads.Of(TenantId.Default).SinceMs, Is.EqualTo(continues ? saved.SinceMs : time.GetUtcNow().ToUnixTimeMilliseconds()));
    }

    private static IEnumerable<string?> NamesIn(Response response) =>
        response.Data.GetProperty("metrics").EnumerateArray().Select(metric => metric.GetProperty("name").GetString());

    private static double SinceIn(Response response) => response.Data.GetProperty("observedSince").GetDouble();
}
