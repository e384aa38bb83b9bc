using System.Diagnostics.Metrics;
using Microsoft.Extensions.Time.Testing;
using Tsdb.Monitoring.Configuration;
using Tsdb.Monitoring.Scraping;
using Tsdb.Monitoring.Tests.Http;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Monitoring.Tests.Scraping;

/// <summary>The life of a target: its schedule, reloads, removal, and a change of the node that scrapes it.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class ScrapeManagerTests : IAsyncDisposable
{
    private const string Scraped = "{__name__=~'a|b|up'}";

    private readonly FakeTimeProvider _time = new(TimeProvider.System.GetUtcNow().AddHours(-1));
    private ScrapeBench _bench = null!;
    private RawHttpServer _server = null!;
    private ScrapeManager _manager = null!;
    private Func<RawRequest, Task> _answer = request => request.RespondAsync("a 1\nb 2\n", header: "Content-Type: text/plain");

    private long NowMs => _time.GetUtcNow().ToUnixTimeMilliseconds();

    [SetUp]
    public async Task Start()
    {
        _bench = await ScrapeBench.OpenAsync(_time);
        _server = new RawHttpServer(request => _answer(request));
        _manager = new ScrapeManager(_bench.Services, _bench, new ScrapeOptions { MaxBodyBytes = 1 << 20 });
    }

    public async ValueTask DisposeAsync()
    {
        await _manager.DisposeAsync();
        await _server.DisposeAsync();
        await _bench.DisposeAsync();
    }

    [Test]
    public async Task Apply_UnchangedAndThenRemovedJob_KeepsTheScheduleAndThenEndsTheSeries()
    {
        _manager.Apply([Job()]);
        ScrapeResult first = await ScrapeAsync();
        _manager.Apply([Job()]);
        ScrapeResult second = await ScrapeAsync();
        ScrapeTarget target = _manager.ListAssigned().Single().Target;
        Assert.That(target.SlotAt(second.At.ToUnixTimeMilliseconds()) - target.SlotAt(first.At.ToUnixTimeMilliseconds()), Is.EqualTo(10_000));
        Assert.That(await _bench.ShowAsync("{__name__=~'a|b|up|scrape_series_added'}", NowMs), Is.EqualTo("a=1 b=2 scrape_series_added=0 up=1"));
        Assert.That(_manager.HasScrapedTwice);

        _manager.Apply([]);

        await Eventually.HoldsAsync(
            async () =>
            {
                _time.Advance(TimeSpan.FromSeconds(10));
                return await _bench.ShowAsync(Scraped, second.At.ToUnixTimeMilliseconds() + 30_000) == "";
            },
            Eventually.MaxWait,
            () => "The series of the removed target have not ended.");
        Assert.That(_server.Requests, Has.Count.EqualTo(2));
    }

    [Test]
    public async Task Discovery_UpdateOfTheTargetsFails_IsRepeated()
    {
        using var directory = new TemporaryDirectory();
        await File.WriteAllTextAsync(directory["targets.json"], "[]");
        _manager.Apply([ScrapeBench.JobOf($"{{job_name: j, file_sd_configs: [{{files: ['{directory["targets.json"]}'], refresh_interval: 1s}}]}}")]);
        int failuresLeft = 0;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter == _bench.Services.Meter && instrument.Name.Contains("sync_failed", StringComparison.Ordinal))
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((_, _, _, _) => FailWhileLeft());
        listener.Start();

        failuresLeft = 3; // more than the reports of the discovery
        await File.WriteAllTextAsync(directory["new.json"], $$"""[{"targets": ["127.0.0.1:{{_server.Port}}"]}]""");
        File.Move(directory["new.json"], directory["targets.json"], overwrite: true);

        await Eventually.HoldsAsync(
            () =>
            {
                _time.Advance(TimeSpan.FromSeconds(1));
                return Task.FromResult(_manager.ListAssigned().Length == 1);
            },
            Eventually.MaxWait,
            () => "The target is not scraped.");
        Assert.That(failuresLeft, Is.Negative);

        // Each update counts its invalid targets, and so runs the listener.
        void FailWhileLeft()
        {
            if (Interlocked.Decrement(ref failuresLeft) >= 0)
            {
                throw new InvalidOperationException("The listener fails.");
            }
        }
    }

    [Test]
    public async Task Scrape_AfterAPause_CarriesItsRealTime()
    {
        _manager.Apply([Job()]);
        await ScrapeAsync();

        ScrapeResult late = await ScrapeAsync(lateMs: 4000);

        long lateMs = late.At.ToUnixTimeMilliseconds();
        Assert.That(lateMs - _manager.ListAssigned().Single().Target.SlotAt(lateMs), Is.AtLeast(4000));
    }

    [Test]
    public async Task Scrape_Stored_CountsAsWrittenSamples()
    {
        long written = 0;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter == _bench.Services.Meter && instrument.Name == "ingest_samples_written")
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<long>((_, count, _, _) => Interlocked.Add(ref written, count));
        listener.Start();

        _manager.Apply([Job()]);
        await ScrapeAsync();

        Assert.That(written, Is.EqualTo(2 + ReportSeries.BasicCount));
    }

    [Test]
    public async Task Scrape_AfterTakeover_EndsTheSeriesThatHaveGoneMeanwhile()
    {
        _manager.Apply([Job()]);
        await ScrapeAsync();
        await _manager.DisposeAsync();
        Assert.That(await _bench.ShowAsync(Scraped, NowMs + 60_000), Is.EqualTo("a=1 b=2 up=1"), "Stopping ends no series.");
        _answer = request => request.RespondAsync("a 3\n", header: "Content-Type: text/plain");
        _manager = new ScrapeManager(_bench.Services, _bench, new ScrapeOptions());

        _manager.Apply([Job()]);
        await ScrapeAsync();

        Assert.That(await _bench.ShowAsync(Scraped, NowMs), Is.EqualTo("a=3 up=1"));
    }

    [Test]
    public async Task Scrape_ByteOrderMarkAndCrlf_AreAccepted()
    {
        _answer = request => request.RespondAsync("\uFEFFa 1\r\nb 2\r\n", header: "Content-Type: text/plain");
        _manager.Apply([Job()]);

        await ScrapeAsync();

        Assert.That(await _bench.ShowAsync(Scraped, NowMs), Is.EqualTo("a=1 b=2 up=1"));
    }

    [Test]
    public async Task Scrape_EndlessBody_FailsAtTheLimitAndEndsTheSeries()
    {
        _manager.Apply([Job()]);
        await ScrapeAsync();
        _answer = async request =>
        {
            await request.WriteAsync("HTTP/1.1 200 X\r\nConnection: close\r\n\r\n");
            for (string lines = string.Concat(Enumerable.Repeat("a 1\n", 10_000)); ;)
            {
                await request.WriteAsync(lines);
            }
        };

        ScrapeResult failed = await ScrapeAsync();

        Assert.That(failed.Error, Does.Contain("1048576"));
        Assert.That(await _bench.ShowAsync(Scraped, NowMs), Is.EqualTo("up=0"));
    }

    private ScrapeConfig Job() => ScrapeBench.JobOf($"{{job_name: j, scrape_interval: 10s, static_configs: [{{targets: ['127.0.0.1:{_server.Port}']}}]}}");

    // Moves the clock to the next scheduled time, and on in small steps in case the loop had not started to wait yet.
    private async Task<ScrapeResult> ScrapeAsync(int lateMs = 0)
    {
        await Eventually.HoldsAsync(
            () =>
            {
                _time.Advance(TimeSpan.FromSeconds(_manager.ListAssigned().Length > 0 ? 0 : 1));
                return Task.FromResult(_manager.ListAssigned().Length > 0);
            },
            Eventually.MaxWait,
            () => "The target was not discovered.");
        ScrapeLoop loop = _manager.ListAssigned().Single();
        (long dueMs, int before) = (loop.Target.SlotAt(NowMs) + 10_000 + lateMs, _server.Requests.Count);
        _time.SetUtcNow(DateTimeOffset.FromUnixTimeMilliseconds(dueMs));
        await Eventually.HoldsAsync(
            () =>
            {
                _time.Advance(TimeSpan.FromSeconds(_server.Requests.Count > before ? 0 : 0.1));
                return Task.FromResult(loop.Scraper?.Last?.At.ToUnixTimeMilliseconds() >= dueMs);
            },
            Eventually.MaxWait,
            () => "The target was not scraped.");
        return loop.Scraper!.Last!;
    }
}
