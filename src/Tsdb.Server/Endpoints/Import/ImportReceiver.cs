using Tsdb.Ingest;
using Tsdb.Ingest.Importing;
using Tsdb.Server.Configuration;
using Tsdb.Server.Endpoints.Influx;
using Tsdb.Server.Hosting;
using Tsdb.Server.Json;
using Tsdb.Server.Transport.Requests;

namespace Tsdb.Server.Endpoints.Import;

/// <summary>Imports the text of a request's body and answers: what the formats have in common. Safe for concurrent use.</summary>
internal sealed class ImportReceiver(DatabaseHost host, ServerOptions options)
{
    /// <summary>Reads the body, writes its good lines and answers when they are as durable as asked: 204, or 400 with the lines that were refused.</summary>
    /// <param name="context">The request.</param>
    /// <param name="request">The format and what belongs to it.</param>
    /// <exception cref="RequestException">A parameter or the encoding is wrong.</exception>
    /// <exception cref="RequestTooLargeException">The body is larger than the setting allows.</exception>
    /// <exception cref="Model.Errors.UnavailableException">The database cannot take writes now.</exception>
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
    public static async Task RejectAsync(HttpContext context, WriteReport report)
    {
        context.Response.StatusCode = StatusCodes.Status400BadRequest;
        context.Response.ContentType = "application/json";
        var output = new JsonOutput(context.Response);
        output.Raw("{\"status\":\"error\",\"errorType\":\"bad_data\",\"error\":"u8);
        output.Text(report.Message);
        PartialWriteAnswer.WriteDetails(output, report);
        output.Raw("}\n"u8);
        await output.EndAsync(context.RequestAborted);
    }
}
