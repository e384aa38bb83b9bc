namespace Tsdb.Ingest.Importing;

/// <summary>What samples are imported from.</summary>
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

    /// <summary>Comma-separated values; <see cref="ImportRequest.Columns"/> says what the columns hold.</summary>
    Csv,

    /// <summary>Metrics in protobuf, as Go programs push them: messages io.prometheus.client.MetricFamily, each after its length.</summary>
    PrometheusProtobuf,
}
