using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Access.Guarding;
using Tsdb.AspNetCore.Tenants;
using Tsdb.Model.Schema;
using Tsdb.Server.Access.Registering;
using Tsdb.Server.Configuration;
using Tsdb.Server.Tenants;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Access.Guarding;

/// <summary>Authorization policy: whether authentication is required, and which permissions anonymous requests have. Safe for concurrent use.</summary>
internal sealed class AccessPolicy(ServerOptions options, RegistryStore registry, TenantTable tenants, TimeProvider time, BasicUsers? users = null)
    : IAccessPolicy
{
    /// <summary>
    /// True if anonymous permissions are configured, tokens or users exist, or an identity provider is configured. A server that allows all anonymous access
    /// keeps doing so until anonymous permissions are set too, because senders drop rejected data.
    /// </summary>
    public bool IsEnforced => !IgnoreTokens && (options.Anonymous is not null || HasCredentials);

    /// <summary>True if the settings allow all requests even after tokens have been created.</summary>
    public bool IgnoreTokens => options.AllowAnonymous && options.Anonymous is null && !HasUsers;

    /// <summary>True if the web configuration has users. A reload can add the first, which ends anonymous access.</summary>
    public bool HasUsers => users is { Exist: true };

    public bool HasTokens => !registry.Current.Tokens.IsEmpty || StaticTokens.Count > 0;

    /// <inheritdoc cref="ServerOptions.StaticTokens"/>
    public IReadOnlyList<AccessToken> StaticTokens => options.StaticTokens;

    /// <summary>The permissions of a request without credentials.</summary>
    public AccessRights AnonymousRights => HasUsers ? AccessRights.None : options.Anonymous ?? AccessRights.None;

    private bool HasCredentials => HasTokens || HasUsers || options.Provider is not null;

    /// <summary>Returns the secret of a request; null if it has none, or only a placeholder.</summary>
    /// <remarks>
    /// Many clients must send some login, such as <c>root:root</c>. While the server has no credentials, that cannot be a wrong one. A secret with the form
    /// of a token is no placeholder: its token may have been lost in a restore, and its samples meant for a tenant.
    /// </remarks>
    public string? SecretOf(HttpRequest request) =>
        RequestSecret.Find(request) is { } secret && (HasCredentials || TokenSecret.LooksLikeToken(secret)) ? secret : null;

    /// <summary>Returns true if a request has a token of this server that has not expired, even while tokens are not required.</summary>
    public bool HasValidToken(HttpRequest request) =>
        HasTokens && RequestSecret.Find(request) is { } secret && FindToken(secret) is { } token && !token.HasExpired(time);

    /// <inheritdoc/>
    public AccessRights RightsOf(HttpContext context) =>
        !IsEnforced ? RightsWithoutAuthentication(context)
        : context.User.Identity is KnownIdentity known ? known.Rights
        : SecretOf(context.Request) is null ? AnonymousRights
        : AccessRights.None; // invalid credentials do not fall back to anonymous access

    /// <summary>The tenant scope of a request. Without authentication that is all tenants, but a tenant's token still selects its tenant.</summary>
    public TenantScope ScopeOf(HttpContext context) =>
        IsEnforced ? (context.User.Identity as KnownIdentity)?.Scope ?? TenantScope.Default
        : RequestSecret.Find(context.Request) is { } secret && FindToken(secret) is { Tenants: not null } token ? token.Scope
        : TenantScope.All;

    /// <summary>The databases and labels that a request is limited to. A token has them even without authentication, so its writes get its labels.</summary>
    public DataScope? DataScopeOf(HttpContext context)
    {
        if (context.User.Identity is KnownIdentity known)
        {
            return known.Token?.Data;
        }

        return HasTokens && RequestSecret.Find(context.Request) is { } secret ? FindToken(secret)?.Data : null;
    }

    /// <inheritdoc/>
    public bool CanReadServerStatus(HttpContext context) => DataScopeOf(context) is null && CoversAllTenants(context);

    /// <inheritdoc/>
    public bool CanMonitor(HttpContext context, Tenant? tenant)
    {
        bool seesTenant = tenant == context.Tenant() || (ScopeOf(context).IsAll && context.Request.NamedTenant() is null);
        return seesTenant && context.DataScope() is null; // the text of a query names series
    }

    /// <summary>Returns true if a request may use its route.</summary>
    public bool Allows(HttpContext context)
    {
        var policy = RoutePolicy.Of(context);
        AccessRights rights = RightsOf(context);
        return (rights.HasFlag(policy.Permission) || (rights & policy.OtherPermissions) != 0)
            && (policy.Scope != RouteScope.Server || (policy.Permission == AccessRights.Admin ? ScopeOf(context).IsAll : CoversAllTenants(context)));
    }

    /// <inheritdoc/>
    public bool StillAllows(HttpContext context) =>
        context.Features.Get<Tenant>() is not { IsBeingDeleted: true }
        && (!IsEnforced || (Allows(context) && (context.User.Identity is not KnownIdentity known || IsStillValid(known))));

    /// <inheritdoc/>
    public string? NameCaller(HttpContext context) =>
        context.User.Identity is KnownIdentity known ? $"{(known.Token is null ? "User" : "Token")} {known.Name}" : null;

    /// <summary>Returns the token for a secret, even if it has expired; null if the secret is unknown.</summary>
    public AccessToken? FindToken(string secret) => HasTokens ? FindByHash(TokenSecret.HashOf(secret)) : null;

    private static AccessRights RightsWithoutAuthentication(HttpContext context) =>
        context.Features.Get<IngestOnlyFeature>() is null ? AccessRights.All : AccessRights.Ingest;

    private bool CoversAllTenants(HttpContext context) =>
        !IsEnforced || ScopeOf(context).IsAll || (!tenants.AreInUse && ScopeOf(context).Includes(tenants.Default.Name));

    private AccessToken? FindByHash(string hash) =>
        registry.Current.Tokens.GetValueOrDefault(hash) ?? StaticTokens.FirstOrDefault(token => token.Hash == hash);

    private bool IsStillValid(KnownIdentity known) =>
        !(time.GetUtcNow() >= known.Expires) && (known.Token is null || FindByHash(known.Token.Hash) is not null)
        && (known.PasswordHash is null || users!.Contains(known));
}
