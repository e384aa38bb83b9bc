using Tsdb.Ingest;
using Tsdb.Ingest.Importing;
using Tsdb.Server.Configuration;
using Tsdb.Server.Errors;
using Tsdb.Server.Hosting;
using Tsdb.Server.Json;
using Tsdb.Server.Transport.Requests;

namespace Tsdb.Server.Endpoints.Import;

/// <summary>The request handling shared by all import formats. Safe for concurrent use.</summary>
internal sealed class ImportReceiver(DatabaseHost host, ServerOptions options)
{
    /// <summary>Writes the valid lines of the body and responds once they have the requested durability: 204, or 400 with the rejected lines.</summary>
    /// <param name="context">The request.</param>
    /// <param name="request">The format and its options.</param>
    /// <exception cref="RequestException">A parameter or the encoding is invalid.</exception>
    /// <exception cref="RequestTooLargeException">The body exceeds the configured limit.</exception>
    /// <exception cref="Model.Errors.UnavailableException">The database cannot accept writes now.</exception>
    public async Task ReceiveAsync(HttpContext context, ImportRequest request)
    {
        WriteReport report = await ReadAsync(context, request, host.For(context).Importer);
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
            MaxBodySetting = Settings.WriteMaxLineProtocolBytes.Key,
            ReserveMemory = RequestMemory.Of(context).Reserve,
        };
        await using var body = RequestBody.Open(context, write.MaxLineProtocolBytes, Settings.WriteMaxLineProtocolBytes);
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
