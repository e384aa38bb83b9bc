using Microsoft.Extensions.Logging;
using Tsdb.Ingest;
using Tsdb.Storage.Telemetry;

namespace Tsdb.Embedded;

/// <summary>Reports rejected lines to the log, and to the caller that wrote them. Thread-safe.</summary>
internal sealed partial class RejectedLines(TimeSeriesDatabaseOptions options)
{
    private readonly LogThrottle _throttle = new(options.TimeProvider, TimeSpan.FromMinutes(1));
    private long _count;

    public WriteReport Log(WriteReport report)
    {
        if (!report.IsComplete)
        {
            long count = Interlocked.Add(ref _count, report.RefusedLines);
            if (_throttle.IsDue())
            {
                LogRejected(options.LoggerFactory.CreateLogger<TimeSeriesDatabase>(), report.Message, count);
            }
        }

        return report;
    }

    /// <summary>Returns the report, or throws it if the application has chosen that.</summary>
    public WriteReport Deliver(WriteReport report) => options.ThrowOnRejectedLines && !report.IsComplete ? throw new RejectedLinesException(report) : report;

    [LoggerMessage(1, LogLevel.Warning, "Line protocol was rejected: {Reason}. Rejected lines so far: {Count}. Logged at most once per minute")]
    private static partial void LogRejected(ILogger logger, string reason, long count);
}
