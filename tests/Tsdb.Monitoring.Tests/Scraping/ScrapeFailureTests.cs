using System.Text.Json;
using Microsoft.Extensions.Time.Testing;
using Tsdb.Monitoring.Configuration;
using Tsdb.Monitoring.Discovery;
using Tsdb.Monitoring.Scraping;
using Tsdb.Monitoring.Tests.Http;
using Tsdb.Testing.Files;

namespace Tsdb.Monitoring.Tests.Scraping;

/// <summary>What remains of a scrape that fails, or that a limit rejects.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class ScrapeFailureTests : IAsyncDisposable
{
    private readonly FakeTimeProvider _time = new(TimeProvider.System.GetUtcNow().AddHours(-2));
    private readonly List<HttpMessageInvoker> _clients = [];
    private ScrapeBench _bench = null!;
    private ScrapeContext _context = null!;
    private RawHttpServer _server = null!;
    private (string Body, int Status) _response;

    private long NowMs => _time.GetUtcNow().ToUnixTimeMilliseconds();

    public async ValueTask DisposeAsync()
    {
        _clients.ForEach(client => client.Dispose());
        await (_server?.DisposeAsync() ?? default);
        await (_bench?.DisposeAsync() ?? default);
    }

    [Test]
    public async Task Scrape_NewTargetAtALimit_StoresItsUp([Values] bool isHeapLimit)
    {
        await StartAsync(heapLimit: isHeapLimit ? 1 << 20 : null); // no process is that small
        await ScrapeAsync(TargetOf("exploding"), Lines(3000));
        _bench.Database.Tenant.MaxSeries = isHeapLimit ? null : 10;

        await ScrapeAsync(TargetOf("down"), "", status: 500);
        ScrapeResult added = await ScrapeAsync(TargetOf("added"), "a 1");

        Assert.That(await _bench.ShowAsync("{__name__=~'up|a', instance!='exploding'}", NowMs), Is.EqualTo("up=0 up=1"));
        Assert.That(added.Error, Does.StartWith("1 samples were ignored"));
    }

    [Test]
    public async Task Scrape_StoredSeriesAfterOneThatTheHeapLimitRejects_Continues()
    {
        await StartAsync(heapLimit: 1 << 20);
        await ScrapeAsync(TargetOf(), "a 1\n" + Lines(3000));

        await ScrapeAsync(TargetOf(), "new 1\na 2"); // with an empty cache, as after a restart

        Assert.That(await _bench.ShowAsync("{__name__=~'up|a|new'}", NowMs), Is.EqualTo("a=2 up=1"));
    }

    [Test]
    public async Task Scrape_MoreNewSeriesThanFitIntoMemory_KeepsTheKnownOnesAndAddsTheRestLater()
    {
        await StartAsync(new ScrapeOptions { MaxNewSeriesBytes = 40_000 });
        Target target = TargetOf();
        await ScrapeAsync(target, "a 1");

        ScrapeResult first = await ScrapeAsync(target, Lines(100) + "a 2");
        string stored = await _bench.ShowAsync("{__name__=~'up|a'}", NowMs);
        ScrapeResult second = await ScrapeAsync(target, Lines(100) + "a 3");

        Assert.That((stored, second.Error), Is.EqualTo(("a=2 up=1", (string?)null)));
        Assert.That(first.Error, Does.Contain("more new series than fit into memory"));
        Assert.That(await _bench.QueryAsync("hits", NowMs), Has.Count.EqualTo(100));
    }

    [Test]
    public async Task Scrape_RequestRunsOutOfMemory_IsDown()
    {
        await StartAsync();
        Target target = TargetOf();
        await ScrapeAsync(target, "a 1");
        using var exhausted = new HttpMessageInvoker(new ExhaustedHandler());

        ScrapeResult result = await ScrapeAsync(target with { Job = JobOf(target.Job.Config, exhausted) }, "a 2");

        Assert.That(await _bench.ShowAsync("{__name__=~'up|a'}", NowMs), Is.EqualTo("up=0"));
        Assert.That(result.Error, Does.Contain("too little memory"));
    }

    [Test]
    public async Task Scrape_Failures_AreAllInTheFileAndOnceInTheLog()
    {
        using var directory = new TemporaryDirectory();
        await StartAsync();
        Target target = TargetOf(settings: $"params: {{token: [hunter2]}}, scrape_failure_log_file: '{directory["failures"]}'");

        foreach (int status in (int[])[404, 404, 503, 200, 503])
        {
            await ScrapeAsync(target, "a 1", status);
        }

        string[] lines = await File.ReadAllLinesAsync(directory["failures"]);
        string[] logged = [.. _bench.Log.Messages.Select(entry => entry.Message)];
        Assert.That(lines.Select(line => StatusIn(JsonElement.Parse(line).GetProperty("msg").GetString()!)), Is.EqualTo(["404", "404", "503", "503"]));
        Assert.That(logged.Select(StatusIn), Is.EqualTo(["404", "503", "503"]));
        Assert.That(lines.Concat(logged), Has.All.Contains("/metrics?token=xxxxx").And.None.Contains("hunter2"));

        static string StatusIn(string text) => text.Split("HTTP status ")[1][..3];
    }

    [Test]
    public async Task Scrape_FlappingOrManyTargets_LogsABoundedNumberOfLines()
    {
        await StartAsync();
        Target flapping = TargetOf();
        for (int i = 0; i < 20; i++)
        {
            await ScrapeAsync(flapping, "a 1", i % 2 == 0 ? 500 : 200);
        }

        Assert.That(_bench.Log.Messages, Has.Count.EqualTo(6));
        ScrapeFailureLog.History[] targets = [.. Enumerable.Range(0, 150).Select(_ => new ScrapeFailureLog.History())];
        foreach (int expected in (int[])[100, 150, 150])
        {
            _time.Advance(TimeSpan.FromMinutes(1));
            var failure = new ScrapeResult(_time.GetUtcNow(), TimeSpan.Zero, IsUp: false, "refused");
            Array.ForEach(targets, history => _context.Failures.Add(flapping.Job.Config, flapping.Job.Kept[0], failure, history));
            Assert.That(_bench.Log.Messages, Has.Count.EqualTo(6 + expected));
        }
    }

    [Test]
    public async Task Scrape_FailureAfterManyIncompleteOnes_IsStillLogged()
    {
        await StartAsync();
        Target target = TargetOf();
        _bench.Database.Tenant.MaxSeries = 10;
        for (int count = 20; count < 30; count++)
        {
            await ScrapeAsync(target, Lines(count));
        }

        await ScrapeAsync(target, "", status: 503);

        Assert.That(_bench.Log.Messages.Select(entry => entry.Message), Has.One.Contains("HTTP status 503"));
    }

    private static string Lines(int count) => string.Concat(Enumerable.Range(0, count).Select(i => $"hits{{path=\"{i}\"}} 1\n"));

    private static ScrapeJob JobOf(ScrapeConfig config, HttpMessageInvoker client)
    {
        var job = new ScrapeJob(config, client);
        job.Update(config.Discovery.Cast<StaticDiscoveryConfig>().Single().Groups);
        return job;
    }

    private async Task StartAsync(ScrapeOptions? options = null, long? heapLimit = null)
    {
        _bench = await ScrapeBench.OpenAsync(_time, heapLimit);
        _context = new ScrapeContext(_bench.Services, _bench, options ?? new ScrapeOptions());
        _server = new RawHttpServer(request => request.RespondAsync(_response.Body, _response.Status));
    }

    private Target TargetOf(string instance = "i", string settings = "")
    {
        ScrapeConfig config = ScrapeBench.JobOf(
            $"{{job_name: j, static_configs: [{{targets: ['127.0.0.1:{_server.Port}'], labels: {{instance: {instance}}}}}], {settings}}}");
        _clients.Add(config.Http.CreateClient(_bench.Services));
        ScrapeJob job = JobOf(config, _clients[^1]);
        return new Target(job, new TargetScraper(_context, job.Kept[0].Labels, new TargetMetadata(job.Families)));
    }

    private async Task<ScrapeResult> ScrapeAsync(Target target, string body, int status = 200)
    {
        _response = (body, status);
        _time.Advance(TimeSpan.FromSeconds(10));
        await target.Scraper.PrepareAsync(NowMs, CancellationToken.None);
        await target.Scraper.ScrapeAsync(target.Job, target.Job.Kept[0], NowMs, CancellationToken.None);
        return target.Scraper.Last!;
    }

    private sealed record Target(ScrapeJob Job, TargetScraper Scraper);

    private sealed class ExhaustedHandler : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            throw new InsufficientMemoryException();
    }
}
