using System.Text.Json.Nodes;
using Tsdb.Embedded;
using Tsdb.Model.Placement;
using Tsdb.Server.Access;
using Tsdb.Server.Access.Registering;
using Tsdb.Server.Clustering;
using Tsdb.Server.Configuration;
using Tsdb.Server.Endpoints.Documentation;
using Tsdb.Server.Errors;
using Tsdb.Server.Hosting;
using Tsdb.Server.Json;
using Tsdb.Server.Push;
using Tsdb.Server.Tenants;
using Tsdb.Server.Transport;
using Tsdb.Server.Transport.Requests;
using Tsdb.Storage.Statistics;

namespace Tsdb.Server.Endpoints.Admin;

/// <summary><c>/api/v1/admin/tenants</c>: manages tenants and reports their limits and usage. Also serves the status of the caller's own tenant.</summary>
internal sealed class TenantEndpoints(RegistryChanges changes, TenantTable tenants, DatabaseHost host, IClusterHost cluster, PushGateway pushes) : IEndpoint
{
    private const string Path = "/api/v1/admin/tenants";

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        var name = new DocumentedParameter("name", "The tenant.") { IsRequired = true };
        DocumentedParameter[] limits =
            [name, .. TenantLimit.All.Select(limit => new DocumentedParameter(limit.Name, $"{limit.Description}: {limit.Range}, none or default."))];
        RoutePolicy atDataNode = RoutePolicy.ServerAdmin with { Forwarding = RouteForwarding.ToDataNode }; // only data nodes measure usage
        routes.MapGet(Path, context => ShowAsync(context, [.. tenants.All], all => new JsonArray(all)))
            .WithMetadata(atDataNode, ErrorForm.Prometheus)
            .Documented("Administration", "Lists tenants", "Each with the limits that hold for it and what it has used, in a cluster of all servers together.");
        routes.MapGet("/api/v1/status/tenant", context => ShowAsync(context, [context.Tenant()], own => own[0]))
            .WithMetadata(RoutePolicy.TenantRead, ErrorForm.Prometheus)
            .Documented("Status", "Tells of your tenant", "The limits that hold for it, and what it has used.");
        routes.MapGet(Path + "/defaults", context => Envelope.WriteAsync(context, Describe(tenants.LimitsOf(new TenantEntry(TenantScope.Any)))))
            .WithMetadata(atDataNode, ErrorForm.Prometheus)
            .Documented("Administration", "Tells the default limits", "They hold where a tenant has none of its own, and not for the tenant default.");
        routes.MapPost(Path, context => ChangeAsync(context, creates: true))
            .WithMetadata(atDataNode, ErrorForm.Prometheus, ChangingEndpoint.Instance)
            .Documented("Administration", "Makes a tenant", "Limits that are left out are the defaults.", limits);
        routes.MapPut(Path, context => ChangeAsync(context, creates: false))
            .WithMetadata(atDataNode, ErrorForm.Prometheus, ChangingEndpoint.Instance)
            .Documented("Administration", "Changes limits", "At once; those that are left out stay. The name * stands for the default limits.", limits);
        routes.MapDelete(Path, DeleteAsync)
            .WithMetadata(RoutePolicy.ServerAdmin with { Forwarding = RouteForwarding.ToPrimary }, ErrorForm.Prometheus, ChangingEndpoint.Instance)
            .Documented(
                "Administration",
                "Deletes a tenant",
                "With all its data, and the tokens that are for it alone. Answers when its room is given back; after an interruption, call it again.",
                name);
    }

    private static JsonObject Describe(IReadOnlyDictionary<TenantLimit, long> limits) => new(limits.Select(limit => KeyValuePair.Create(
        limit.Key.JsonName, limit.Key == TenantLimit.Retention ? PrometheusDuration.Format(TimeSpan.FromSeconds(limit.Value)) : (JsonNode?)limit.Value)));

    private static JsonObject Describe(Tenant tenant, Usage usage, TenantSize size) => new()
    {
        ["name"] = tenant.Name,
        ["isBeingDeleted"] = tenant.IsBeingDeleted,
        ["limits"] = Describe(tenant.Limits),
        ["usage"] = new JsonObject
        {
            ["samples"] = usage.Samples,
            ["series"] = size.Series,
            ["bytes"] = size.Bytes,
            ["queries"] = usage.Queries,
            ["querySeconds"] = Math.Round(usage.QueryTime.TotalSeconds, 6),
        },
    };

    private async Task ShowAsync(HttpContext context, Tenant[] shown, Func<JsonNode[], JsonNode> wrap)
    {
        _ = host.Database; // throws until the database is open
        (string Address, byte[]? Usage)[] others = await cluster.ReadUsageAsync(context.RequestAborted);

        // This node's usage is rounded as the others' is, so that every node arrives at the same sum.
        (string Address, byte[]? Usage)[] all = [(UsageFile.Name, UsageFile.Encode(shown.Select(tenant => (tenant.Name, tenant.Usage)))), .. others];
        Dictionary<string, Usage>[] usages = [.. from node in all where node.Usage is not null select UsageFile.Decode(node.Usage, node.Address)];

        // Measuring is not subject to any tenant limit, so only an administrator can trigger it.
        bool measures = RoutePolicy.Of(context).Permission == AccessRights.Admin || !tenants.AreInUse;
        JsonNode[] described =
        [
            .. from tenant in shown
               let usage = usages.Aggregate(default(Usage), (sum, node) => sum + node.GetValueOrDefault(tenant.Name))
               select Describe(tenant, usage, measures ? tenant.Measure(context.RequestAborted) : tenant.Size),
        ];
        string[] warnings = [.. from other in others where other.Usage is null select $"{other.Address} does not answer: what was used there is missing"];
        await Envelope.WriteAsync(context, wrap(described), warnings);
    }

    private async Task ChangeAsync(HttpContext context, bool creates)
    {
        RequestParameters parameters = await RequestParameters.ReadAsync(context);
        string name = parameters.Text("name");
        string[] known = [.. TenantLimit.All.Select(limit => limit.Name)];
        if (parameters.Names.Except([.. known, "name", "u", "p", TenantRequests.Parameter]).FirstOrDefault() is { } unknown)
        {
            throw RequestException.InvalidParameter(unknown, $"there is no such limit, but {string.Join(", ", known)}");
        }

        if (creates && (name == TenantScope.Any || tenants.Find(name) is not null))
        {
            throw new RequestException(StatusCodes.Status409Conflict, $"There is a tenant {name} already: tsdb tenant set changes its limits.");
        }

        (string, long?)[] limits =
            [.. from limit in TenantLimit.All let text = parameters.Find(limit.Name) where text is not null select (limit.Name, limit.Read(text))];
        await changes.ApplyAsync(present => (creates ? present.AddTenant(name) : present).Limit(name, limits), context.RequestAborted);
        context.Response.StatusCode = StatusCodes.Status204NoContent;
    }

    // Release the name last, so that an interruption leaves no orphaned data that a later tenant of that name would inherit.
    private async Task DeleteAsync(HttpContext context)
    {
        string name = (await RequestParameters.ReadAsync(context)).Text("name");
        TimeSeriesDatabase database = host.Database;
        await changes.ApplyAsync(present => present.BeginDeleting(name), context.RequestAborted);
        await pushes.DeleteTenantAsync(name, context.RequestAborted);
        await database.DeleteTenantAsync(TenantId.OfName(name), context.RequestAborted);
        await changes.ApplyAsync(present => present.EndDeleting(name), context.RequestAborted);
        context.Response.StatusCode = StatusCodes.Status204NoContent;
    }
}
