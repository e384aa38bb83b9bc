using Tsdb.AspNetCore.Tenants;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Model.Placement;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Access.Registering;

/// <summary>Tenant changes. Each is idempotent, because the cluster may commit a change whose response is lost.</summary>
internal static class TenantChanges
{
    /// <summary>Limited because every change rewrites all tenants.</summary>
    public const int MaxTenants = 10_000;

    private const int MaxNameLength = 64;

    /// <summary>Adds a tenant unless it exists.</summary>
    /// <exception cref="RequestException">The name cannot be used, or there are too many tenants.</exception>
    public static Registry AddTenant(this Registry registry, string name)
    {
        var tenant = new TenantEntry(name) { Incarnation = registry.Find(TenantScope.Any).Incarnation };
        if (tenant.IsBuiltIn || registry.Tenants.Find(name) is not null)
        {
            return registry.Find(name).IsBeingDeleted ? throw Conflict($"Tenant {name} is being deleted: run tsdb tenant delete to finish.") : registry;
        }

        if (name.Length is 0 or > MaxNameLength || !name.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '.'))
        {
            throw new RequestException(
                StatusCodes.Status400BadRequest, $"Invalid tenant name \"{name}\": use 1 to {MaxNameLength} characters from a-z, A-Z, 0-9, '-', '_' and '.'.");
        }

        TenantId id = TenantId.OfName(name);
        return registry.Tenants.Count >= MaxTenants ? throw Conflict($"The limit of {MaxTenants} tenants has been reached.")
            : id == TenantEntry.ReservedId ? throw Conflict($"The name {name} hashes to a reserved tenant ID: choose another name.")
            : registry.Tenants.Find(id) is { } colliding
                ? throw Conflict($"The name {name} hashes to the same ID as tenant {colliding.Name}: choose another name.")
            : registry.Set(tenant);
    }

    /// <summary>Sets a tenant's limits. A null value resets a limit to its default.</summary>
    /// <exception cref="RequestException">There is no such tenant.</exception>
    public static Registry Limit(this Registry registry, string name, IEnumerable<(string Name, long? Value)> limits) => registry.Set(limits.Aggregate(
        registry.Find(name),
        (tenant, limit) => tenant with { Limits = limit.Value is { } value ? tenant.Limits.SetItem(limit.Name, value) : tenant.Limits.Remove(limit.Name) }));

    /// <summary>
    /// Marks a tenant as being deleted. Removes it from all tokens, so they do not apply to a later tenant of that name, and revokes tokens that were only for
    /// it.
    /// </summary>
    /// <exception cref="RequestException">There is no such tenant, or it is the default one.</exception>
    public static Registry BeginDeleting(this Registry registry, string name)
    {
        TenantEntry tenant = registry.Find(name);
        IEnumerable<AccessToken> tokens =
            from token in registry.Tokens.Values
            where token.Tenants != name
            select token.Tenants is null ? token : token with { Tenants = string.Join(',', token.TenantNames.Except([name])) };
        return tenant.IsBuiltIn
            ? throw Conflict($"{name} cannot be deleted. To delete the default tenant's series, use /api/v1/admin/tsdb/delete_series.")
            : registry.Set(tenant with { IsBeingDeleted = true }).With(tokens);
    }

    /// <summary>Removes a tenant whose data has been deleted. The default-limits entry counts it, and records that multi-tenancy is still in use.</summary>
    public static Registry EndDeleting(this Registry registry, string name) =>
        registry.Tenants.Find(name) is { IsBeingDeleted: true } && registry.Find(TenantScope.Any) is var defaults
            ? (registry with { Tenants = registry.Tenants.Without(name) }).Set(defaults with { Incarnation = defaults.Incarnation + 1 })
            : registry;

    /// <summary>Returns the entry of a tenant.</summary>
    /// <exception cref="RequestException">There is no such tenant.</exception>
    public static TenantEntry Find(this Registry registry, string name) =>
        registry.Tenants.Find(name) ?? (new TenantEntry(name) is { IsBuiltIn: true } builtIn ? builtIn : throw TenantRequests.Unknown(name));

    private static Registry Set(this Registry registry, TenantEntry tenant) => registry with { Tenants = registry.Tenants.With(tenant) };

    private static RequestException Conflict(string message) => new(StatusCodes.Status409Conflict, message);
}
