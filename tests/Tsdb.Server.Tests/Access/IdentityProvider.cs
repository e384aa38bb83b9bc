using System.Collections.Concurrent;
using System.Security.Cryptography;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Tsdb.Server.Tests.Access;

/// <summary>A local OIDC provider. It publishes its keys, signs in the user Ada without a prompt, and issues any token that a test requests.</summary>
internal sealed class IdentityProvider : IAsyncDisposable
{
    private static readonly RSA Key = RSA.Create(2048); // shared, because generating a key takes longer than most tests

    private readonly WebApplication _server;
    private readonly ConcurrentDictionary<string, (string Challenge, string Nonce)> _codes = [];

    private IdentityProvider(WebApplication server) => _server = server;

    public string Address => _server.Urls.Single();

    /// <summary>Additional claims for the tokens that it issues.</summary>
    public Dictionary<string, object> Claims { get; } = [];

    /// <summary>The JSON response of the UserInfo endpoint.</summary>
    public string UserInfo { get; set; } = """{"sub":"1"}""";

    /// <summary>The <c>kid</c> of the signing key.</summary>
    public string KeyId { get; set; } = "one";

    public static async Task<IdentityProvider> StartAsync()
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        WebApplication server = builder.Build();
        var provider = new IdentityProvider(server);
        server.Run(provider.HandleAsync);
        await server.StartAsync();
        return provider;
    }

    /// <summary>Issues a signed JWT for Ada.</summary>
    public string Issue(string audience, DateTimeOffset expires, params string[] roles) => new JsonWebTokenHandler().CreateToken(new SecurityTokenDescriptor
    {
        Issuer = Claims.GetValueOrDefault("iss") as string ?? Address,
        Audience = audience,
        NotBefore = expires.AddDays(-1).UtcDateTime,
        IssuedAt = expires.AddDays(-1).UtcDateTime,
        Expires = expires.UtcDateTime,
        Claims = new Dictionary<string, object>(Claims) { ["sub"] = "1", ["preferred_username"] = "ada", ["roles"] = roles },
        SigningCredentials = new SigningCredentials(new RsaSecurityKey(Key) { KeyId = KeyId }, SecurityAlgorithms.RsaSha256),
    });

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _server.DisposeAsync();

    private async Task HandleAsync(HttpContext context)
    {
        IQueryCollection query = context.Request.Query;
        if (context.Request.Path == "/authorize")
        {
            string code = $"{Guid.NewGuid()}";
            _codes[code] = ($"{query["code_challenge"]}", $"{query["nonce"]}");
            context.Response.Redirect($"{query["redirect_uri"]}?code={code}&state={query["state"]}");
            return;
        }

        context.Response.ContentType = "application/json";
        await context.Response.WriteAsync(context.Request.Path.Value switch
        {
            "/keys" => Keys(),
            "/user" => UserInfo,
            "/token" => Redeem(await context.Request.ReadFormAsync(), context.Response),
            _ => $$"""
                {"issuer":"{{Address}}","jwks_uri":"{{Address}}/keys","authorization_endpoint":"{{Address}}/authorize","token_endpoint":"{{Address}}/token",
                "userinfo_endpoint":"{{Address}}/user"}
                """,
        });
    }

    private string Redeem(IFormCollection form, HttpResponse response)
    {
        string proof = Base64UrlEncoder.Encode(SHA256.HashData(System.Text.Encoding.ASCII.GetBytes($"{form["code_verifier"]}")));
        if (!_codes.TryRemove($"{form["code"]}", out (string Challenge, string Nonce) pending) || pending.Challenge != proof
            || form["client_secret"] != "right")
        {
            response.StatusCode = StatusCodes.Status400BadRequest;
            return """{"error":"invalid_client"}""";
        }

        Claims["nonce"] = pending.Nonce;
        string token = Issue($"{form["client_id"]}", DateTimeOffset.UtcNow.AddHours(1), "tsdb-write");
        return $$"""{"id_token":"{{token}}","access_token":"any","token_type":"Bearer"}""";
    }

    private string Keys()
    {
        RSAParameters key = Key.ExportParameters(includePrivateParameters: false);
        (string modulus, string exponent) = (Base64UrlEncoder.Encode(key.Modulus), Base64UrlEncoder.Encode(key.Exponent));
        return $$"""{"keys":[{"kty":"RSA","kid":"{{KeyId}}","n":"{{modulus}}","e":"{{exponent}}"}]}""";
    }
}
