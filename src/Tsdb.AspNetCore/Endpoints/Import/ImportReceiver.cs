using Tsdb.AspNetCore.Configuration;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded.Configuration;
using Tsdb.Import;
using Tsdb.Ingest;
using Tsdb.Ingest.Importing;

namespace Tsdb.AspNetCore.Endpoints.Import;

/// <summary>The request handling shared by all import formats. Safe for concurrent use.</summary>
internal sealed class ImportReceiver(IDatabaseHost host, EndpointOptions options)
{
    /// <summary>Writes the valid lines of the body and responds once they have the requested durability: 204, or 400 with the rejected lines.</summary>
    /// <param name="context">The request.</param>
    /// <param name="request">The format and its options.</param>
    /// <exception cref="RequestException">A parameter or the encoding is invalid.</exception>
    /// <exception cref="RequestTooLargeException">The body exceeds the configured limit.</exception>
    /// <exception cref="Model.Errors.UnavailableException">The database cannot accept writes now.</exception>
    public async Task ReceiveAsync(HttpContext context, ImportRequest request)
    {
        WriteReport report = await ReadAsync(context, request, host.For(context).Open.Import);
        context.Response.StatusCode = StatusCodes.Status204NoContent;
        await (report.IsComplete ? Task.CompletedTask : RejectAsync(context, report));
    }

    /// <summary>Reads the body into a writer, without responding.</summary>
    public async Task<WriteReport> ReadAsync(HttpContext context, ImportRequest request, ImportWriter writer)
    {
        WriteOptions write = options.Write;
        request = request with
        {
            Durability = DurabilityParameter.Read(context.Request, write),
            MaxBodyBytes = write.MaxLineProtocolBytes,
            MaxBodySetting = WriteSettings.MaxLineProtocolBytes.Key,
            ReserveMemory = RequestMemory.Of(context).Reserve,
        };
        await using RequestBody body = await RequestBody.OpenAsync(context, write.MaxLineProtocolBytes, WriteSettings.MaxLineProtocolBytes);
        return await writer.WriteAsync(body.Reader, request, context.RequestAborted);
    }

    /// <summary>Responds with 400 and the rejected lines.</summary>
    public static Task RejectAsync(HttpContext context, WriteReport report)
    {
        context.Response.StatusCode = StatusCodes.Status400BadRequest;
        var error = new PrometheusError("error", "bad_data", report.Message, report.WrittenSamples, report.Errors);
        return JsonOutput.RespondAsync(context, error, ErrorJson.Default.Error);
    }
}
