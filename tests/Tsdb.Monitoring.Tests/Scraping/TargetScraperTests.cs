using System.Diagnostics.Metrics;
using System.Globalization;
using System.Text.RegularExpressions;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Monitoring.Configuration;
using Tsdb.Monitoring.Discovery;
using Tsdb.Monitoring.Scraping;
using Tsdb.Monitoring.Tests.Http;

namespace Tsdb.Monitoring.Tests.Scraping;

/// <summary>Which samples a sequence of responses stores. Apart from the server's limits, the expected ones are those of Prometheus 3.5.</summary>
/// <remarks>Times are seconds from the start of a test. In a body, <c>@5</c> is such a time in milliseconds.</remarks>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed partial class TargetScraperTests : IAsyncDisposable
{
    private const string Ignores = "honor_timestamps: false";
    private const string Tracks = "track_timestamps_staleness: true";
    private const string DropsInstance = "metric_relabel_configs: [{action: labeldrop, regex: instance}]";

    private readonly long _startMs = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() * 1000;
    private readonly List<HttpMessageInvoker> _clients = [];
    private ScrapeBench _bench = null!;
    private RawHttpServer _server = null!;
    private ScrapeOptions _options = new();
    private string? _body; // null for an error

    [SetUp]
    public async Task Start()
    {
        _bench = await ScrapeBench.OpenAsync();
        _server = new RawHttpServer(request => request.RespondAsync(_body ?? "", _body is null ? 500 : 200, "Server: mock"));
    }

    public async ValueTask DisposeAsync()
    {
        _clients.ForEach(client => client.Dispose());
        await _server.DisposeAsync();
        await _bench.DisposeAsync();
    }

    [TestCase("a{b=\"x\n#y\n\nz\"} 1\nc{d=\"\n\"} 2\n", "a,x\n#y\n\nz 0=1 10=1; c,\n 0=2 10=2")]
    [TestCase("a 1\n\0\0\nb 2\n", "a 0=1 10=1")]
    [TestCase("a-1\nb.5\n", "a 0=-1 10=-1; b 0=0.5 10=0.5")]
    [TestCase("# HELP a-b text\n# HELP \"\" x\n# HELP \"a\nb\" x\na 1\n", "a 0=1 10=1")]
    [TestCase("a{b=\"\",b=\"1\"} 1\nc{\"\"=\"\"} 2\n", "a 0=1 10=1; c 0=2 10=2")]
    [TestCase("a{b=\"1\",b=\"2\"} 1\n", "a 0=1 10=1", "metric_relabel_configs: [{action: labeldrop, regex: b}]")]
    [TestCase("# TYPE a histogram\n# HELP a_bucket x\na_bucket{le=\"1\"} 1\n", "a_bucket,1.0 0=1 10=1")]
    [TestCase("a 1 1700000000\nb 1 1700000000000000000\nc 1 0\nd 1 @-7200\ne 1\n", "e 0=1 10=1")]
    [TestCase("a 1 1700000000000000000\na 2 5\n", "a 0=1 10=1", Ignores)]
    [TestCase("a 1 1700000000000\nb 1 -1e30\nc 1 # {d=\"e\"} 1 1e30\n# EOF\n\0", "c 0=1 10=1", "fallback_scrape_protocol: OpenMetricsText1.0.0")]
    [TestCase("", "", "fallback_scrape_protocol: OpenMetricsText1.0.0")]
    public async Task Scrape_OddBody_IsAccepted(string body, string expected, string settings = "")
    {
        Target target = TargetOf(settings);

        await ScrapeAsync(target, 0, body);
        await ScrapeAsync(target, 10, body);

        Assert.That(target.Scraper.Last!.IsUp, target.Scraper.Last.Error);
        Assert.That(Stored(), Is.EqualTo(expected));
    }

    [TestCase("a{b=\"1\",b=\"2\"} 1\n", "line 1: a label name occurs twice")]
    [TestCase("a{\"\"=\"1\"} 1\n", "line 1: a label name is empty")]
    [TestCase("a{b=\"\n\"} 1\nc{d=\"} 1\ne 1\n", "line 3: ")]
    [TestCase("a-b 1\n", "line 1: invalid character in the metric name")]
    [TestCase("a 1 @0.5\n", "line 1: the timestamp is not an integer number")]
    public async Task Scrape_InvalidBody_FailsWithTheLine(string body, string error)
    {
        Target target = TargetOf();

        await ScrapeAsync(target, 0, body);

        Assert.That(target.Scraper.Last!.Error, Does.StartWith(error));
        Assert.That(Stored(), Is.Empty);
    }

    [TestCase("a 1 @-5|a 2 @-5|a 2 @-5|a 3 @25", "a -5=1 25=3", 2, 0)]
    [TestCase("a 1 @-5|a 1 @-5", "a -5=1", 0, 0, Tracks)]
    [TestCase("a 1 @-5|a 2 @-5", "a -5=1 10=stale", 1, 0, Tracks)]
    [TestCase("a 1 @0|a 2 @-60|a 3 @20", "a 0=1 20=3", 0, 1)]
    [TestCase("a 1 @-5\na 2 @-5\na 3 @-9\na 4 @-1\na 5", "a -5=1 -1=4", 2, 1)]
    [TestCase("a 1||a 3 @5", "a 0=1 10=stale", 0, 1)]
    [TestCase("a 1|a 2 @60|a 3|", "a 0=1 60=2", 0, 1)]
    public async Task Scrape_RepeatedOrOlderTimestamps_KeepsTheFirstAndCounts(string bodies, string expected, int duplicates, int late, string settings = "")
    {
        Dictionary<string, long> counts = [];
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter == _bench.Services.Meter)
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((instrument, count, _, _) => counts[instrument.Name] = counts.GetValueOrDefault(instrument.Name) + count);
        listener.Start();
        Target target = TargetOf(settings);

        foreach ((int index, string body) in bodies.Split('|').Index())
        {
            await ScrapeAsync(target, 10 * index, body);
        }

        Assert.That(Stored(), Is.EqualTo(expected));
        Assert.That(counts["prometheus_target_scrapes_sample_duplicate_timestamp"], Is.EqualTo(duplicates));
        Assert.That(counts["prometheus_target_scrapes_sample_out_of_order"], Is.EqualTo(late));
    }

    [Test]
    public async Task Scrape_TimestampRepeatedAfterReloadAndRestart_KeepsTheFirst()
    {
        Target target = TargetOf();
        await ScrapeAsync(target, 0, "a 1 @-5");

        await ScrapeAsync(TargetOf("sample_limit: 9") with { Scraper = target.Scraper }, 10, "a 2 @-5");
        await ScrapeAsync(TargetOf(), 20, "a 3 @-5");

        Assert.That(Stored(), Is.EqualTo("a -5=1"));
    }

    [Test]
    public async Task Scrape_ClockSetBackByAnHour_Continues()
    {
        Target target = TargetOf();

        await ScrapeAsync(target, 0, "a 1");
        await ScrapeAsync(target, -3600, "a 2");

        Assert.That(Stored(), Is.EqualTo("a -3600=2 0=1"));
    }

    [Test]
    public async Task Scrape_TargetHasItsOwnUp_ThatOneIsStored()
    {
        await ScrapeAsync(TargetOf(), 0, "up 0");

        Assert.That(await _bench.ShowAsync("up", _startMs), Is.EqualTo("up=0"));
    }

    [Test]
    public async Task End_OtherTargetContinuesASeries_OnlyTheRestGetMarkers([Values] bool failsFirst)
    {
        (Target former, Target next) = (TargetOf(DropsInstance, "former"), TargetOf(DropsInstance, "next"));
        await ScrapeAsync(former, 0, "a 1\nb 1");
        await ScrapeAsync(next, 15, "a 2");

        await (failsFirst ? ScrapeAsync(former, 10, null) : former.Scraper.EndAsync(former.Job.Config, _startMs + 10_000, CancellationToken.None));

        Assert.That(Stored(), Is.EqualTo("a 0=1 15=2; b 0=1 10=stale"));
    }

    [Test]
    public async Task Scrape_SeriesBeyondTheServersLimits_CostsOnlyItself()
    {
        _options = new ScrapeOptions { Limits = LabelLimits.Of(new LineProtocolOptions { MaxLabelValueBytes = 100 }) };
        Target target = TargetOf();
        string body = $"long{{b=\"{new string('x', 101)}\"}} 1\n{Wide("wide", 200)}{Wide("wider", 1100)}a 1\n";

        await ScrapeAsync(target, 0, body);
        await ScrapeAsync(target, 10, body);

        Assert.That(await _bench.ShowAsync("{job='j',__name__!~'scrape_.*'}", _startMs + 10_000), Is.EqualTo("a=1 up=1 wide=1"));
        Assert.That(target.Scraper.Last!.Error, Does.StartWith("2 samples were ignored; the series ").And.EndWith("is 100 (Write:MaxLabelValueBytes)"));

        static string Wide(string name, int labels) => $"{name}{{{string.Concat(Enumerable.Range(0, labels).Select(i => $"l{i}=\"v\","))}}} 1\n";
    }

    [Test]
    public async Task Scrape_TenantAtItsSeriesLimit_StoresTheOthersAndRetries()
    {
        _bench.Database = _bench.Database.ForTenant(new TenantId(7));
        _bench.Database.Tenant.MaxSeries = ReportSeries.BasicCount + 1;
        Target target = TargetOf();

        await ScrapeAsync(target, 0, "a 1\nb 1");
        string? error = target.Scraper.Last!.Error;
        _bench.Database.Tenant.MaxSeries = null;
        await ScrapeAsync(target, 10, "a 2\nb 2");

        Assert.That(error, Does.StartWith("1 samples were ignored"));
        Assert.That(await _bench.ShowAsync("{__name__=~'a|b|up'}", _startMs), Is.EqualTo("a=1 up=1"));
        Assert.That(await _bench.ShowAsync("{__name__=~'a|b|up'}", _startMs + 10_000), Is.EqualTo("a=2 b=2 up=1"));
    }

    [TestCase("0.0.0.0")]
    [TestCase("[::]")]
    [TestCase("")]
    public async Task Scrape_UnspecifiedAddress_ReachesThisMachine(string host)
    {
        await ScrapeAsync(TargetOf(host: host), 0, "a 1");

        Assert.That(Stored(), Is.EqualTo("a 0=1"));
    }

    [TestCase(0, 0)]
    [TestCase(100, 0)]
    [TestCase(101, 101)]
    [TestCase(45_000, 45_000)]
    public void TimestampAt_LateStart_IsTheRealTime(int lateMs, int expectedMs)
    {
        ScrapeTarget target = TargetOf().Job.Kept[0];
        long slotMs = target.SlotAt(_startMs);

        Assert.That(target.TimestampAt(slotMs + lateMs) - slotMs, Is.EqualTo(expectedMs));
    }

    [GeneratedRegex(@"@(-?\d+)")]
    private static partial Regex Times();

    private Target TargetOf(string settings = "", string instance = "i", string host = "127.0.0.1")
    {
        ScrapeConfig config = ScrapeBench.JobOf(
            $"{{job_name: j, static_configs: [{{targets: ['{host}:{_server.Port}'], labels: {{instance: {instance}}}}}], {settings}}}");
        _clients.Add(config.Http.CreateClient(_bench.Services));
        var job = new ScrapeJob(config, _clients[^1]);
        job.Update(config.Discovery.Cast<StaticDiscoveryConfig>().Single().Groups);
        return new Target(job, new TargetScraper(new ScrapeContext(_bench.Services, _bench, _options), job.Kept[0].Labels, new TargetMetadata(job.Families)));
    }

    private async Task ScrapeAsync(Target target, int second, string? body)
    {
        _body = body is null ? null : Times().Replace(body, time => $"{_startMs + (1000 * int.Parse(time.Groups[1].Value, CultureInfo.InvariantCulture))}");
        await target.Scraper.PrepareAsync(_startMs + (1000 * second), CancellationToken.None);
        await target.Scraper.ScrapeAsync(target.Job, target.Job.Kept[0], _startMs + (1000 * second), CancellationToken.None);
    }

    // Each series except the report's, as the values of its own labels and its samples.
    private string Stored()
    {
        List<string> found = [];
        using ISeriesCursor cursor = _bench.Database.SeriesSource.Select(new SeriesSelection([], TimeRange.All), CancellationToken.None);
        while (cursor.MoveNext())
        {
            var labels = LabelSet.FromTrusted(cursor.Labels);
            string samples = string.Concat(cursor.Columns.ReadSamples().Select(sample => string.Create(
                CultureInfo.InvariantCulture,
                $" {(Timestamps.ToMilliseconds(sample.TimestampNs) - _startMs) / 1e3}={(StalenessMarker.Is(sample.Value) ? "stale" : sample.Value)}")));
            if (samples.Length > 0 && labels.MetricName != "up" && !labels.MetricName.StartsWith("scrape_", StringComparison.Ordinal))
            {
                found.Add(string.Join(',', labels.Where(label => label.Name is not ("job" or "instance")).Select(label => label.Value)) + samples);
            }
        }

        return string.Join("; ", found.Order(StringComparer.Ordinal));
    }

    private sealed record Target(ScrapeJob Job, TargetScraper Scraper);
}
