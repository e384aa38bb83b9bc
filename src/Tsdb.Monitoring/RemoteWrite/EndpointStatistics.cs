using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Tsdb.Model.Labels;
using Tsdb.Model.Time;
using Tsdb.Storage.Telemetry;

namespace Tsdb.Monitoring.RemoteWrite;

/// <summary>Counts what happens to the data of an endpoint, and logs each kind of problem at most once a minute. Safe for concurrent use.</summary>
internal sealed class EndpointStatistics(RemoteWriteConfig config, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<(OutgoingKind Kind, string Outcome, string? Reason), long> _counts = [];
    private readonly ConcurrentDictionary<(OutgoingKind Kind, string Problem), LogThrottle> _logs = [];
    private readonly Lock _gate = new(); // orders the updates of HighestSentMs
    private long _gaps;
    private long _sentBytes;

    public RemoteWriteConfig Config => config;

    /// <summary>Names the endpoint in the log.</summary>
    public string Title { get; } = $"{config.Name} ({config.PublicUrl})";

    /// <summary>The samples that have been read and not yet sent.</summary>
    public int Pending { get; set; }

    public int Shards { get; set; }

    public int DesiredShards { get; set; }

    public long HighestReadMs { get; set; }

    public long HighestSentMs { get; private set; }

    /// <summary>Reading waits for the receiver, so with pending samples the present stands for those that have not been read.</summary>
    public long HighestQueuedMs => Math.Max(HighestReadMs, Pending > 0 ? time.GetUtcNow().ToUnixTimeMilliseconds() : 0);

    public long Gaps => Interlocked.Read(ref _gaps);

    public long SentBytes => Interlocked.Read(ref _sentBytes);

    /// <summary>Returns the counts of an outcome by reason; the reason is null except for drops.</summary>
    public IEnumerable<(string? Reason, long Count)> CountsOf(OutgoingKind kind, string outcome) =>
        _counts.Where(entry => entry.Key.Kind == kind && entry.Key.Outcome == outcome).Select(entry => (entry.Key.Reason, entry.Value)).DefaultIfEmpty();

    public void Attempt(OutgoingKind kind, int count) => Add(kind, "total", null, count);

    public void Transmit(int lengthBytes) => Interlocked.Add(ref _sentBytes, lengthBytes);

    public void Deliver(long timestampMs)
    {
        lock (_gate)
        {
            HighestSentMs = Math.Max(HighestSentMs, timestampMs);
        }
    }

    public void Retry(OutgoingKind kind, int count, string error)
    {
        Add(kind, "retried", null, count);
        if (IsDue(default, "retried"))
        {
            logger.Retrying(Title, error);
        }
    }

    public void Fail(OutgoingKind kind, int count, string error)
    {
        long total = Add(kind, "failed", null, count);
        if (count > 0 && IsDue(kind, "failed"))
        {
            logger.Rejected(Title, kind, total, error);
        }
    }

    /// <summary>Counts data that is not sent.</summary>
    /// <param name="kind">Its kind.</param>
    /// <param name="reason">The label of the metric.</param>
    /// <param name="explanation">The text for the log; null if the configuration asks for the drop.</param>
    /// <param name="count">How much.</param>
    public void Drop(OutgoingKind kind, string reason, string? explanation, long count = 1)
    {
        long total = Add(kind, "dropped", reason, count);
        if (explanation is not null && IsDue(kind, reason))
        {
            logger.Dropped(Title, kind, total, explanation);
        }
    }

    /// <summary>Counts a string, which is not sent, or a wide integer, which is sent as a float.</summary>
    public void CannotCarry(bool isInteger, LabelSet series)
    {
        string reason = isInteger ? "wide_integer" : "string";
        long total = Add(OutgoingKind.Samples, "unsupported", reason, 1);
        if (IsDue(OutgoingKind.Samples, reason))
        {
            logger.Unsupported(Title, isInteger ? "rounds integers of 2^53 or more" : "omits strings", total, series.MetricName);
        }
    }

    /// <summary>Reports that the WAL is given up for its footprint.</summary>
    public void Defer()
    {
        Interlocked.Increment(ref _gaps);
        logger.Deferring(Title);
    }

    /// <summary>Reports that the WAL is lost, and that the stored samples are sent by time.</summary>
    public void CatchUp(long fromNs, string reason)
    {
        Interlocked.Increment(ref _gaps);
        logger.CatchingUp(Title, Timestamps.ToText(fromNs), reason);
    }

    /// <summary>Reports that an unknown number of samples may never be sent.</summary>
    public void Gap(long fromNs, string reason)
    {
        Interlocked.Increment(ref _gaps);
        logger.MayHaveGap(Title, Timestamps.ToText(fromNs), reason);
    }

    public void Restart(Exception error)
    {
        if (IsDue(default, "restarted"))
        {
            logger.Restarting(error, Title);
        }
    }

    private long Add(OutgoingKind kind, string outcome, string? reason, long count) =>
        _counts.AddOrUpdate((kind, outcome, reason), static (_, added) => added, static (_, total, added) => total + added, count);

    private bool IsDue(OutgoingKind kind, string problem) =>
        _logs.GetOrAdd((kind, problem), static (_, clock) => new LogThrottle(clock, LogInterval), time).IsDue();
}
