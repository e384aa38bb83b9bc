using Tsdb.Server.Access;
using Tsdb.Server.Access.Guarding;
using Tsdb.Server.Clustering;
using Tsdb.Server.Endpoints.Documentation;
using Tsdb.Server.Hosting;
using Tsdb.Server.Json;
using Tsdb.Server.Queries;
using Tsdb.Server.Transport;
using Tsdb.Server.Transport.Requests;
using Tsdb.Storage.Databases;

namespace Tsdb.Server.Endpoints.Influx;

/// <summary><c>GET</c> and <c>POST /query</c>: the subset of InfluxQL that clients use to connect and to explore the schema.</summary>
/// <remarks>
/// A database is at most a label; names are recorded only to be listed. Retention policies are accepted and ignored, because the server's settings control
/// retention.
/// </remarks>
internal sealed class InfluxQueryEndpoint(DatabaseHost host, QueryGate gate, CsrfGuard csrf, IClusterHost cluster, AccessPolicy access) : IEndpoint
{
    /// <summary>Always listed, because some clients treat an empty list as an error.</summary>
    private const string OwnName = "tsdb";

    private const string PromQlInstead =
        "use PromQL at /api/v1/query: the field usage_idle of the measurement cpu is cpu_usage_idle, its tags are labels, as in " +
        "cpu_usage_idle{host=\"a\"}, and all fields are {__name__=~\"cpu_.+\"}";

    private static readonly string[] Methods = [HttpMethods.Get, HttpMethods.Post];

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapMethods("/query", Methods, HandleAsync)
            .WithMetadata(RoutePolicy.TenantRead, InfluxErrorForm.V1)
            .Documented(
                "Influx",
                "Executes CREATE DATABASE, SHOW and retention policy statements",
                "Enough InfluxQL for clients to connect and explore the schema: SHOW DATABASES, MEASUREMENTS, TAG KEYS, TAG VALUES, FIELD KEYS, SERIES and " +
                "RETENTION POLICIES, with ON, FROM, WITH KEY and LIMIT. Retention policies are accepted and ignored; the setting Storage:Retention applies. " +
                "To query samples, use PromQL at /api/v1/query.",
                new DocumentedParameter("q", "One or more statements, separated by semicolons.") { IsRequired = true },
                new DocumentedParameter("db", "The database for SHOW statements."));
        routes.MapPost("/api/v2/query", _ => throw new RequestException(StatusCodes.Status400BadRequest, $"Flux is not supported; {PromQlInstead}."))
            .WithMetadata(RoutePolicy.TenantRead, InfluxErrorForm.V2)
            .ExcludeFromDescription();
    }

    private static string? NamedDatabase(RequestParameters parameters, InfluxStatement statement) =>
        (statement.Database ?? parameters.Find("db")) is { } name && name != OwnName ? name : null;

    private static InfluxResult Databases(DatabaseNames databases) => new(
        [new InfluxTable("databases", ["name"], [.. databases.All.Append(OwnName).Distinct().Order(StringComparer.Ordinal).Select(name => (object[])[name])])]);

    private static RequestException Unknown() => new(
        StatusCodes.Status400BadRequest,
        "error parsing query: only CREATE DATABASE, CREATE and ALTER RETENTION POLICY, and SHOW DATABASES, MEASUREMENTS, TAG KEYS, TAG VALUES, " +
        "FIELD KEYS, SERIES and RETENTION POLICIES with ON, FROM, WITH KEY and LIMIT are supported; " + PromQlInstead);

    private async Task HandleAsync(HttpContext context)
    {
        RequestParameters parameters = await RequestParameters.ReadAsync(context);
        string text = parameters.Find("q") ?? throw new RequestException(StatusCodes.Status400BadRequest, "missing required parameter \"q\"");
        InfluxStatement[] statements = [.. InfluxStatement.Split(text).Select(statement => InfluxStatement.TryParse(statement) ?? throw Unknown())];
        if (statements.Any(statement => statement.Kind is InfluxStatementKind.CreateDatabase or InfluxStatementKind.DefineRetentionPolicy))
        {
            csrf.Check(context.Request);
            if (!access.RightsOf(context).HasFlag(AccessRights.Write))
            {
                throw new RequestException(
                    StatusCodes.Status403Forbidden, $"CREATE and ALTER require the {AccessRightsText.Of(AccessRights.Write)} permission.");
            }
        }

        await (statements.Any(statement => statement.Kind == InfluxStatementKind.CreateDatabase)
            ? cluster.ServeAtPrimaryAsync(context, _ => CreateDatabasesAsync(context, parameters, statements))
            : ExecuteAsync(context, parameters, statements));
    }

    private async Task CreateDatabasesAsync(HttpContext context, RequestParameters parameters, InfluxStatement[] statements)
    {
        foreach (InfluxStatement statement in statements.Where(statement => statement.Kind == InfluxStatementKind.CreateDatabase))
        {
            await host.For(context).Databases.AddAsync(statement.Database!);
        }

        await cluster.ReplicateAsync(context.RequestAborted);
        await ExecuteAsync(context, parameters, statements);
    }

    private async Task ExecuteAsync(HttpContext context, RequestParameters parameters, InfluxStatement[] statements)
    {
        DatabaseNames databases = host.For(context).Databases;
        if (!statements.Any(statement => statement.Kind >= InfluxStatementKind.ShowMeasurements))
        {
            await RespondAsync(context, [.. statements.Select(statement => Execute(databases, statement, null, null))], context.RequestAborted);
            return;
        }

        await gate.RunAsync(
            QueryDescription.Of(context),
            running =>
            {
                var schema = new InfluxSchema(host.For(context).SeriesSource, running.Memory, running.Stop);
                return statements.Select(statement => Execute(databases, statement, schema, NamedDatabase(parameters, statement))).ToArray();
            },
            (results, running) => RespondAsync(context, results, running.Stop),
            timeout: null,
            context.RequestAborted);
    }

    private static Task RespondAsync(HttpContext context, InfluxResult[] results, CancellationToken stop)
    {
        context.Response.Headers["X-Influxdb-Version"] = InfluxIdentity.Version;
        InfluxMessage[]? messages = StaleData.WarningOf(context) is { } stale ? [new("warning", stale)] : null;
        var body = new InfluxResults(
            [.. results.Select((result, id) => new StatementResult(id, result.Error, result.Tables.Count > 0 ? result.Tables : null, messages))]);
        return JsonOutput.RespondAsync(context, body, InfluxJson.Default.InfluxResults, stop: stop);
    }

    private InfluxResult Execute(DatabaseNames databases, InfluxStatement statement, InfluxSchema? schema, string? database) => statement.Kind switch
    {
        InfluxStatementKind.CreateDatabase or InfluxStatementKind.DefineRetentionPolicy => InfluxResult.Empty,
        InfluxStatementKind.ShowDatabases => Databases(databases),
        InfluxStatementKind.ShowRetentionPolicies => new InfluxResult(
            [new InfluxTable(null, ["name", "duration", "shardGroupDuration", "replicaN", "default"], [["autogen", "0s", "168h0m0s", 1, true]])]),

        // InfluxDB reports a valid statement that it cannot execute as a per-statement error, which clients display.
        InfluxStatementKind.Select => new InfluxResult([], PromQlInstead),
        _ => schema!.Read(statement, cluster.Options.Write.AddDatabaseLabel ?? databases.AreLabels ? database : null),
    };
}
