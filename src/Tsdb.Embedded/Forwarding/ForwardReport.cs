using Microsoft.Extensions.Logging;
using Tsdb.Model.Time;
using Tsdb.Storage.Telemetry;

namespace Tsdb.Embedded.Forwarding;

/// <summary>Counts and logs what happens to forwarded data, each kind of problem at most once a minute. One writer; any thread may read.</summary>
/// <param name="status">The status at the start.</param>
/// <param name="time">The clock.</param>
/// <param name="log">The log.</param>
internal sealed partial class ForwardReport(ForwardingStatus status, TimeProvider time, ILogger log)
{
    private readonly LogThrottle _failures = new(time, TimeSpan.FromMinutes(1));
    private readonly LogThrottle _lostValues = new(time, TimeSpan.FromMinutes(1));
    private readonly LogThrottle _lostRanges = new(time, TimeSpan.FromMinutes(1));
    private readonly LogThrottle _expiry = new(time, TimeSpan.FromHours(1));
    private readonly LogThrottle _withheld = new(time, TimeSpan.FromHours(1));
    private readonly LogThrottle _unsaved = new(time, TimeSpan.FromHours(1));
    private volatile ForwardingStatus _status = status;
    private bool _hasLoggedFailure;

    /// <summary>The status without the backlog.</summary>
    public ForwardingStatus Status => _status;

    public long Failures { get; private set; }

    private Uri Url => _status.Url;

    public void Deliver(ForwardRequest request, long rejectedValues)
    {
        _status = _status with
        {
            LastSuccess = time.GetUtcNow(),
            SentValues = _status.SentValues + request.Values - rejectedValues,
            SentBytes = _status.SentBytes + request.Body.Length,
        };
        Succeed();
    }

    public void Succeed()
    {
        _status = _status with { LastError = null };
        if (_hasLoggedFailure)
        {
            _hasLoggedFailure = false;
            LogRecovered(log, Url);
        }
    }

    public void Withhold(string reason)
    {
        if (_withheld.IsDue())
        {
            LogWithheld(log, Url, reason);
        }
    }

    public void Fail(string error)
    {
        bool isNewCycle = error == CycleGuard.Error && _status.LastError != error; // it usually follows the failures before its target was up
        Failures++;
        _status = _status with { LastError = error };
        if (_failures.IsDue() || isNewCycle)
        {
            _hasLoggedFailure = true;
            LogFailed(log, Url, error);
        }
    }

    public void LoseValues(long count, TimeRange times, string reason)
    {
        Lose(count, ranges: 0, times, reason);
        if (_lostValues.IsDue())
        {
            LogLostValues(log, Url, count, _status.Loss!.Values, reason);
        }
    }

    public void LoseRange(TimeRange range, string reason)
    {
        Lose(values: 0, ranges: 1, range, reason);
        if (_lostRanges.IsDue())
        {
            LogLostRange(log, Url, range, reason);
        }
    }

    /// <summary>Records when the first unsent value expires, and warns if that is near.</summary>
    public void ExpectExpiry(DateTimeOffset? at, bool isNear)
    {
        _status = _status with { ExpiresAt = at };
        if (isNear && _expiry.IsDue())
        {
            LogExpiring(log, Url, at!.Value);
        }
    }

    public void SendEverything(string reason) => LogEverything(log, Url, reason);

    public void FindGap(TimeRange range) => LogGap(log, Url, range == TimeRange.All ? "all stored data" : $"the values from {range}");

    public void CloseWithBacklog(DateTimeOffset since) => LogBacklogLeft(log, Url, since);

    public void NotSaved(string reason)
    {
        if (_unsaved.IsDue())
        {
            LogNotSaved(log, reason);
        }
    }

    public void Restart(Exception error)
    {
        _status = _status with { LastError = error.Message };
        if (_failures.IsDue())
        {
            LogRestarting(log, error, Url);
        }
    }

    private void Lose(long values, long ranges, TimeRange times, string reason)
    {
        DateTimeOffset from = Timestamps.ToDateTimeOffset(times.MinTimeNs);
        DateTimeOffset to = Timestamps.ToDateTimeOffset(times.MaxTimeNs).AddTicks(times.MaxTimeNs % TimeSpan.NanosecondsPerTick > 0 ? 1 : 0);
        ForwardingLoss sum = _status.Loss ?? new ForwardingLoss(0, 0, from, to, "", default);
        from = from < sum.From ? from : sum.From;
        to = to > sum.To ? to : sum.To;
        _status = _status with { Loss = new(sum.Values + values, sum.Ranges + ranges, from, to, reason, time.GetUtcNow()) };
    }

    [LoggerMessage(1, LogLevel.Warning, "Forwarding to {Url} failed, and is retried: {Reason}")]
    private static partial void LogFailed(ILogger logger, Uri url, string reason);

    [LoggerMessage(2, LogLevel.Information, "Forwarding to {Url} works again")]
    private static partial void LogRecovered(ILogger logger, Uri url);

    [LoggerMessage(3, LogLevel.Error, "Forwarding to {Url} lost {Count} values ({Total} so far): {Reason}")]
    private static partial void LogLostValues(ILogger logger, Uri url, long count, long total, string reason);

    [LoggerMessage(4, LogLevel.Error, "Forwarding to {Url} lost unsent values from {Range}: {Reason}")]
    private static partial void LogLostRange(ILogger logger, Uri url, TimeRange range, string reason);

    [LoggerMessage(5, LogLevel.Warning, "Values that were not forwarded to {Url} start to expire at {Time:u}: restore the link, or lengthen the retention")]
    private static partial void LogExpiring(ILogger logger, Uri url, DateTimeOffset time);

    [LoggerMessage(6, LogLevel.Information, "Forwarding to {Url} sends all stored data, because {Reason}")]
    private static partial void LogEverything(ILogger logger, Uri url, string reason);

    [LoggerMessage(7, LogLevel.Warning, "The position of forwarding cannot be saved, so a restart may send values again: {Reason}")]
    private static partial void LogNotSaved(ILogger logger, string reason);

    [LoggerMessage(8, LogLevel.Error, "Forwarding to {Url} stopped, and resumes at its last position")]
    private static partial void LogRestarting(ILogger logger, Exception error, Uri url);

    [LoggerMessage(9, LogLevel.Warning, "Writes since {Since:u} have not been forwarded to {Url} yet, and are sent in the next run")]
    private static partial void LogBacklogLeft(ILogger logger, Uri url, DateTimeOffset since);

    [LoggerMessage(10, LogLevel.Warning, "{Url} lacks data that it had accepted, as after a restore or a failover. Forwarding sends {What} again")]
    private static partial void LogGap(ILogger logger, Uri url, string what);

    [LoggerMessage(11, LogLevel.Warning, "The series limit of {Url} rejects values, which are kept and sent again once it is raised: {Reason}")]
    private static partial void LogWithheld(ILogger logger, Uri url, string reason);
}
