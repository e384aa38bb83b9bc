using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;
using Tsdb.Model.Files;
using Tsdb.Model.Text;
using Tsdb.Monitoring.Configuration;
using Tsdb.Monitoring.Http;
using Tsdb.Monitoring.Sources;
using Tsdb.Storage.Telemetry;

namespace Tsdb.Monitoring.Scraping;

/// <summary>Keeps the errors of scrapes: new ones in the server's log, and every failure in <c>scrape_failure_log_file</c>. Safe for concurrent use.</summary>
internal sealed partial class ScrapeFailureLog(MonitoringServices services)
{
    private const int LinesPerTargetAndHour = 6;
    private const int IncompleteLinesPerTargetAndHour = 2; // their counts of samples keep changing, and must leave room for a failure
    private const int LinesPerMinute = 100; // of all targets

    private readonly ILogger _log = services.Logging.CreateLogger<ScrapeManager>();
    private readonly LogThrottle _unwritableLog = new(services.Time);
    private readonly Lock _gate = new(); // guards _lines and the histories
    private readonly Lock _fileGate = new(); // jobs may share a file
    private Window _lines;

    /// <summary>Records the outcome of a scrape.</summary>
    public void Add(ScrapeConfig job, ScrapeTarget target, ScrapeResult result, History history)
    {
        if (result.Error is not { } error)
        {
            history.Logged = null;
            return;
        }

        string? path = result.IsUp ? null : job.Settings.FailureLogFile;
        bool logsAll = path is "/dev/stdout" or "/dev/stderr"; // a stream has no end to write at
        if (logsAll || IsDue(history, error, result.IsUp ? IncompleteLinesPerTargetAndHour : LinesPerTargetAndHour))
        {
            (string url, string reason) = WithoutSecrets(target, error);
            LogError(_log, url, job.Name, result.IsUp ? "is incomplete" : "failed", reason);
        }

        if (path is not null && !logsAll)
        {
            (string url, string reason) = WithoutSecrets(target, error);
            var line = new JsonObject { ["time"] = result.At, ["level"] = "ERROR", ["msg"] = reason, ["job_name"] = job.Name, ["target"] = url };
            Append(path, System.Text.Encoding.UTF8.GetBytes(line.ToJsonString() + "\n"));
        }
    }

    // An error may quote a URL, or a series whose instance is an address with a password.
    private static (string Url, string Reason) WithoutSecrets(ScrapeTarget target, string error)
    {
        string instance = target.Labels["instance"];
        string reason = instance.Length == 0 ? error : error.Replace(instance, UrlSecrets.Hide(instance), StringComparison.Ordinal);
        return (VisibleText.Of(UrlSecrets.Hide(target.Url)), VisibleText.Of(UrlSecrets.HideAll(reason)));
    }

    // An error that finds no room is logged by a later scrape, if it lasts.
    private bool IsDue(History history, string error, int linesPerHour)
    {
        lock (_gate)
        {
            if (error == history.Logged)
            {
                return false;
            }

            history.Lines = history.Lines.Renewed(services.Time, TimeSpan.FromHours(1));
            _lines = _lines.Renewed(services.Time, TimeSpan.FromMinutes(1));
            if (history.Lines.Count >= linesPerHour || _lines.Count == LinesPerMinute)
            {
                return false;
            }

            (history.Logged, history.Lines, _lines) = (error, history.Lines.Counted(), _lines.Counted());
            return true;
        }
    }

    // The file is opened for each line, so that it can be rotated without a reload.
    private void Append(string path, byte[] line)
    {
        try
        {
            lock (_fileGate)
            {
                using IWritableFile file = services.Files.FileExists(path) ? services.Files.OpenForWriting(path) : services.Files.CreateFile(path);
                file.Write(file.LengthBytes, line);
            }
        }
        catch (Exception error) when (error is IOException or NotSupportedException) // the latter for a pipe
        {
            if (_unwritableLog.IsDue())
            {
                LogUnwritable(_log, path, error.Message);
            }
        }
    }

    [LoggerMessage(3, LogLevel.Information, "The scrape of {Url} in job {Job} {Outcome}: {Reason}")]
    private static partial void LogError(ILogger logger, string url, string job, string outcome, string reason);

    [LoggerMessage(4, LogLevel.Warning, "The scrape_failure_log_file {Path} cannot be written: {Reason} Logged at most once per hour")]
    private static partial void LogUnwritable(ILogger logger, string path, string reason);

    /// <summary>What has been logged about one target.</summary>
    internal sealed class History
    {
        /// <summary>The last error that was logged; null after a scrape without one, which resets it without the lock.</summary>
        public string? Logged { get; set; }

        public Window Lines { get; set; }
    }

    /// <summary>The number of lines since a timestamp of the clock.</summary>
    internal readonly record struct Window(long Start, int Count)
    {
        public Window Counted() => this with { Count = Count + 1 };

        public Window Renewed(TimeProvider time, TimeSpan length) => Count > 0 && time.GetElapsedTime(Start) < length ? this : new(time.GetTimestamp(), 0);
    }
}
