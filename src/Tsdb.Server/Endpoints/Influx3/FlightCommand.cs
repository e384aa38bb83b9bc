using Apache.Arrow;
using Tsdb.AspNetCore.Endpoints.Influx3;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Server.Transport;

namespace Tsdb.Server.Endpoints.Influx3;

/// <summary>A command of Flight SQL. A client first asks for its schema and a ticket, and then for its rows.</summary>
internal abstract class FlightCommand
{
    public static RequestException Unsupported(string subject) => new(StatusCodes.Status501NotImplemented, $"{subject} is not supported.");

    /// <summary>Returns the retention policy of the ticket, the URL or the headers; null if none names one.</summary>
    public static string? PolicyOf(HttpContext context) =>
        RequestParameters.Of(context).Find("rp") ?? context.Request.Headers[DatabaseHeaders.Policy].FirstOrDefault(name => name is { Length: > 0 });

    /// <summary>Finds the schema of the result, and responds with it.</summary>
    public abstract Task DescribeAsync(HttpContext context, TableQueries queries, Func<Schema, Task> respond);

    /// <summary>Responds with the rows.</summary>
    public abstract Task RunAsync(HttpContext context, TableQueries queries);
}
