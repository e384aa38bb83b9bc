using System.ComponentModel;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Json;

namespace Tsdb.AspNetCore.Endpoints.Influx;

/// <summary><c>/api/v2/orgs</c>: InfluxDB 2 clients look up their organization before they write. Writes ignore it, so every lookup succeeds.</summary>
internal sealed class OrganizationsEndpoint : IEndpoint
{
    private const string Path = "/api/v2/orgs";
    private const string DefaultName = "tsdb";

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        routes.MapGet(Path, ListAsync)
            .WithMetadata(RoutePolicy.AnyReader, InfluxErrorForm.V2)
            .Documented(
                "Influx",
                "Lists organizations",
                "Returns one organization, with the requested name and ID. Organizations do not separate data; tenants do.",
                new DocumentedParameter("org", $"The name to return. Default: {DefaultName}."),
                new DocumentedParameter("orgID", "The ID to return."));
        routes.MapGet(Path + "/{orgID}", context => JsonOutput.RespondAsync(context, Describe(context.Request), InfluxJson.Default.Organization))
            .WithMetadata(RoutePolicy.AnyReader, InfluxErrorForm.V2)
            .Documented("Influx", "Returns an organization", "Succeeds for any ID.");
    }

    private static Task ListAsync(HttpContext context) =>
        JsonOutput.RespondAsync(context, new OrganizationList(new InfluxLinks(Path), [Describe(context.Request)]), InfluxJson.Default.Organizations);

    private static Organization Describe(HttpRequest request) =>
        new(InfluxIdentity.OrganizationId(request), request.Query["org"].ToString() is { Length: > 0 } name ? name : DefaultName, "", "active");
}

[Description("An InfluxDB 2 organization.")]
internal sealed record Organization(string Id, string Name, string Description, string Status);

[Description("The organizations.")]
internal sealed record OrganizationList(InfluxLinks Links, Organization[] Orgs);
