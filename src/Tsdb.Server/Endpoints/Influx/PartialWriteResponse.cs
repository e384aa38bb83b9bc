using Tsdb.Ingest;
using Tsdb.Server.Json;

namespace Tsdb.Server.Endpoints.Influx;

/// <summary>Writes the response to a line-protocol write: 204, or 400 with the rejected lines.</summary>
internal static class PartialWriteResponse
{
    /// <summary>Writes the response in the client's dialect.</summary>
    public static Task WriteAsync(HttpContext context, InfluxDialect dialect, WriteReport report)
    {
        if (report.IsComplete)
        {
            context.Response.StatusCode = StatusCodes.Status204NoContent;
            return Task.CompletedTask;
        }

        context.Response.StatusCode = StatusCodes.Status400BadRequest;
        context.Response.ContentType = "application/json";
        InfluxErrorForm.SetHeader(context.Response, report.Message);
        var output = new JsonOutput(context.Response);
        output.Raw(dialect.NamesFirstLine ? "{\"code\":\"invalid\",\"message\":"u8 : "{\"error\":"u8);
        output.Text(report.Message);
        if (dialect.NamesFirstLine && report.Errors is [var first, ..])
        {
            output.Raw(",\"line\":"u8);
            output.Integer(first.Line);
        }

        if (dialect.ListsRejectedLines)
        {
            WriteList(output, ",\"data\":["u8, "{\"line_number\":"u8, ",\"original_line\":"u8, ",\"error_message\":"u8, report.Errors);
        }

        WriteDetails(output, report);
        output.Raw("}\n"u8);
        return output.EndAsync(context.RequestAborted).AsTask();
    }

    /// <summary>Writes the members <c>written</c> and <c>errors</c>.</summary>
    public static void WriteDetails(JsonOutput output, WriteReport report)
    {
        output.Raw(",\"written\":"u8);
        output.Integer(report.WrittenSamples);
        WriteList(output, ",\"errors\":["u8, "{\"line\":"u8, ",\"text\":"u8, ",\"reason\":"u8, report.Errors);
    }

    private static void WriteList(
        JsonOutput output,
        ReadOnlySpan<byte> begin,
        ReadOnlySpan<byte> line,
        ReadOnlySpan<byte> text,
        ReadOnlySpan<byte> reason,
        IReadOnlyList<WriteError> errors)
    {
        output.Raw(begin);
        for (int i = 0; i < errors.Count; i++)
        {
            output.Raw(i == 0 ? ""u8 : ","u8);
            output.Raw(line);
            output.Integer(errors[i].Line);
            output.Raw(text);
            output.Text(errors[i].Text);
            output.Raw(reason);
            output.Text(errors[i].Reason);
            output.Raw("}"u8);
        }

        output.Raw("]"u8);
    }
}
