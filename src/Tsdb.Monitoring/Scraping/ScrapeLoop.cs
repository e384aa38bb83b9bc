using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;
using Tsdb.Storage.Telemetry;

namespace Tsdb.Monitoring.Scraping;

/// <summary>Scrapes one target at its scheduled times, and ends its series some time after it is removed. Safe for concurrent use.</summary>
/// <param name="context">What all targets share.</param>
/// <param name="job">Its job.</param>
/// <param name="target">The target.</param>
internal sealed partial class ScrapeLoop(ScrapeContext context, ScrapeJob job, ScrapeTarget target)
{
    private const int MissedScrapesUntilEnd = 3; // a target that discovery loses briefly keeps its series

    private static readonly TimeSpan MaxDelay = TimeSpan.FromMinutes(1); // follows a clock that is set

    private volatile Assignment _assignment = new(job, target, IsRemoved: false);
    private volatile TargetScraper? _scraper; // null while another node has the target

    public ScrapeJob Job => _assignment.Job;

    public ScrapeTarget Target => _assignment.Target;

    public bool IsRemoved => _assignment.IsRemoved;

    /// <summary>What this node has scraped since the target was assigned to it; null if nothing.</summary>
    public TargetScraper? Scraper => _scraper;

    /// <summary>Completes when the loop has ended.</summary>
    public Task Ended { get; private set; } = Task.CompletedTask;

    /// <summary>Starts the loop.</summary>
    /// <param name="tryUnlist">Takes the loop off its list, unless its target is back. Returns true if so.</param>
    /// <param name="log">Limits the messages about scrapes that were not stored.</param>
    /// <param name="stop">Ends the loop without writing markers.</param>
    public void Start(Func<bool> tryUnlist, LogThrottle log, CancellationToken stop)
    {
        long pastMs = Target.SlotAt(NowMs);
        Ended = Task.Run(() => RunAsync(pastMs, tryUnlist, log, stop), CancellationToken.None);
    }

    /// <summary>Continues with the same target in a job that may have changed.</summary>
    public void Assign(ScrapeJob current, ScrapeTarget same) => _assignment = new Assignment(current, same, IsRemoved: false);

    public void Remove() => _assignment = _assignment with { IsRemoved = true };

    private long NowMs => context.Time.GetUtcNow().ToUnixTimeMilliseconds();

    private async Task RunAsync(long slotMs, Func<bool> tryUnlist, LogThrottle log, CancellationToken stop)
    {
        (long firstMissedMs, int missed) = (0, 0);
        long? lastStart = null; // a timestamp of the clock; null unless the target was scraped at the last scheduled time
        List<Task> writes = []; // each ends within the timeout of a failover
        for (bool isListed = true; isListed && !stop.IsCancellationRequested;)
        {
            long nowMs = NowMs;
            (ScrapeJob current, ScrapeTarget scraped, bool isRemoved) = _assignment;
            if (scraped.SlotAt(nowMs) is var dueMs && dueMs <= slotMs)
            {
                slotMs = dueMs;
                TimeSpan wait = scraped.Interval - TimeSpan.FromMilliseconds(nowMs - dueMs);
                await Task.Delay(wait < MaxDelay ? wait : MaxDelay, context.Time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                continue;
            }

            (slotMs, firstMissedMs, missed) = (dueMs, missed == 0 ? dueMs : firstMissedMs, isRemoved ? missed + 1 : 0);
            try
            {
                TargetScraper? scraper = _scraper = !context.Host.IsAssigned(scraped.Hash) ? null
                    : _scraper ?? (isRemoved ? null : new TargetScraper(context, scraped.Labels, new TargetMetadata(current.Families)));
                isListed = missed < MissedScrapesUntilEnd || !tryUnlist();
                (long? previousStart, lastStart) = (lastStart, null);
                if (scraper is not null && !isRemoved)
                {
                    lastStart = context.Time.GetTimestamp();
                    if (previousStart is { } previous)
                    {
                        context.Intervals.Add(scraped.Interval, context.Time.GetElapsedTime(previous, lastStart.Value));
                    }

                    writes.RemoveAll(write => write.IsCompleted);
                    await scraper.PrepareAsync(dueMs, stop).ConfigureAwait(false);
                    slotMs = scraped.SlotAt(nowMs = NowMs);
                    writes.Add(ObserveAsync(await scraper.ScrapeAsync(current, scraped, scraped.TimestampAt(nowMs), stop).ConfigureAwait(false)));
                }
                else if (scraper is not null && !isListed)
                {
                    await Task.WhenAll(writes).ConfigureAwait(false);
                    await (scraper.Last is null ? Task.CompletedTask : scraper.EndAsync(current.Config, firstMissedMs, stop)).ConfigureAwait(false);
                }
            }
            catch (Exception error)
            {
                Report(error);
            }
        }

        await Task.WhenAll(writes).ConfigureAwait(false);

        async Task ObserveAsync(Task write)
        {
            try
            {
                await write.ConfigureAwait(false);
            }
            catch (Exception error)
            {
                Report(error);
            }
        }

        void Report(Exception error)
        {
            if (stop.IsCancellationRequested)
            {
                return;
            }

            context.Metrics.Unstored.Add(1);
            if (log.IsDue())
            {
                LogUnstored(context.Log, error is TsdbException ? null : error, Target.Labels.ToString(), error.Message);
            }
        }
    }

    [LoggerMessage(1, LogLevel.Warning, "A scrape of {Target} was not stored completely: {Reason} Logged at most once per hour")]
    private static partial void LogUnstored(ILogger logger, Exception? bug, string target, string reason);

    private sealed record Assignment(ScrapeJob Job, ScrapeTarget Target, bool IsRemoved);
}
