using System.Text;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Configuration;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Transport;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded;
using Tsdb.Embedded.Configuration;
using Tsdb.Ingest.RemoteWrite;

namespace Tsdb.AspNetCore.Endpoints.RemoteWrite;

/// <summary><c>POST /api/v1/write</c>: Prometheus remote write, 1.0 and 2.0.</summary>
internal sealed class RemoteWriteEndpoint(IDatabaseHost host, EndpointOptions options, MessageDecoder decoder) : IEndpoint
{
    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes) => routes
        .MapPost("/api/v1/write", HandleAsync)
        .WithMetadata(RoutePolicy.SeriesWrite, RemoteWriteErrorForm.Instance, MutatingEndpoint.Instance)
        .WithMetadata(WriteParameters.Accepted, WriteParameters.DefaultTimestamp)
        .Documented(
            "Write",
            "Writes samples with Prometheus remote write 1.0 or 2.0",
            "Writes the valid series and returns 204 once they are durable. If any series is rejected, returns 400 with a text body that lists " +
            "the rejected series, the reasons and the number of samples written. The body must be compressed with Snappy (block format) or zstd. " +
            "Responses to 2.0 requests have the headers X-Prometheus-Remote-Write-Samples-Written, -Histograms-Written and " +
            "-Exemplars-Written. Native histograms and the latest exemplars are stored. A counter's start timestamp is written as a sample with value 0.",
            WriteParameters.Documented)
        .WithBody(DocumentedBody.RemoteWrite)
        .WithStatuses(
            StatusCodes.Status204NoContent, StatusCodes.Status400BadRequest, StatusCodes.Status413PayloadTooLarge, StatusCodes.Status415UnsupportedMediaType,
            StatusCodes.Status503ServiceUnavailable);

    private async Task HandleAsync(HttpContext context)
    {
        var request = new RemoteWriteRequest(RemoteWriteHeaders.VersionOf(context.Request), DurabilityParameter.Read(context.Request, options.Write));
        TimeSeriesDatabase database = host.For(context);
        using PooledBytes message = await decoder.ReadAsync(context, options.Write.MaxRemoteWriteBytes, WriteSettings.MaxRemoteWriteBytes);
        request = request with { Labels = await WriteParameters.ReadAsync(context, database.Open) };
        await RouteProbes.ReceiveAsync(context, host);
        RemoteWriteReport report = await database.WriteRemoteWriteAsync(message.Memory, request, context.RequestAborted);
        RemoteWriteHeaders.SetWritten(context.Response, report);
        if (report.IsComplete)
        {
            context.Response.StatusCode = StatusCodes.Status204NoContent;
            return;
        }

        context.Response.StatusCode = StatusCodes.Status400BadRequest;
        context.Response.ContentType = "text/plain; charset=utf-8";
        await context.Response.WriteAsync(Describe(report), context.RequestAborted);
    }

    // The summary goes first, because senders log only the first line.
    private static string Describe(RemoteWriteReport report)
    {
        var text = new StringBuilder(report.Message).Append('\n');
        foreach (RemoteWriteError error in report.Errors)
        {
            text.Append(error.Series).Append(": ").Append(error.Reason).Append('\n');
        }

        return text.ToString();
    }
}
