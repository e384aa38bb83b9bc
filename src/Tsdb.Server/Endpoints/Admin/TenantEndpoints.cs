using System.ComponentModel;
using System.Text.Json.Serialization.Metadata;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Endpoints;
using Tsdb.AspNetCore.Endpoints.Admin;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Tenants;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Embedded;
using Tsdb.Model.Placement;
using Tsdb.Model.Time;
using Tsdb.Server.Access.Registering;
using Tsdb.Server.Clustering;
using Tsdb.Server.Hosting;
using Tsdb.Server.Tenants;
using Tsdb.Server.Upgrade;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Storage.Statistics;

namespace Tsdb.Server.Endpoints.Admin;

/// <summary><c>/api/v1/admin/tenants</c>: manages tenants and reports their limits and usage. Also serves the status of the caller's own tenant.</summary>
internal sealed class TenantEndpoints(
    RegistryChanges changes, TenantTable tenants, DatabaseHost host, IClusterHost cluster, GroupUpgradeService upgrade) : IEndpoint
{
    private const string Path = "/api/v1/admin/tenants";

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        var name = new DocumentedParameter("name", "The tenant.") { IsRequired = true };
        DocumentedParameter[] limits =
            [name, .. TenantLimit.All.Select(limit => new DocumentedParameter(limit.Name, $"{limit.Description}: {limit.Range}, none or default."))];
        RoutePolicy atDataNode = RoutePolicy.ServerAdmin with { Forwarding = RouteForwarding.ToDataNode }; // only data nodes measure usage
        routes.MapGet(Path, context => ShowAsync(context, [.. tenants.All], all => all, AdminJson.Default.Tenants))
            .WithMetadata(atDataNode, ErrorForm.Prometheus)
            .Documented("Administration", "Lists tenants", "Each with its effective limits and its usage. In a cluster, usage is summed over all nodes.");
        routes.MapGet("/api/v1/status/tenant", context => ShowAsync(context, [context.Tenant()], own => own[0], AdminJson.Default.Tenant))
            .WithMetadata(RoutePolicy.TenantRead, ErrorForm.Prometheus)
            .Documented("Status", "Returns the caller's tenant", "Its effective limits and its usage.");
        routes.MapGet(Path + "/defaults", ShowDefaultsAsync)
            .WithMetadata(atDataNode, ErrorForm.Prometheus)
            .Documented("Administration", "Returns the default limits", "They apply unless a tenant overrides them, but not to the tenant named default.");
        routes.MapCommand(Path, context => ChangeAsync(context, creates: true), policy: atDataNode).Documented(
            "Administration", "Creates a tenant", "Omitted limits use the defaults.", limits);
        routes.MapCommand(Path, context => ChangeAsync(context, creates: false), [HttpMethods.Put], atDataNode).Documented(
            "Administration", "Changes limits", "Takes effect immediately; omitted limits are unchanged. The name * selects the default limits.", limits);
        routes.MapCommand(Path, DeleteAsync, [HttpMethods.Delete], RoutePolicy.ServerAdmin with { Forwarding = RouteForwarding.ToHomePrimary }).Documented(
            "Administration",
            "Deletes a tenant",
            "Also deletes its data and the tokens scoped only to it. Returns when the disk space is reclaimed; a sharded cluster reclaims it " +
            "afterward. Repeat the request if it is interrupted.",
            name);
    }

    private static TenantLimits Describe(IReadOnlyDictionary<TenantLimit, long> limits)
    {
        return new TenantLimits(
            Find(TenantLimit.SamplesPerSecond), Find(TenantLimit.Series), Find(TenantLimit.Bytes), Find(TenantLimit.Queries), Find(TenantLimit.QueryBytes),
            Duration(TenantLimit.Retention), Find(TenantLimit.RuleGroups), Find(TenantLimit.RulesPerGroup), Duration(TenantLimit.RuleInterval));

        string? Duration(TenantLimit limit) => Find(limit) is { } seconds ? PrometheusDuration.Format(TimeSpan.FromSeconds(seconds)) : null;

        long? Find(TenantLimit limit) => limits.TryGetValue(limit, out long value) ? value : null;
    }

    private static TenantInfo Describe(Tenant tenant, Usage usage, TenantSize size) => new(
        tenant.Name, tenant.IsBeingDeleted, Describe(tenant.Limits),
        new TenantUsage(usage.Samples, size.Series, size.Bytes, usage.Queries, Math.Round(usage.QueryTime.TotalSeconds, 6)));

    private Task ShowDefaultsAsync(HttpContext context) =>
        Envelope.WriteAsync(context, Describe(tenants.LimitsOf(new TenantEntry(TenantScope.Any))), AdminJson.Default.TenantLimits);

    private async Task ShowAsync<T>(HttpContext context, Tenant[] shown, Func<TenantInfo[], T> select, JsonTypeInfo<T> type)
    {
        _ = host.Database; // throws until the database is open
        (string Address, byte[]? Usage)[] others = await cluster.ReadUsageAsync(context.RequestAborted);

        // This node's usage is rounded like that of the other nodes, so that every node computes the same sum.
        (string Address, byte[]? Usage)[] all = [(UsageFile.Name, UsageFile.Encode(shown.Select(tenant => (tenant.Name, tenant.Usage)))), .. others];
        Dictionary<string, Usage>[] usages = [.. from node in all where node.Usage is not null select UsageFile.Decode(node.Usage, node.Address)];

        // Measuring is not subject to any tenant limit, so only an administrator can trigger it.
        bool measures = RoutePolicy.Of(context).Permission == AccessRights.Admin || !tenants.AreInUse;
        TenantInfo[] described =
        [
            .. from tenant in shown
               let usage = usages.Aggregate(default(Usage), (sum, node) => sum + node.GetValueOrDefault(tenant.Name))
               select Describe(tenant, usage, measures ? tenant.Measure(context.RequestAborted) : tenant.Size),
        ];
        string[] warnings = [.. from other in others where other.Usage is null select $"{other.Address} is unreachable; its usage is not included"];
        await Envelope.WriteAsync(context, select(described), type, warnings);
    }

    private async Task ChangeAsync(HttpContext context, bool creates)
    {
        RequestParameters parameters = await RequestParameters.ReadAsync(context);
        string name = parameters.Text("name");
        string[] known = [.. TenantLimit.All.Select(limit => limit.Name)];
        if (parameters.Names.Except([.. known, "name", "u", "p", TenantRequests.Parameter]).FirstOrDefault() is { } unknown)
        {
            throw RequestException.InvalidParameter(unknown, $"unknown limit; expected one of {string.Join(", ", known)}");
        }

        if (creates && (name == TenantScope.Any || tenants.Find(name) is not null))
        {
            throw new RequestException(StatusCodes.Status409Conflict, $"Tenant {name} already exists; change its limits with tsdb tenant set.");
        }

        (string, long?)[] limits =
            [.. from limit in TenantLimit.All let text = parameters.Find(limit.Name) where text is not null select (limit.Name, limit.Read(text))];
        await changes.ApplyAsync(present => (creates ? present.AddTenant(name) : present).Limit(name, limits), context.RequestAborted);
    }

    // Release the name last, so that an interruption leaves no orphaned data that a later tenant of that name would inherit.
    private async Task DeleteAsync(HttpContext context)
    {
        string name = (await RequestParameters.ReadAsync(context)).Text("name");
        TimeSeriesDatabase database = host.Database;
        await changes.ApplyAsync(present => present.BeginDeleting(name), context.RequestAborted);
        await upgrade.ConvertAsync(context.RequestAborted); // its groups are deleted as records
        var id = TenantId.OfName(name);
        await (cluster.IsSharded
            ? host.DataOf(database.Storage.Tenant(id)).DeleteAsync([[]], TimeRange.All, context.RequestAborted) // each primary removes the rest with it
            : database.DeleteTenantAsync(id, context.RequestAborted));
        await changes.ApplyAsync(present => present.EndDeleting(name), context.RequestAborted);
    }
}

[Description("A tenant with its limits and usage.")]
internal sealed record TenantInfo(string Name, bool IsBeingDeleted, TenantLimits Limits, TenantUsage Usage);

[Description("The limits of a tenant. Limits that are not set are omitted.")]
internal sealed record TenantLimits(
    long? SamplesPerSecond, long? Series, long? Bytes, [property: Description("Concurrent queries.")] long? Queries, long? QueryBytes, string? Retention,
    long? RuleGroups, long? RulesPerGroup, string? RuleInterval);

internal sealed record TenantUsage(long Samples, long Series, long Bytes, long Queries, double QuerySeconds);
