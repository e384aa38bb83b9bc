using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Tsdb.Monitoring.Http;

/// <summary>The assertion of the JWT bearer grant (RFC 7523).</summary>
/// <param name="Algorithm">RS256, RS384 or RS512.</param>
/// <param name="KeyId">The key's identifier, if it has one.</param>
/// <param name="Claims">The fixed claims, as a JSON object.</param>
internal sealed record JwtAssertion(string Algorithm, string? KeyId, string Claims)
{
    /// <summary>Returns an assertion that is valid for an hour, signed with a PEM key.</summary>
    public string Sign(string key, DateTimeOffset now)
    {
        JsonObject claims = JsonNode.Parse(Claims)!.AsObject();
        claims.TryAdd("iat", now.ToUnixTimeSeconds());
        claims.TryAdd("exp", now.AddHours(1).ToUnixTimeSeconds());
        claims.TryAdd("jti", RandomNumberGenerator.GetHexString(32));
        using var rsa = RSA.Create();
        rsa.ImportFromPem(key);
        var credentials = new SigningCredentials(new RsaSecurityKey(rsa) { KeyId = KeyId }, Algorithm)
        {
            CryptoProviderFactory = new() { CacheSignatureProviders = false }, // a cached one would outlive its key
        };
        return new JsonWebTokenHandler { SetDefaultTimesOnTokenCreation = false }.CreateToken(claims.ToJsonString(), credentials);
    }
}
