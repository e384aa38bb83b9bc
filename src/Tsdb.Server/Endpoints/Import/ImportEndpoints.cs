using System.Globalization;
using Tsdb.Ingest.Importing;
using Tsdb.Server.Access;
using Tsdb.Server.Endpoints.Documentation;
using Tsdb.Server.Errors;
using Tsdb.Server.Transport;
using Tsdb.Server.Transport.Requests;

namespace Tsdb.Server.Endpoints.Import;

/// <summary><c>POST /api/v1/import</c>: the text formats that other databases export.</summary>
internal sealed class ImportEndpoints(ImportReceiver receiver, TimeProvider time) : IEndpoint
{
    private const string Answer =
        "Writes the good lines of the body and answers 204 when they are durable. Where lines were refused the answer is 400, and its JSON says which, " +
        "why, and how many samples were written. Bodies may be gzip or zstd.";

    private static readonly DocumentedParameter Timestamp = new("timestamp", "The time of samples without one, in milliseconds since 1970. Default: now.");

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        Map(routes, "/api/v1/import", "Writes JSON lines, as VictoriaMetrics exports them", DocumentedBody.JsonLines, _ => ImportFormat.JsonLines);
        Map(
            routes,
            "/api/v1/import/prometheus",
            "Writes what Prometheus scrapes",
            DocumentedBody.PrometheusText,
            ExpositionType.FormatOf,
            Timestamp);
        Map(
            routes,
            "/api/v1/import/csv",
            "Writes comma-separated values",
            DocumentedBody.Csv,
            _ => ImportFormat.Csv,
            new DocumentedParameter(
                "format",
                "What the columns hold, with commas between: COLUMN:time:FORMAT, COLUMN:label:NAME, COLUMN:metric:NAME. A column is its number from 1 on or, " +
                "where the first line has names, its name; then :NAME may be missing. Times are unix_s, unix_ms, unix_ns, rfc3339 or, without a format, " +
                "what they look like. Default: the first line names labels, __value__ and __timestamp__, as exports have it."),
            Timestamp);
    }

    private void Map(
        IEndpointRouteBuilder routes,
        string path,
        string summary,
        DocumentedBody body,
        Func<HttpRequest, ImportFormat> formatOf,
        params DocumentedParameter[] parameters) =>
        routes.MapPost(path, context => ReceiveAsync(context, formatOf(context.Request)))
            .WithMetadata(RoutePolicy.TenantWrite, ErrorForm.Prometheus, ChangingEndpoint.Instance)
            .Documented("Write", summary, Answer, [.. parameters, ExtraLabelParameter.Documented, DocumentedParameters.Durability])
            .Takes(body)
            .Answers(
                StatusCodes.Status204NoContent,
                StatusCodes.Status400BadRequest,
                StatusCodes.Status413PayloadTooLarge,
                StatusCodes.Status503ServiceUnavailable);

    private Task ReceiveAsync(HttpContext context, ImportFormat format) => receiver.ReceiveAsync(context, Read(context.Request, format));

    private ImportRequest Read(HttpRequest request, ImportFormat format) => new()
    {
        Format = format,
        ExtraLabels = ExtraLabelParameter.Read(request),
        TimestampMs = TimestampMs(request),
        Columns = request.Query["format"],
    };

    private long TimestampMs(HttpRequest request)
    {
        string? text = request.Query["timestamp"];
        return string.IsNullOrEmpty(text) ? time.GetUtcNow().ToUnixTimeMilliseconds()
            : long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long timestampMs) ? timestampMs
            : throw RequestException.InvalidParameter("timestamp", $"it is \"{text}\", but must be a number of milliseconds since 1970");
    }
}
