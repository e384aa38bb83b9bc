using Tsdb.Ingest.Importing;

namespace Tsdb.AspNetCore.Endpoints.Import;

/// <summary>Detects the Prometheus exposition format from the content type.</summary>
internal static class ExpositionType
{
    /// <summary>Returns the format of a request's body: OpenMetrics or protobuf if declared, otherwise the Prometheus text format.</summary>
    public static ImportFormat FormatOf(HttpRequest request)
    {
        string type = request.ContentType ?? "";
        return type.StartsWith("application/openmetrics-text", StringComparison.OrdinalIgnoreCase) ? ImportFormat.OpenMetrics
            : type.StartsWith("application/vnd.google.protobuf", StringComparison.OrdinalIgnoreCase) ? ImportFormat.PrometheusProtobuf
            : ImportFormat.PrometheusText;
    }
}
