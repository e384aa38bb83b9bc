using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Tsdb.Ingest;
using Tsdb.Storage.Telemetry;

namespace Tsdb.Embedded;

/// <summary>Keeps rejected lines from going unnoticed: logs them, and fails the next sync unless their report was read. Thread-safe.</summary>
internal sealed partial class UnreadReports(TimeSeriesDatabaseOptions options)
{
    private const int MaxReports = 64; // one is enough to fail a sync; the others may still be read

    private readonly LogThrottle _throttle = new(options.TimeProvider, TimeSpan.FromMinutes(1));
    private readonly Lock _gate = new();
    private readonly List<WriteReport> _reports = []; // guarded by _gate

    /// <summary>Returns the report to give to the caller.</summary>
    public WriteReport Track(WriteReport report)
    {
        if (report.IsComplete)
        {
            return report;
        }

        if (_throttle.IsDue())
        {
            LogRejected(options.LoggerFactory.CreateLogger<TimeSeriesDatabase>(), report.Message);
        }

        report = report with { WasRead = new StrongBox<bool>() };
        lock (_gate)
        {
            _reports.RemoveAll(other => other.WasRead!.Value);
            if (_reports.Count < MaxReports)
            {
                _reports.Add(report);
            }
        }

        return report;
    }

    /// <summary>Awaits a sync, then throws for the reports that were issued before it and are still unread. Each fails only one sync.</summary>
    public ValueTask ThrowAfterAsync(ValueTask sync)
    {
        lock (_gate)
        {
            return _reports.Count == 0 ? sync : ThrowAfterAsync(sync, [.. _reports]);
        }
    }

    private async ValueTask ThrowAfterAsync(ValueTask sync, WriteReport[] earlier)
    {
        await sync.ConfigureAwait(false);
        lock (_gate)
        {
            WriteReport? ignored = earlier.FirstOrDefault(report => !report.WasRead!.Value);
            Array.ForEach(earlier, report => report.WasRead!.Value = true);
            _reports.RemoveAll(report => report.WasRead!.Value);
            if (ignored is not null)
            {
                throw new RejectedLinesException(ignored);
            }
        }
    }

    [LoggerMessage(1, LogLevel.Warning, "Line protocol was rejected: {Reason}. Logged at most once per minute")]
    private static partial void LogRejected(ILogger logger, string reason);
}
