using Tsdb.Embedded;
using Tsdb.Ingest.Otlp;
using Tsdb.Server.Access;
using Tsdb.Server.Configuration;
using Tsdb.Server.Endpoints.Documentation;
using Tsdb.Server.Hosting;
using Tsdb.Server.Json;
using Tsdb.Server.Transport;
using Tsdb.Server.Transport.Requests;

namespace Tsdb.Server.Endpoints.Otlp;

/// <summary><c>POST /v1/metrics</c>: the metrics of OpenTelemetry's SDKs and Collector, also where Prometheus and VictoriaMetrics take them.</summary>
internal sealed class OtlpMetricsEndpoint(DatabaseHost host, ServerOptions options) : IEndpoint
{
    /// <summary>Where OpenTelemetry's exporters send metrics when they are told the server's address alone.</summary>
    public const string Path = "/v1/metrics";

    private static readonly string[] Paths = [Path, "/api/v1/otlp/v1/metrics", "/opentelemetry/v1/metrics"];

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        foreach (string path in Paths)
        {
            routes.MapPost(path, HandleAsync)
                .WithMetadata(RoutePolicy.TenantWrite, OtlpErrorForm.Instance, ChangingEndpoint.Instance)
                .Documented(
                    "Write",
                    "Writes OpenTelemetry's metrics",
                    "Writes the good data points of an ExportMetricsServiceRequest and answers 200 when they are durable. The answer is an " +
                    "ExportMetricsServiceResponse, which says how many points were refused, and why. Errors are told in a google.rpc.Status.",
                    DocumentedParameters.Durability)
                .Takes(DocumentedBody.Otlp)
                .Answers(
                    StatusCodes.Status200OK, StatusCodes.Status400BadRequest, StatusCodes.Status413PayloadTooLarge, StatusCodes.Status503ServiceUnavailable);
        }
    }

    private async Task HandleAsync(HttpContext context)
    {
        TimeSeriesDatabase database = host.For(context);
        using PooledBytes body = await OtlpContent.ReadAsync(context, options.Otlp.MaxRequestBytes);
        bool isJson = OtlpContent.IsJson(context.Request);
        ReadOnlyMemory<byte> message = isJson ? OtlpJson.ToProtobuf(body.Memory.Span) : body.Memory;
        OtlpReport report = await database.WriteOtlpAsync(message, DurabilityParameter.Read(context.Request, options.Write), context.RequestAborted);
        await AnswerAsync(context, report, isJson);
    }

    private static async Task AnswerAsync(HttpContext context, OtlpReport report, bool isJson)
    {
        context.Response.ContentType = isJson ? "application/json" : OtlpContent.Protobuf;
        var output = new JsonOutput(context.Response);
        if (!isJson)
        {
            output.Raw(OtlpMessages.Response(report.RejectedPoints, report.Message));
        }
        else if (report.RejectedPoints == 0)
        {
            output.Raw("{}"u8);
        }
        else
        {
            output.Raw("{\"partialSuccess\":{\"rejectedDataPoints\":\""u8);
            output.Integer(report.RejectedPoints);
            output.Raw("\",\"errorMessage\":"u8);
            output.Text(report.Message);
            output.Raw("}}"u8);
        }

        await output.EndAsync(context.RequestAborted);
    }
}
