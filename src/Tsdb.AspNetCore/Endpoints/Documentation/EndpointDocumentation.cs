using Tsdb.AspNetCore.Transport.Requests;

namespace Tsdb.AspNetCore.Endpoints.Documentation;

/// <summary>Endpoint metadata: the parameters listed in the OpenAPI document.</summary>
/// <param name="Parameters">The parameters, in the query string or, for a form POST, in the form.</param>
internal sealed record EndpointDocumentation(IReadOnlyList<DocumentedParameter> Parameters);

/// <summary>Endpoint metadata: the OpenAPI description of a request body that is not a form.</summary>
/// <param name="Types">The accepted content types.</param>
/// <param name="Description">The description of the content.</param>
/// <param name="Example">An example, for text bodies.</param>
internal sealed record DocumentedBody(IReadOnlyList<string> Types, string Description, string? Example = null)
{
    public static DocumentedBody LineProtocol { get; } = new(
        ["text/plain", "application/x-www-form-urlencoded", "application/octet-stream"],
        "Line protocol, regardless of the content type.",
        "cpu,host=a usage=42.5 1700000000000000000\n");

    public static DocumentedBody JsonLines { get; } = new(
        ["application/stream+json", "application/json", "text/plain"],
        "One JSON object per line, regardless of the content type: the labels of a series, its values, and their timestamps in milliseconds.",
        "{\"metric\":{\"__name__\":\"up\",\"job\":\"a\"},\"values\":[1,0],\"timestamps\":[1700000000000,1700000015000]}\n");

    public static DocumentedBody Csv { get; } = new(
        ["text/csv", "text/plain"],
        "CSV (RFC 4180), with any delimiter, regardless of the content type.",
        "__name__,room,__value__,__timestamp__\ntemperature,attic,21.5,2026-01-31T12:00:00Z\n");

    /// <summary>The Prometheus text exposition format.</summary>
    public static DocumentedBody PrometheusText { get; } = new(
        ["text/plain", "application/openmetrics-text"],
        "The Prometheus text format, with timestamps in milliseconds, or OpenMetrics, with timestamps in seconds and # EOF at the end.",
        "# TYPE jobs_total counter\njobs_total{queue=\"mail\"} 42\n");

    /// <summary>A Prometheus remote write message.</summary>
    public static DocumentedBody RemoteWrite { get; } = new(
        ["application/x-protobuf", "application/x-protobuf;proto=io.prometheus.write.v2.Request"],
        "A protobuf message, prometheus.WriteRequest or io.prometheus.write.v2.Request, as a Snappy block or, with Content-Encoding: zstd, as zstd.");

    /// <summary>An OTLP metrics request.</summary>
    public static DocumentedBody Otlp { get; } = new(
        ["application/x-protobuf", "application/json"], "An ExportMetricsServiceRequest, optionally with Content-Encoding: gzip or zstd.");

    /// <summary>A Prometheus remote read request.</summary>
    public static DocumentedBody RemoteRead { get; } = new(
        ["application/x-protobuf"], "A protobuf message, prometheus.ReadRequest, as a Snappy block.");
}

/// <summary>Attaches documentation to endpoints.</summary>
internal static class EndpointDocumentationExtensions
{
    /// <summary>Documents an endpoint and its parameters.</summary>
    public static IEndpointConventionBuilder Documented(
        this IEndpointConventionBuilder endpoint, string tag, string summary, string description, params DocumentedParameter[] parameters) => endpoint
        .WithTags(tag)
        .WithSummary(summary)
        .WithDescription(description)
        .WithMetadata(new EndpointDocumentation(parameters), new AcceptedParameters([.. parameters.Select(parameter => parameter.Name)]))
        .Described();

    /// <summary>Documents an endpoint's request body.</summary>
    public static IEndpointConventionBuilder WithBody(this IEndpointConventionBuilder endpoint, DocumentedBody body) => endpoint.WithMetadata(body);

    /// <summary>Documents an endpoint's status codes, if they are not just 200.</summary>
    public static IEndpointConventionBuilder WithStatuses(this IEndpointConventionBuilder endpoint, params int[] statuses)
    {
        foreach (int status in statuses)
        {
            endpoint.WithMetadata(new ProducesResponseTypeMetadata(status, typeof(void)));
        }

        return endpoint;
    }

    // The generator lists only endpoints with the handler's MethodInfo in their metadata, which a RequestDelegate endpoint lacks.
    private static IEndpointConventionBuilder Described(this IEndpointConventionBuilder endpoint)
    {
        endpoint.Add(builder =>
        {
            if (builder.RequestDelegate is { } handler)
            {
                builder.Metadata.Add(handler.Method);
            }
        });
        return endpoint;
    }
}
