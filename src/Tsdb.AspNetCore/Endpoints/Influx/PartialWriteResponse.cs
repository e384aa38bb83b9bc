using Tsdb.AspNetCore.Json;
using Tsdb.Ingest;

namespace Tsdb.AspNetCore.Endpoints.Influx;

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
        InfluxErrorForm.SetHeader(context.Response, report.Message);
        if (dialect.NamesFirstLine)
        {
            long? firstLine = report.Errors is [{ Line: > 0 } first, ..] ? first.Line : null;
            var error = new Influx2Error("invalid", report.Message, firstLine, report.WrittenSamples, report.Errors);
            return JsonOutput.RespondAsync(context, error, InfluxJson.Default.Influx2Error);
        }

        Influx3Line[]? lines = dialect.ListsRejectedLines ? [.. report.Errors.Select(line => new Influx3Line(line.Line, line.Text, line.Reason))] : null;
        long? duplicates = report.DuplicateLines > 0 ? report.DuplicateLines : null;
        var body = new InfluxError(report.Message, lines, report.WrittenSamples, report.Errors, Duplicates: duplicates);
        return JsonOutput.RespondAsync(context, body, InfluxJson.Default.InfluxError);
    }
}
