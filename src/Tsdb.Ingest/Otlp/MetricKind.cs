namespace Tsdb.Ingest.Otlp;

/// <summary>The metric type, which determines the point message or the series name. Values must be below 8; see <see cref="MetricMessage.Siblings"/>.</summary>
internal enum MetricKind : byte
{
    None = 0,
    Gauge = 1,
    Counter = 2,
    UpDownCounter = 3,
    Histogram = 4,
    ExponentialHistogram = 5,
    Summary = 6,
}
