using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Tsdb.Monitoring.Configuration;
using Tsdb.Monitoring.Discovery;
using Tsdb.Monitoring.Http;
using Tsdb.Monitoring.Sources;
using Tsdb.Storage.Telemetry;
using Tsdb.Storage.Threads;

namespace Tsdb.Monitoring.Scraping;

/// <summary>Runs a scrape loop for each discovered target of the configured jobs. Safe for concurrent use.</summary>
internal sealed partial class ScrapeManager : IAsyncDisposable
{
    private static readonly TimeSpan SyncDelay = TimeSpan.FromSeconds(1); // collects the changes of a busy discovery

    private readonly MonitoringServices _services;
    private readonly ScrapeContext _context;
    private readonly DiscoveryManager _discovery;
    private readonly LogThrottle _unstoredLog;
    private readonly ITimer _syncTimer;
    private readonly CancellationTokenSource _stopping = new(); // has no timer or wait handle, so needs no disposal
    private readonly Lock _gate = new(); // guards the loops and the retired clients, and changes of the jobs
    private readonly Dictionary<(string Job, ulong Hash), ScrapeLoop> _loops = [];
    private readonly List<(HttpMessageInvoker Client, DateTimeOffset Until)> _retired = []; // scrapes in flight may still use them
    private volatile IReadOnlyList<ScrapeJob> _jobs = [];
    private bool _isSyncDue;

    public ScrapeManager(MonitoringServices services, IScrapeHost host, ScrapeOptions options)
    {
        (_services, _context, _unstoredLog) = (services, new ScrapeContext(services, host, options), new LogThrottle(services.Time));
        TimerCallback sync = BackgroundLoop.OnTick("scrape_targets", SyncOrReschedule, _context.Log);
        _syncTimer = services.Time.CreateTimer(sync, null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _discovery = new DiscoveryManager(services, "scrape");
        _discovery.Changed += ScheduleSync;
        Observe("prometheus_target_scrape_pool_targets", _ => 1, "Targets that this node scrapes.");
        Observe("prometheus_target_metadata_cache_entries", loop => loop.Scraper?.Metadata.Count ?? 0, "Metric families of those targets.");

        void Observe(string name, Func<ScrapeLoop, int> count, string description) => services.Meter.CreateObservableGauge(
            name,
            () => _jobs.GroupJoin(
                ListAssigned(), job => job.Config.Name, loop => loop.Job.Config.Name,
                (job, loops) => new Measurement<int>(loops.Sum(count), JobTag(job.Config.Name))),
            description: description);
    }

    /// <summary>The jobs, in the order of the configuration.</summary>
    public IReadOnlyList<ScrapeJob> Jobs => _jobs;

    /// <summary>True once every discovery has reported, and each target of this node has been scraped twice.</summary>
    public bool HasScrapedTwice => !Volatile.Read(ref _isSyncDue) && _jobs.All(job => _discovery.HasReported(job.Config.Name))
        && ListAssigned().All(loop => loop.Scraper?.StoredCount >= 2);

    /// <summary>Replaces the jobs. Targets that remain keep their schedule, and those of unchanged jobs also their caches.</summary>
    public void Apply(IReadOnlyList<ScrapeConfig> configs)
    {
        lock (_gate)
        {
            IReadOnlyList<ScrapeJob> former = _jobs;
            _jobs = [.. configs.Select(config => former.FirstOrDefault(job => job.Config.Fingerprint == config.Fingerprint)
                ?? new ScrapeJob(config, config.Http.CreateClient(_services)))];
            _retired.AddRange(former.Except(_jobs).Select(job =>
                (job.Client, _context.Time.GetUtcNow() + job.Kept.Select(target => target.Timeout).DefaultIfEmpty().Max() + SyncDelay)));
            _discovery.Apply(_jobs.ToDictionary(job => job.Config.Name, job => job.Config.Discovery));
            Sync();
        }
    }

    /// <summary>Returns the loops of the targets that this node scrapes.</summary>
    public ScrapeLoop[] ListAssigned()
    {
        lock (_gate)
        {
            return [.. _loops.Values.Where(loop => !loop.IsRemoved && _context.Host.IsAssigned(loop.Target.Hash))];
        }
    }

    /// <summary>Returns why a job may lack targets: the current failures of its discovery, and the first of its invalid targets.</summary>
    public IEnumerable<string> DiscoveryErrorsOf(ScrapeJob job) => _discovery.ErrorsOf(job.Config.Name).Concat(
        job.FirstInvalid is { } target ? [$"{UrlSecrets.Hide(target.Discovered["__address__"])} cannot be scraped: {target.Error}"] : []);

    /// <summary>Stops scraping, without ending any series.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        await _discovery.DisposeAsync().ConfigureAwait(false);
        await _syncTimer.DisposeAsync().ConfigureAwait(false);
        Task ended;
        lock (_gate)
        {
            ended = Task.WhenAll(_loops.Values.Select(loop => loop.Ended));
        }

        await ended.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _jobs.Select(job => job.Client).Concat(_retired.Select(retired => retired.Client)).ToList().ForEach(client => client.Dispose());
    }

    private static KeyValuePair<string, object?> JobTag(string job) => new("scrape_job", job);

    private void ScheduleSync()
    {
        if (!Interlocked.Exchange(ref _isSyncDue, true))
        {
            _syncTimer.Change(SyncDelay, Timeout.InfiniteTimeSpan);
        }
    }

    private void SyncOrReschedule()
    {
        try
        {
            Sync();
        }
        catch
        {
            ScheduleSync(); // discovery may not report again
            throw;
        }
    }

    private void Sync()
    {
        lock (_gate)
        {
            Volatile.Write(ref _isSyncDue, false);
            HashSet<ScrapeLoop> absent = [.. _loops.Values];
            foreach (ScrapeJob job in _stopping.IsCancellationRequested ? [] : _jobs)
            {
                ScrapeTarget[] invalid = job.Update(_discovery.GroupsOf(job.Config.Name));
                _context.Metrics.InvalidTargets.Add(invalid.Length, JobTag(job.Config.Name)); // also 0, so that increase() sees the first
                if (invalid is [var first, ..])
                {
                    LogInvalid(_context.Log, invalid.Length, job.Config.Name, UrlSecrets.Hide(first.Discovered["__address__"]), first.Error!);
                }

                foreach (ScrapeTarget target in job.Kept)
                {
                    absent.Remove(Assign(job, target));
                }
            }

            absent.ToList().ForEach(loop => loop.Remove());
            DateTimeOffset now = _context.Time.GetUtcNow();
            _retired.FindAll(retired => retired.Until < now).ForEach(retired => retired.Client.Dispose());
            _retired.RemoveAll(retired => retired.Until < now);
        }
    }

    private ScrapeLoop Assign(ScrapeJob job, ScrapeTarget target)
    {
        (string, ulong) key = (job.Config.Name, target.Hash);
        if (_loops.TryGetValue(key, out ScrapeLoop? loop))
        {
            loop.Assign(job, target);
            return loop;
        }

        loop = _loops[key] = new ScrapeLoop(_context, job, target);
        using (ExecutionContext.SuppressFlow()) // the caller may be a request
        {
            loop.Start(TryUnlist, _unstoredLog, _stopping.Token);
        }

        return loop;

        bool TryUnlist()
        {
            lock (_gate)
            {
                return loop.IsRemoved && _loops.Remove(key);
            }
        }
    }

    [LoggerMessage(2, LogLevel.Error, "{Count} targets of job {Job} cannot be scraped, such as {Address}: {Reason}")]
    private static partial void LogInvalid(ILogger logger, int count, string job, string address, string reason);
}
