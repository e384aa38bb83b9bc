using Tsdb.AspNetCore.Transport;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.InfluxQL;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Server.Endpoints.Influx3.Tables;
using Tsdb.Tables.Values;

namespace Tsdb.Server.Endpoints.Influx3;

/// <summary>Sends the result of one statement as a table. The formats have no place for an error, so a failure is thrown, however late.</summary>
internal static class TableResponse
{
    public static async Task WriteAsync(
        HttpContext context, TableFormat format, Statement statement, string? database, IAsyncEnumerable<ResultPart> parts, CancellationToken stop)
    {
        context.Response.ContentType = format.ContentType;
        List<string> warnings = [.. StaleData.WarningsOf(context)];
        ITableWriter? writer = null;
        try
        {
            await foreach (ResultPart part in parts.WithCancellation(stop))
            {
                if (part.Result.Exception is { } error)
                {
                    throw error is StatementException invalid ? Rejection(invalid) : error;
                }

                foreach (string warning in part.Result.Warnings.Where(warning => !warnings.Contains(warning)))
                {
                    // Clients show no trailers, and HTTP/1.1 has none here. The warning may say that rows are missing.
                    WarningHeader.Add(context.Response, context.Response.HasStarted ? throw TooLate(warning) : warning);
                    warnings.Add(warning);
                }

                if (part.Result.Series.Count > 0 || part.IsLast)
                {
                    writer ??= format.Open(context.Response, new TableLayout(statement, database, part.Result), warnings);
                }

                foreach (InfluxSeries series in part.Result.Series)
                {
                    await writer!.WriteAsync(series, stop);
                }
            }

            await writer!.EndAsync(stop);
        }
        finally
        {
            (writer as IDisposable)?.Dispose();
        }
    }

    private static RequestException TooLate(string warning) => new(
        StatusCodes.Status409Conflict, $"The result was cut off, because a warning arose after its start; /query returns it with the warning: {warning}");

    // The statuses of InfluxDB 3; other routes respond with 422.
    private static RequestException Rejection(StatementException error) =>
        new(error.IsDatabaseMissing ? StatusCodes.Status404NotFound : StatusCodes.Status400BadRequest, error.Message);
}
