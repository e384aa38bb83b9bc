using Tsdb.Embedded;
using Tsdb.Model.Labels;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Monitoring.Configuration;
using Tsdb.Monitoring.Discovery;
using Tsdb.Monitoring.Scraping;
using Tsdb.Monitoring.Tests.Http;

namespace Tsdb.Monitoring.Tests.Scraping;

/// <summary>The start zeros and staleness markers of scrapes. Times are seconds since the epoch.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class ScrapedStartsTests : IAsyncDisposable
{
    private const string Histogram = "# TYPE a histogram\na_bucket{le='+Inf',l='x'} 2\na_count{l='x'} 2\na_sum{l='x'} 3\na_created{l='x'} 90";

    private ScrapeBench _bench = null!;
    private RawHttpServer _server = null!;
    private ScrapeJob _job = null!;
    private TargetScraper _scraper = null!;
    private (string Type, byte[] Body) _response;
    private string? _accept;

    [SetUp]
    public async Task Start()
    {
        _bench = await ScrapeBench.OpenAsync();
        _server = new RawHttpServer(async request =>
        {
            _accept = request["Accept"];
            await request.WriteAsync($"HTTP/1.1 200 OK\r\nContent-Type: {_response.Type}\r\nContent-Length: {_response.Body.Length}\r\n\r\n");
            await request.Stream.WriteAsync(_response.Body, request.Stop);
        });
    }

    public async ValueTask DisposeAsync()
    {
        _job.Client.Dispose();
        await _server.DisposeAsync();
        await _bench.DisposeAsync();
    }

    [TestCase("# TYPE a counter\na_created{l='x'} 90\na_total{l='x'} 5\na_total{l='y'} 6", "", "a_total 100=6; a_total 90=0 100=5")]
    [TestCase("# TYPE a counter\na_total 5\na_created 100", "", "a_total 100=5")]
    [TestCase("# TYPE a counter\na_total 5 700\na_created 90 700", "", "a_total 700=5")]
    [TestCase("# TYPE a gauge\na 5\na_created 90", "", "a 100=5; a_created 100=90")]
    [TestCase("# TYPE a summary\na{quantile='1'} 4\na_count 2\na_created 90", "", "a 100=4; a_count 90=0 100=2")]
    [TestCase(Histogram, "", "a_bucket 90=0 100=2; a_count 90=0 100=2; a_sum 90=0 100=3")]
    [TestCase(Histogram, "convert_classic_histograms_to_nhcb: true", "a 90=0 100=2")]
    public async Task Scrape_OpenMetrics_StartsCumulativeSeriesAtZero(string body, string settings, string expected)
    {
        Configure(settings);
        await ScrapeAsync(100, body);
        Assert.That(await StoredAsync(), Is.EqualTo(expected));
    }

    // The value is a message whose field 1 is 2, and which ends with the tag of its start time.
    [TestCase(0, 3, "0900000000000000401A", "a_total 90=0 100=2")]
    [TestCase(2, 4, "080222", "a_total_count 90=0 100=2; a_total_sum 90=0 100=0")]
    [TestCase(4, 7, "080238027A", "a_total 90=0 100=2")]
    [TestCase(5, 7, "080238027A", "a_total 100=2")]
    public async Task Scrape_Protobuf_StartsCumulativeSeriesAtZero(byte type, int field, string value, string expected)
    {
        Configure($"scrape_native_histograms: {field == 7}");
        byte[] family = [.. Field(1, [.. "a_total"u8]), 3 << 3, type, .. Field(4, Field(field, [.. Convert.FromHexString(value), 2, 1 << 3, 90]))];
        _response = (ScrapeProtocol.ProtobufType, [(byte)family.Length, .. family]);
        await _scraper.ScrapeAsync(_job, _job.Kept[0], 100_000, CancellationToken.None);

        Assert.That(await StoredAsync(), Is.EqualTo(expected));
        Assert.That(_accept, Does.StartWith(ScrapeProtocol.ProtobufType));

        static byte[] Field(int number, byte[] bytes) => [(byte)((number << 3) | 2), (byte)bytes.Length, .. bytes];
    }

    [Test]
    public async Task Scrape_SeriesThatAnotherWriterShares_KeepsItsSamples()
    {
        Configure("");
        Write(90, 7);
        await ScrapeAsync(100, "# TYPE a counter\na_total 8\na_created 90");
        await ScrapeAsync(110, "# TYPE a counter\na_total 9\na_created 105");
        Write(120, 10);
        await ScrapeAsync(120, "# TYPE a counter");
        Assert.That(await StoredAsync(), Is.EqualTo("a_total 90=7 100=8 105=0 110=9 120=10"));

        void Write(int second, double value)
        {
            IAppender appender = _bench.Database.Appender;
            var batch = new WriteBatch(appender.ShardCount);
            var labels = LabelSet.Of([("__name__", "a_total"), ("instance", "i"), ("job", "j")]);
            batch.Add(appender.Resolve(labels.Canonical), second * Timestamps.NsPerSecond, value);
            appender.Append(batch);
        }
    }

    private void Configure(string settings)
    {
        ScrapeConfig config = ScrapeBench.JobOf(
            $"{{job_name: j, static_configs: [{{targets: ['127.0.0.1:{_server.Port}'], labels: {{instance: i}}}}], {settings}}}",
            new ScrapeSettings { KeepsStartTimes = true });
        _job = new ScrapeJob(config, config.Http.CreateClient(_bench.Services));
        _job.Update(config.Discovery.Cast<StaticDiscoveryConfig>().Single().Groups);
        _scraper = new TargetScraper(new ScrapeContext(_bench.Services, _bench, new ScrapeOptions()), _job.Kept[0].Labels, new TargetMetadata(_job.Families));
    }

    private async Task ScrapeAsync(int second, string body)
    {
        _response = (ScrapeProtocol.OpenMetricsType, System.Text.Encoding.UTF8.GetBytes($"{body.Replace('\'', '"')}\n# EOF\n"));
        await _scraper.ScrapeAsync(_job, _job.Kept[0], 1000L * second, CancellationToken.None);
        Assert.That(_scraper.Last!.Error, Is.Null);
    }

    // A native histogram is shown by its count.
    private async Task<string> StoredAsync()
    {
        List<string> found = [];
        await foreach (Series series in _bench.Database.SelectAsync([], DateTimeOffset.UnixEpoch, DateTimeOffset.MaxValue))
        {
            found.Add(series.Labels.MetricName + string.Concat(series.Samples.Select(one => $" {one.TimestampNs / Timestamps.NsPerSecond}={one.Value}")
                .Concat(series.Histograms.Select(one => $" {one.TimestampNs / Timestamps.NsPerSecond}={one.Histogram.TotalCount}"))));
        }

        return string.Join("; ", found.Where(series => series[0] == 'a').Order(StringComparer.Ordinal));
    }
}
