using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Tsdb.Ingest;
using Tsdb.Storage.Telemetry;

namespace Tsdb.Embedded;

/// <summary>Reports rejected lines to the log or to standard error, and to the caller that wrote them. Thread-safe.</summary>
internal sealed partial class RejectedLines(TimeSeriesDatabaseOptions options)
{
    private readonly LogThrottle _throttle = new(options.TimeProvider, TimeSpan.FromMinutes(1));
    private long _count;
    private string? _pendingReason; // of the newest rejection, until it is logged

    public WriteReport Log(WriteReport report)
    {
        if (!report.IsComplete)
        {
            Interlocked.Add(ref _count, report.RefusedLines);
            Volatile.Write(ref _pendingReason, report.Message);
            if (_throttle.IsDue())
            {
                LogPending();
            }
        }

        return report;
    }

    /// <summary>Logs the newest rejection unless it has been logged. Closing calls this, so that the last message has the whole count.</summary>
    public void LogPending()
    {
        if (Interlocked.Exchange(ref _pendingReason, null) is not { } reason)
        {
            return;
        }

        long count = Volatile.Read(ref _count);
        if (options.LoggerFactory == NullLoggerFactory.Instance)
        {
            StandardError.Write($"Line protocol was rejected: {reason}. Rejected lines so far: {count}");
        }
        else
        {
            LogRejected(options.LoggerFactory.CreateLogger<TimeSeriesDatabase>(), reason, count);
        }
    }

    /// <summary>Throws the report of a write with rejected lines, unless the application has chosen to check it.</summary>
    public WriteReport Deliver(WriteReport report) => options.ThrowOnRejectedLines && !report.IsComplete ? throw new RejectedLinesException(report) : report;

    public async ValueTask<WriteReport> DeliverAsync(ValueTask<WriteReport> writing) => Deliver(await writing.ConfigureAwait(false));

    [LoggerMessage(1, LogLevel.Warning, "Line protocol was rejected: {Reason}. Rejected lines so far: {Count}. Logged at most once per minute")]
    private static partial void LogRejected(ILogger logger, string reason, long count);
}
