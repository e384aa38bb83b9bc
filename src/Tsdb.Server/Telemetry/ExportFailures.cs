using System.Diagnostics.Tracing;
using System.Globalization;

namespace Tsdb.Server.Telemetry;

/// <summary>Logs export failures, rate-limited: the exporter reports them only through its event source. Safe for concurrent use.</summary>
internal sealed partial class ExportFailures(TimeProvider time, ILogger<ExportFailures> logger) : EventListener, IHostedService
{
    private const string Exporter = "OpenTelemetry-Exporter-OpenTelemetryProtocol";

    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(10);

    private long _lastLogged; // the timestamp of the last log entry; 0 for never

    /// <inheritdoc/>
    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask; // it listens from its creation to its disposal

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    protected override void OnEventSourceCreated(EventSource eventSource)
    {
        if (eventSource.Name == Exporter)
        {
            EnableEvents(eventSource, EventLevel.Warning);
        }
    }

    /// <inheritdoc/>
    protected override void OnEventWritten(EventWrittenEventArgs eventData)
    {
        long lastLogged = Volatile.Read(ref _lastLogged);
        if (eventData is { EventSource.Name: Exporter, Message: { } message, Payload: { } values }
            && (lastLogged == 0 || time.GetElapsedTime(lastLogged) >= LogInterval)
            && Interlocked.CompareExchange(ref _lastLogged, time.GetTimestamp(), lastLogged) == lastLogged)
        {
            LogFailed(logger, string.Format(CultureInfo.InvariantCulture, message, [.. values]).Split('\n')[0]); // drops the stack trace
        }
    }

    [LoggerMessage(1, LogLevel.Warning, "Telemetry export failed (settings Telemetry:Endpoint and Telemetry:Protocol): {Reason}")]
    private static partial void LogFailed(ILogger logger, string reason);
}
