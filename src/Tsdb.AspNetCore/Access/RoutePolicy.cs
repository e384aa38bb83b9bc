using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.AspNetCore.Access;

/// <summary>Endpoint metadata that every route must declare: who may call it, whose data it concerns, and which node of a cluster serves it.</summary>
/// <param name="Permission">The permission that the caller needs.</param>
/// <param name="Scope">The tenant scope that the caller needs.</param>
/// <param name="Forwarding">Where the request is served.</param>
internal sealed record RoutePolicy(AccessRights Permission, RouteScope Scope, RouteForwarding Forwarding)
{
    /// <summary>Probes, sign-in and static files, which disclose no data.</summary>
    public static RoutePolicy Public { get; } = new(AccessRights.None, RouteScope.None, RouteForwarding.Never);

    /// <summary>Pages and build information, for any reader of any tenant.</summary>
    public static RoutePolicy AnyReader { get; } = new(AccessRights.Read, RouteScope.None, RouteForwarding.Never);

    /// <summary>Reads a tenant's data.</summary>
    public static RoutePolicy TenantRead { get; } = new(AccessRights.Read, RouteScope.Tenant, RouteForwarding.ToDataNode);

    /// <summary>Reads series, and only through <see cref="Hosting.IDatabaseHost.For(HttpContext)"/>, which applies the scope of a token.</summary>
    public static RoutePolicy SeriesRead { get; } = TenantRead with { AppliesDataScope = true };

    /// <summary>Runs InfluxQL on a tenant's data. The statements decide which permissions and which node are needed.</summary>
    public static RoutePolicy TenantStatements { get; } = SeriesRead with { OtherPermissions = AccessRights.Ingest | AccessRights.Write | AccessRights.Admin };

    /// <summary>Reports a tenant's state on this node.</summary>
    public static RoutePolicy TenantStatus { get; } = new(AccessRights.Read, RouteScope.Tenant, RouteForwarding.Never);

    /// <summary>Writes a tenant's data.</summary>
    public static RoutePolicy TenantWrite { get; } = new(AccessRights.Write, RouteScope.Tenant, RouteForwarding.ToPrimary);

    /// <summary>Writes samples or rows, and changes nothing else.</summary>
    public static RoutePolicy TenantIngest { get; } = TenantWrite with { OtherPermissions = AccessRights.Ingest };

    /// <summary>Like <see cref="TenantIngest"/>, and only through the database that applies the scope of a token.</summary>
    public static RoutePolicy SeriesWrite { get; } = TenantIngest with { AppliesDataScope = true };

    /// <summary>Changes a tenant's rule groups.</summary>
    public static RoutePolicy TenantRules { get; } = new(AccessRights.Rules, RouteScope.Tenant, RouteForwarding.ToHomePrimary);

    /// <summary>Changes a tenant's dashboards.</summary>
    public static RoutePolicy TenantDashboards { get; } = new(AccessRights.Write, RouteScope.Tenant, RouteForwarding.ToHomePrimary);

    /// <summary>Deletes a tenant's data.</summary>
    public static RoutePolicy TenantDeletion { get; } = new(AccessRights.Admin, RouteScope.Tenant, RouteForwarding.ToPrimary);

    /// <summary>Reports the state of this node, across tenants.</summary>
    public static RoutePolicy ServerStatus { get; } = new(AccessRights.Read, RouteScope.Server, RouteForwarding.Never);

    /// <summary>Administers this node or its cluster.</summary>
    public static RoutePolicy ServerAdmin { get; } = new(AccessRights.Admin, RouteScope.Server, RouteForwarding.Never);

    /// <summary>True for the route that creates access tokens, which takes the bootstrap secret instead of credentials while there are none.</summary>
    public bool CreatesTokens { get; init; }

    /// <summary>True if a caller on this machine needs no credentials.</summary>
    public bool AllowsLocal { get; init; }

    /// <summary>True for the files of a web UI with a sign-in form. They contain no data, and a browser needs them before it can send a token.</summary>
    public bool HasSignInForm { get; init; }

    /// <summary>True if the route keeps to the databases and labels of a scoped token. Otherwise such a token may use it only if it has no data.</summary>
    public bool AppliesDataScope { get; private init; }

    /// <summary>Permissions that each also admit a caller. The endpoint must then check what the request needs.</summary>
    public AccessRights OtherPermissions { get; init; }

    /// <summary>True for the routes to which senders write samples or rows.</summary>
    public bool IsIngest => Permission == AccessRights.Write && OtherPermissions.HasFlag(AccessRights.Ingest);

    /// <summary>The policy of a request's route. The 404 and 405 responses are for readers, so that anonymous clients cannot list the routes.</summary>
    public static RoutePolicy Of(HttpContext context) => context.GetEndpoint()?.Metadata.GetMetadata<RoutePolicy>() ?? AnyReader;

    /// <summary>Checks that every route declares a policy.</summary>
    /// <exception cref="InvalidOperationException">A route declares none.</exception>
    public static void RequireForAll(IEndpointRouteBuilder routes)
    {
        string[] undeclared =
        [
            .. from source in routes.DataSources
               from endpoint in source.Endpoints
               where endpoint.Metadata.GetMetadata<RoutePolicy>() is null
               select endpoint.DisplayName,
        ];
        if (undeclared.Length > 0)
        {
            throw new InvalidOperationException($"These routes declare no {nameof(RoutePolicy)}: {string.Join("; ", undeclared)}.");
        }
    }
}
