using System.Text.Json;
using Tsdb.Server.Access;
using Tsdb.Server.Access.Guarding;
using Tsdb.Server.Access.Registering;
using Tsdb.Server.Endpoints.Documentation;
using Tsdb.Server.Errors;
using Tsdb.Server.Hosting;
using Tsdb.Server.Json;
using Tsdb.Server.Transport;
using Tsdb.Server.Transport.Requests;

namespace Tsdb.Server.Endpoints.Admin;

/// <summary><c>/api/v1/admin/tokens</c>: lists, creates and revokes access tokens.</summary>
internal sealed class TokenEndpoints(RegistryStore registry, RegistryChanges changes, AccessPolicy access, AnonymousClients anonymousClients, TimeProvider time)
    : IEndpoint
{
    private const string Path = "/api/v1/admin/tokens";

    /// <inheritdoc/>
    public void Map(IEndpointRouteBuilder routes)
    {
        var name = new DocumentedParameter("name", "What people call it.") { IsRequired = true };
        routes.MapGet(Path, ListAsync)
            .WithMetadata(RoutePolicy.ServerAdmin, ErrorForm.Prometheus)
            .Documented("Administration", "Lists tokens", "Their names, what they allow and until when. Nobody can tell their secrets.");
        routes.MapPost(Path, CreateAsync)
            .WithMetadata(RoutePolicy.ServerAdmin with { CreatesTokens = true }, ErrorForm.Prometheus, ChangingEndpoint.Instance)
            .Documented(
                "Administration",
                "Makes a token",
                "The answer has its secret, once. The first token has to be made on the server's own machine, needs no other, and from then on everybody " +
                "needs one: the answer names the clients that come without. Where an identity provider or a proxy is configured, the first token also " +
                $"needs the content of the file {BootstrapSecret.FileName} in the data directory, in the header {BootstrapSecret.Header}.",
                name,
                new DocumentedParameter("allow", "read, write and admin, separated by commas.") { IsRequired = true },
                new DocumentedParameter("expires", "How long it counts, such as 90d; for ever by default."),
                new DocumentedParameter(
                    "tenant",
                    "Whose data it is for: names, separated by commas, or * for all. New ones are made. Default: the tenant default; with admin, all."));
        routes.MapDelete(Path, RevokeAsync)
            .WithMetadata(RoutePolicy.ServerAdmin, ErrorForm.Prometheus, ChangingEndpoint.Instance)
            .Documented("Administration", "Ends a token", "It counts no more from then on.", name);
    }

    private Task ListAsync(HttpContext context)
    {
        JsonOutput output = Envelope.Begin(context);
        output.Raw("["u8);
        foreach ((int i, AccessToken token) in registry.Current.ListTokens().Index())
        {
            output.Raw(i == 0 ? "{\"name\":"u8 : ",{\"name\":"u8);
            output.Text(token.Name);
            output.Raw(",\"allow\":"u8);
            output.Text(AccessRightsText.Of(token.Rights));
            output.Raw(",\"created\":"u8);
            output.Text($"{token.Created:yyyy-MM-ddTHH:mm:ssZ}");
            if (token.Expires is { } expires)
            {
                output.Raw(",\"expires\":"u8);
                output.Text($"{expires:yyyy-MM-ddTHH:mm:ssZ}");
            }

            if (token.Tenants is not null)
            {
                output.Raw(",\"tenants\":"u8);
                output.Raw(JsonSerializer.SerializeToUtf8Bytes(token.TenantNames));
            }

            output.Raw(!token.HasExpired(time) ? "}"u8 : ",\"isExpired\":true}"u8);
        }

        output.Raw("]"u8);
        return Envelope.EndAsync(context, output, [], []);
    }

    private async Task CreateAsync(HttpContext context)
    {
        RequestParameters parameters = await RequestParameters.ReadAsync(context);
        string allow = parameters.Find("allow") ?? "";
        if (!AccessRightsText.TryParse(allow, out AccessRights rights))
        {
            throw RequestException.InvalidParameter("allow", $"it is \"{allow}\", but must be one or more of read, write and admin, separated by commas");
        }

        bool isFirst = !access.HasTokens;
        string secret = TokenSecret.Create();
        var now = DateTimeOffset.FromUnixTimeSeconds(time.GetUtcNow().ToUnixTimeSeconds()); // the file stores whole seconds
        var token = new AccessToken(parameters.Find("name") ?? "", TokenSecret.HashOf(secret), rights, now, now + parameters.Duration("expires"))
        {
            Tenants = parameters.Names.Contains("tenant", StringComparer.OrdinalIgnoreCase) // an empty value is rejected, not treated as all tenants
                ? string.Join(',', parameters.All("tenant").SelectMany(names => names.Split(',', StringSplitOptions.TrimEntries)).Distinct())
                : null,
        };

        // Without credentials only the first token can be created, even if another request or another node was faster.
        bool mustBeFirst = context.User.Identity is not KnownIdentity && !access.IgnoreTokens;
        await changes.ApplyAsync(
            present => mustBeFirst && !present.Tokens.IsEmpty && !present.Tokens.ContainsKey(token.Hash)
                ? throw new RequestException(StatusCodes.Status401Unauthorized, "The first token exists already: send it to create another one.")
                : present.Add(token),
            context.RequestAborted);
        JsonOutput output = Envelope.Begin(context);
        output.Raw("{\"secret\":"u8);
        output.Text(secret);
        output.Raw(",\"withoutToken\":["u8);
        foreach ((int i, string client) in (isFirst ? anonymousClients.All : []).Index())
        {
            output.Raw(i == 0 ? ""u8 : ","u8);
            output.Text(client);
        }

        output.Raw("]}"u8);
        await Envelope.EndAsync(context, output, [], []);
    }

    private async Task RevokeAsync(HttpContext context)
    {
        string name = (await RequestParameters.ReadAsync(context)).Find("name") ?? "";
        AccessToken token = registry.Current.Tokens.Values.FirstOrDefault(token => token.Name == name)
            ?? throw new RequestException(StatusCodes.Status404NotFound, $"There is no token {name}.");
        await changes.ApplyAsync(present => present.Revoke(token), context.RequestAborted);
        context.Response.StatusCode = StatusCodes.Status204NoContent;
    }
}
