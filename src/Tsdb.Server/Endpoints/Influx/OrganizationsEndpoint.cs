using Tsdb.Server.Access;
using Tsdb.Server.Endpoints.Documentation;
using Tsdb.Server.Json;

namespace Tsdb.Server.Endpoints.Influx;

/// <summary><c>/api/v2/orgs</c>: InfluxDB 2 clients look up their organization before they write. Writes ignore it, so every lookup succeeds.</summary>
internal sealed class OrganizationsEndpoint : IEndpoint
{
    private const string Path = "/api/v2/orgs";
    private const string DefaultName = "tsdb";

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet(Path, context => RespondAsync(context, asList: true))
            .WithMetadata(RoutePolicy.AnyReader, InfluxErrorForm.V2)
            .Documented(
                "Influx",
                "Lists organizations",
                "There is one, and it has the requested name and ID. Organizations do not separate data; tenants do.",
                new DocumentedParameter("org", $"The name to return. Default: {DefaultName}."),
                new DocumentedParameter("orgID", "The ID to return."));
        routes.MapGet(Path + "/{orgID}", context => RespondAsync(context, asList: false))
            .WithMetadata(RoutePolicy.AnyReader, InfluxErrorForm.V2)
            .Documented("Influx", "Returns an organization", "Any ID is found.");
    }

    private static async Task RespondAsync(HttpContext context, bool asList)
    {
        context.Response.ContentType = "application/json";
        var output = new JsonOutput(context.Response);
        output.Raw(asList ? "{\"links\":{\"self\":\"/api/v2/orgs\"},\"orgs\":[{\"id\":"u8 : "{\"id\":"u8);
        output.Text(InfluxIdentity.OrganizationId(context.Request));
        output.Raw(",\"name\":"u8);
        output.Text(context.Request.Query["org"].ToString() is { Length: > 0 } name ? name : DefaultName);
        output.Raw(",\"description\":\"\",\"status\":\"active\"}"u8);
        output.Raw(asList ? "]}\n"u8 : "\n"u8);
        await output.EndAsync(context.RequestAborted);
    }
}
