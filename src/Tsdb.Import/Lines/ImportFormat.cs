namespace Tsdb.Ingest.Importing;

/// <summary>The syntax of imported data.</summary>
public enum ImportFormat
{
    /// <summary>
    /// A JSON object on each line, <c>{"metric":{"__name__":"up"},"values":[1],"timestamps":[1700000000000]}</c>, as VictoriaMetrics exports.
    /// </summary>
    JsonLines,

    /// <summary>Prometheus' text format, as scraped. OpenMetrics is recognized too, and read with the same tolerance.</summary>
    PrometheusText,

    /// <summary>OpenMetrics 1.0, which ends with <c># EOF</c>.</summary>
    OpenMetrics,

    /// <summary>Comma-separated values, with the columns described by <see cref="ImportRequest.Columns"/>.</summary>
    Csv,

    /// <summary>Length-delimited io.prometheus.client.MetricFamily protobuf messages, as pushed by Go clients.</summary>
    PrometheusProtobuf,
}
