using Tsdb.Server.Access.Registering;
using Tsdb.Server.Configuration;
using Tsdb.Server.Tenants;

namespace Tsdb.Server.Access.Guarding;

/// <summary>Says whether anybody is asked who they are, and what those may do who do not say. Safe for concurrent use.</summary>
internal sealed class Doors(ServerOptions options, RegistryStore registry, TenantTable tenants, TimeProvider time)
{
    /// <summary>
    /// True when a setting says what strangers may do, or there are tokens, the server's own or those of an identity provider. A server that was told to allow
    /// anybody everything goes on doing so until the other setting is given, too: senders throw away what is refused.
    /// </summary>
    public bool AreGuarded => !IgnoreTokens && (options.Anonymous is not null || HasTokens || options.Provider is not null);

    /// <summary>True when the settings allow everybody everything, even once tokens exist.</summary>
    public bool IgnoreTokens => options.AllowAnonymous && options.Anonymous is null;

    /// <summary>True once the first token is made.</summary>
    public bool HasTokens => !registry.Current.Tokens.IsEmpty;

    /// <summary>What a request may do that brings no secret.</summary>
    public AccessRights OfStrangers => options.Anonymous ?? AccessRights.None;

    /// <summary>What a request may do, whose sender is known by now if it says who that is.</summary>
    public AccessRights RightsOf(HttpContext context) =>
        !AreGuarded ? AccessRights.All
        : context.User.Identity is KnownIdentity known ? known.Rights
        : SentSecret.Find(context.Request) is null ? OfStrangers
        : AccessRights.None; // a wrong secret is told, not passed over

    /// <summary>The tenants that a request may act for. Behind open doors that is all of them, and yet a tenant's token says whose its samples are.</summary>
    public TenantReach ReachOf(HttpContext context) =>
        AreGuarded ? (context.User.Identity as KnownIdentity)?.Reach ?? TenantReach.Default
        : SentSecret.Find(context.Request) is { } secret && FindToken(secret) is { Tenants: not null } token ? token.Reach
        : TenantReach.All;

    /// <summary>Says whether a request may read what the server tells of itself, which tells of all its tenants.</summary>
    public bool SeesWholeServer(HttpContext context) =>
        !AreGuarded || ReachOf(context).IsAll || (!tenants.AreInUse && ReachOf(context).Includes(tenants.Default.Name));

    /// <summary>Says whether a request may see what a tenant is doing: its own, and any other if it is for all and names none.</summary>
    public bool Oversees(HttpContext context, Tenant? tenant) =>
        tenant == context.Tenant() || (ReachOf(context).IsAll && context.Request.NamedTenant() is null);

    /// <summary>Says whether a request may use its route.</summary>
    public bool Allows(HttpContext context)
    {
        AccessRights needed = RoutePolicy.Of(context).Permission;
        return RightsOf(context).HasFlag(needed)
            && (RoutePolicy.Of(context).Scope != RouteScope.Server
                || (needed == AccessRights.Admin ? ReachOf(context).IsAll : SeesWholeServer(context)));
    }

    /// <summary>Says whether a request that was let in a while ago, such as one for live data, would be let in now.</summary>
    public bool StillAllows(HttpContext context) =>
        context.Features.Get<Tenant>() is not { IsBeingDeleted: true }
        && (!AreGuarded || (Allows(context) && (context.User.Identity is not KnownIdentity known || StillCounts(known))));

    /// <summary>Finds the token of a secret, whether or not it has expired; null when there is none.</summary>
    public AccessToken? FindToken(string secret) => HasTokens ? registry.Current.Tokens.GetValueOrDefault(TokenSecret.HashOf(secret)) : null;

    private bool StillCounts(KnownIdentity known) =>
        !(time.GetUtcNow() >= known.Expires) && (known.Token is null || registry.Current.Tokens.ContainsKey(known.Token.Hash));
}
