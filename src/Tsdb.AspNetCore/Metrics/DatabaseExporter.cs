using OpenTelemetry;
using OpenTelemetry.Metrics;
using Tsdb.Embedded;
using Tsdb.Ingest.Otlp;
using Tsdb.Storage.Telemetry;

namespace Tsdb.AspNetCore.Metrics;

/// <summary>Writes each export as an OTLP request, so that names, labels and metadata are those of the receiver. The SDK calls it from one thread.</summary>
internal sealed partial class DatabaseExporter(TimeSeriesDatabase database, ILogger logger) : BaseExporter<Metric>
{
    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);

    private readonly OtlpRequestWriter _request = new(database.Options.Otlp);
    private readonly LogThrottle _failures = new(database.Options.TimeProvider, LogInterval);
    private readonly LogThrottle _rejections = new(database.Options.TimeProvider, LogInterval);
    private readonly HashSet<(string Meter, string Name)> _overflowed = [];

    /// <inheritdoc/>
    public override ExportResult Export(in Batch<Metric> batch)
    {
        // The database itself reports why it is not open. Counters and histograms are cumulative, so a later export has their counts.
        if (!database.IsOpen)
        {
            return ExportResult.Failure;
        }

        try
        {
            // The SDK's interface is synchronous, and its reader has a thread of its own.
            ReadOnlyMemory<byte> request = _request.Write(ParentProvider.GetResource(), batch, database.Open.OpenedAt);
            OtlpReport report = database.WriteOtlpAsync(request).AsTask().GetAwaiter().GetResult();
            _request.ForgetVanished();
            LogOverflows(batch);
            if (report.Message.Length > 0 && _rejections.IsDue())
            {
                LogRejected(logger, report.RejectedPoints, report.Message);
            }

            return report.RejectedPoints == 0 ? ExportResult.Success : ExportResult.Failure;
        }
        catch (Exception error) // the SDK would report it only to its event source
        {
            if (database.IsOpen && _failures.IsDue()) // it may have been closed during this export
            {
                LogFailed(logger, error);
            }

            return ExportResult.Failure;
        }
    }

    private static bool HasOverflowed(Metric metric)
    {
        foreach (ref readonly MetricPoint point in metric.GetMetricPoints())
        {
            ReadOnlyTagCollection.Enumerator tags = point.Tags.GetEnumerator();
            if (tags.MoveNext() && tags.Current.Key == "otel.metric.overflow")
            {
                return true;
            }
        }

        return false;
    }

    private void LogOverflows(in Batch<Metric> batch)
    {
        foreach (Metric metric in batch)
        {
            if (HasOverflowed(metric) && _overflowed.Add((metric.MeterName, metric.Name)))
            {
                LogOverflow(logger, metric.Name, metric.MeterName);
            }
        }
    }

    [LoggerMessage(1, LogLevel.Error, "Cannot store the application's metrics; the next interval retries. Logged at most once per minute")]
    private static partial void LogFailed(ILogger logger, Exception error);

    [LoggerMessage(2, LogLevel.Warning, "The application's metrics were stored with {Count} data points rejected: {Reason}. Logged at most once per minute")]
    private static partial void LogRejected(ILogger logger, long count, string reason);

    [LoggerMessage(3, LogLevel.Warning,
        "The instrument {Instrument} of {Meter} has reached its limit of tag sets, so further ones share one series with the label otel_metric_overflow. " +
        "Use fewer tags, or add a view with a higher CardinalityLimit in TsdbMetricsOptions.ConfigureProvider. Logged once per instrument")]
    private static partial void LogOverflow(ILogger logger, string instrument, string meter);
}
