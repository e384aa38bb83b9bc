using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Access.Guarding;
using Tsdb.AspNetCore.Endpoints;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Endpoints.Influx;
using Tsdb.AspNetCore.Hosting;
using Tsdb.AspNetCore.Queries;
using Tsdb.AspNetCore.Transport;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.InfluxQL;
using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Query.Syntax;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Endpoints.Influx3;

/// <summary>The query APIs of InfluxDB 3, for InfluxQL: <c>/api/v3/query_influxql</c>, and <c>DoGet</c> of Arrow Flight.</summary>
internal sealed class Influx3QueryEndpoints(
    IDatabaseHost host, StatementStreams streams, IAccessPolicy access, ActiveQueries active, TimeProvider time, ServerOptions options) : IEndpoint
{
    private const string Path = "/api/v3/query_influxql";
    private const string Summary = "Runs an InfluxQL query, as InfluxDB 3 does";
    private const string Description =
        "Streams the result of one SELECT or SHOW as one table. Warnings are in Warning headers. A failure or warning after the start aborts the response.";

    private const string NoSql = $"SQL is not supported; use InfluxQL: set the client's query type to influxql, or send the query to {Path}.";

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet(Path, context => QueryAsync(context, RequestParameters.Of(context)))
            .WithMetadata(RoutePolicy.TenantRead, InfluxErrorForm.V1)
            .Documented(
                "Influx",
                Summary,
                Description,
                new("q", "One SELECT or SHOW statement.") { IsRequired = true },
                new("db", "The database, unless the statement names it."),
                new("rp", "The retention policy, unless the statement names it."),
                new("params", BoundParameters.Description),
                new("format", "json, jsonl, csv, pretty or arrow (an IPC stream). Default: the Accept header, or json."),
                DocumentedParameters.Timeout,
                DocumentedParameters.Partial);
        routes.MapPost(Path, PostAsync)
            .WithMetadata(RoutePolicy.TenantRead, InfluxErrorForm.V1, new AcceptedParameters("db", "rp"))
            .Documented("Influx", Summary, Description)
            .WithBody(new DocumentedBody(["application/json"], "The parameters of GET as a JSON object, regardless of the content type."));
        routes.MapMethods("/api/v3/query_sql", ReadMethods.GetAndPost, _ => throw new RequestException(StatusCodes.Status400BadRequest, NoSql))
            .WithMetadata(RoutePolicy.TenantRead, InfluxErrorForm.V1, DataParameters.Any)
            .ExcludeFromDescription();
        routes.MapPost("/arrow.flight.protocol.FlightService/{method}", CallAsync)
            .WithMetadata(RoutePolicy.TenantRead, FlightErrorForm.Instance, new AcceptedParameters("db", "rp"))
            .ExcludeFromDescription();
    }

    private async Task PostAsync(HttpContext context) => await QueryAsync(context, await JsonParameters.ReadBodyAsync(context, options.Http.MaxRequestBytes));

    private Task QueryAsync(HttpContext context, RequestParameters parameters) => RunAsync(context, parameters, TableFormat.Of(context.Request, parameters));

    private async Task CallAsync(HttpContext context)
    {
        if (!HttpProtocol.IsHttp2(context.Request.Protocol) && context.Features.Get<ForwardedFeature>() is null)
        {
            throw new RequestException(StatusCodes.Status400BadRequest, "Flight requires HTTP/2, also from a proxy.");
        }

        if (context.GetRouteValue("method") is not "DoGet")
        {
            throw new RequestException(StatusCodes.Status501NotImplemented, $"Of Flight, only DoGet is served. {NoSql}");
        }

        RequestParameters ticket = await JsonParameters.ReadTicketAsync(context, options.Http.MaxRequestBytes);
        await (ticket.Find(JsonParameters.QueryType) is { } type && type.Equals("influxql", StringComparison.OrdinalIgnoreCase)
            ? RunAsync(context, ticket, TableFormat.Flight)
            : throw new RequestException(StatusCodes.Status400BadRequest, NoSql));
    }

    private Task RunAsync(HttpContext context, RequestParameters parameters, TableFormat format)
    {
        string text = parameters.Text("q");
        InfluxScript script = Parse(context, text, parameters.Find("params"));
        if (script.Statements is not [Statement statement])
        {
            throw new RequestException(StatusCodes.Status400BadRequest, $"A query must have exactly one statement, and this has {script.Statements.Count}.");
        }

        if ((script.Access & ~InfluxAccess.Read) != InfluxAccess.None)
        {
            throw new RequestException(StatusCodes.Status400BadRequest, "Nothing was run: this API only reads. Send the statement to /query.");
        }

        var request = new InfluxQueryParameters
        {
            Database = parameters.Find("db"),
            RetentionPolicy = parameters.Find("rp"),
            Running = new VisibleQueries(context, active, access, time),
            AllowsPartial = host.AllowsPartial(context),
        };
        return streams.RunAsync(
            context, text, script, request, (parts, stop) => TableResponse.WriteAsync(context, format, statement, request.Database, parts, stop));
    }

    private InfluxScript Parse(HttpContext context, string text, string? values)
    {
        try
        {
            return host.For(context).Open.InfluxQL.Parse(text, BoundParameters.Parse(values));
        }
        catch (QuerySyntaxException error)
        {
            throw new RequestException(StatusCodes.Status400BadRequest, $"error parsing query as InfluxQL: {error.Message}");
        }
    }
}
