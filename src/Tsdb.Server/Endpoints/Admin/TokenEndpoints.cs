using System.ComponentModel;
using Tsdb.AspNetCore.Access;
using Tsdb.AspNetCore.Endpoints;
using Tsdb.AspNetCore.Endpoints.Admin;
using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.AspNetCore.Errors;
using Tsdb.AspNetCore.Json;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Model.Schema;
using Tsdb.Server.Access.Guarding;
using Tsdb.Server.Access.Registering;
using Tsdb.Server.Clustering;
using Tsdb.Server.Hosting;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Server.Endpoints.Admin;

/// <summary><c>/api/v1/admin/tokens</c>: lists, creates and revokes access tokens.</summary>
internal sealed class TokenEndpoints(
    RegistryStore registry, RegistryChanges changes, AccessPolicy access, AnonymousClients anonymousClients, TokenUse use, IClusterHost cluster,
    TimeProvider time) : IEndpoint
{
    private const string Path = "/api/v1/admin/tokens";

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        var name = new DocumentedParameter("name", "The name of the token.") { IsRequired = true };
        routes.MapGet(Path, ListAsync)
            .WithMetadata(RoutePolicy.ServerAdmin, ErrorForm.Prometheus)
            .Documented("Administration", "Lists tokens", "Their names, permissions, scopes, expiry times and last use. Secrets cannot be retrieved.");
        routes.MapAdmin(Path, CreateAsync, policy: RoutePolicy.ServerAdmin with { CreatesTokens = true }).Documented(
            "Administration",
            "Creates a token",
            "The secret is returned only once. The first token enables authentication for all clients. Its request needs the content of the file " +
            $"{BootstrapSecret.FileName} in the data directory, in the header {BootstrapSecret.Header}.",
            name,
            new DocumentedParameter("allow", "Comma-separated permissions: read, ingest, write, admin, rules.") { IsRequired = true },
            new DocumentedParameter("expires", "The lifetime, such as 90d. Default: no expiry."),
            new DocumentedParameter(
                "tenant", "Comma-separated tenants, or * for all. Unknown tenants are created. Default: the tenant named default; with admin, all."),
            ScopeParameters.Database,
            ScopeParameters.Label);
        routes.MapCommand(Path, RevokeAsync, [HttpMethods.Delete]).Documented("Administration", "Revokes a token", "Takes effect immediately.", name);
    }

    private async Task ListAsync(HttpContext context)
    {
        (string Address, byte[]? Usage)[] others = await cluster.ReadTokenUseAsync(context.RequestAborted);
        TokenUseFile[] nodes = [use.ToFile(), .. from other in others where other.Usage is not null select TokenUseFile.Decode(other.Usage, other.Address)];
        TokenInfo[] tokens = [.. registry.Current.ListTokens().Concat(access.StaticTokens).Select(token => Describe(token, LastUseOf(token, nodes)))];
        string[] warnings =
            [.. from other in others where other.Usage is null select $"{other.Address} is unreachable or not upgraded; its use of tokens is not included"];
        await Envelope.WriteAsync(context, tokens, AdminJson.Default.Tokens, warnings);
    }

    private static Rfc3339Time? LastUseOf(AccessToken token, TokenUseFile[] nodes) =>
        nodes.Max(node => node.LastUsed.GetValueOrDefault(TokenUseFile.IdOf(token.Hash))) is > 0 and long seconds
            ? new Rfc3339Time(DateTimeOffset.FromUnixTimeSeconds(seconds))
            : null;

    private TokenInfo Describe(AccessToken token, Rfc3339Time? lastUsed) => new(
        token.Name, AccessRightsText.Of(token.Rights), new Rfc3339Time(token.Created), token.Expires is { } expires ? new Rfc3339Time(expires) : null,
        token.Tenants is null ? null : token.TenantNames, ScopeInfo.Of(token.Data), token.HasExpired(time) ? true : null, lastUsed);

    private async Task CreateAsync(HttpContext context)
    {
        RequestParameters parameters = await RequestParameters.ReadAsync(context);
        string allow = parameters.Find("allow") ?? "";
        if (!AccessRightsText.TryParse(allow, out AccessRights rights))
        {
            throw RequestException.InvalidParameter(
                "allow", $"expected one or more of read, ingest, write, admin and rules, separated by commas, got \"{allow}\"");
        }

        bool isFirst = !access.HasTokens;
        string secret = TokenSecret.Create();
        var now = DateTimeOffset.FromUnixTimeSeconds(time.GetUtcNow().ToUnixTimeSeconds()); // the file stores whole seconds
        var token = new AccessToken(parameters.Find("name") ?? "", TokenSecret.HashOf(secret), rights, now, now + parameters.Duration("expires"))
        {
            Tenants = parameters.Names.Contains("tenant", StringComparer.OrdinalIgnoreCase) // an empty value is rejected, not treated as all tenants
                ? string.Join(',', parameters.All("tenant").SelectMany(names => names.Split(',', StringSplitOptions.TrimEntries)).Distinct())
                : null,
            Data = ScopeParameters.Read(parameters),
        };

        // Without credentials only the first token can be created, even if another request or another node was faster.
        bool mustBeFirst = context.User.Identity is not KnownIdentity && !access.IgnoreTokens;
        await changes.ApplyAsync(
            present => mustBeFirst && !present.Tokens.IsEmpty && !present.Tokens.ContainsKey(token.Hash)
                ? throw new RequestException(StatusCodes.Status401Unauthorized, "The first token already exists; authenticate with it to create another.")
                : present.Add(token, access.StaticTokens),
            context.RequestAborted);
        var created = new NewToken(secret, isFirst ? [.. anonymousClients.All] : [], ScopeInfo.Of(token.Data));
        await Envelope.WriteAsync(context, created, AdminJson.Default.NewToken);
    }

    private async Task RevokeAsync(HttpContext context)
    {
        string name = (await RequestParameters.ReadAsync(context)).Find("name") ?? "";
        AccessToken token = registry.Current.Tokens.Values.FirstOrDefault(token => token.Name == name)
            ?? throw (access.StaticTokens.Any(token => token.Name == name)
                ? new RequestException(StatusCodes.Status409Conflict, $"Token {name} is static: remove it from --static-tokens, and restart each node.")
                : new RequestException(StatusCodes.Status404NotFound, $"Token {name} not found."));
        await changes.ApplyAsync(present => present.Revoke(token, access.StaticTokens), context.RequestAborted);
    }
}

internal sealed record TokenInfo(
    string Name, string Allow, Rfc3339Time Created, Rfc3339Time? Expires,
    [property: Description("The tenants that the token is scoped to.")] IReadOnlyList<string>? Tenants,
    ScopeInfo? Scope,
    bool? IsExpired,
    [property: Description("The last accepted request, at any member of a cluster. Absent if none is known.")] Rfc3339Time? LastUsed);

[Description("The data that a token is limited to. Absent if it covers all data of its tenants.")]
internal sealed record ScopeInfo(
    [property: Description("Empty for all databases.")] IReadOnlyList<string> Databases,
    [property: Description("The labels that every series has, such as site=a.")] IReadOnlyList<string> Labels)
{
    public static ScopeInfo? Of(DataScope? scope) =>
        scope is null ? null : new(scope.Databases, [.. scope.Labels.Select(label => $"{label.Name}={label.Value}")]);
}

[Description("The secret of a new token. It is returned only once.")]
internal sealed record NewToken(
    string Secret, [property: Description("Anonymous clients that need a token from now on.")] string[] WithoutToken, ScopeInfo? Scope);
