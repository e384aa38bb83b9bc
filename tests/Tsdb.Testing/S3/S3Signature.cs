using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Tsdb.Testing.S3;

/// <summary>Verifies the AWS Signature Version 4 of an S3 request by recomputing it from the received request.</summary>
/// <remarks>Source: the documentation of Amazon S3, "Authenticating Requests: Using the Authorization Header".</remarks>
/// <param name="accessKey">The accepted access key.</param>
/// <param name="secretKey">Its secret key.</param>
internal sealed class S3Signature(string accessKey, string secretKey)
{
    private const string Algorithm = "AWS4-HMAC-SHA256";

    private static readonly TimeSpan MaxSkew = TimeSpan.FromMinutes(15);

    /// <summary>Returns the S3 error code for an invalid request, or null.</summary>
    public string? Validate(HttpExchange request, DateTimeOffset now, string? region)
    {
        string authorization = request.Headers.GetValueOrDefault("Authorization", "").Split(Algorithm + " ", 2)[^1];
        Dictionary<string, string> fields = authorization.Split(',', StringSplitOptions.TrimEntries)
            .Select(field => field.Split('=', 2)).Where(field => field.Length == 2).ToDictionary(field => field[0], field => field[1]);
        string[] scope = fields.GetValueOrDefault("Credential", "").Split('/');
        string[] signed = fields.GetValueOrDefault("SignedHeaders", "").Split(';');
        string time = request.Headers.GetValueOrDefault("x-amz-date", "");
        if (scope.Length != 5 || !signed.Contains("host") || !signed.Contains("x-amz-date") || !signed.Contains("x-amz-content-sha256"))
        {
            return "AccessDenied";
        }

        if (scope[0] != accessKey)
        {
            return "InvalidAccessKeyId";
        }

        if (region is not null && scope[2] != region)
        {
            return "AuthorizationHeaderMalformed";
        }

        if (!DateTimeOffset.TryParseExact(
            time, "yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out DateTimeOffset signedAt)
            || (signedAt - now).Duration() > MaxSkew)
        {
            return "RequestTimeTooSkewed";
        }

        string payload = Convert.ToHexStringLower(SHA256.HashData(request.Body));
        if (request.Headers.GetValueOrDefault("x-amz-content-sha256") != payload)
        {
            return "XAmzContentSHA256Mismatch";
        }

        string canonical = string.Join('\n', request.Method, PathOf(request), QueryOf(request), HeadersOf(request, signed), string.Join(';', signed), payload);
        string canonicalHash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(canonical)));
        string text = string.Join('\n', Algorithm, time, string.Join('/', scope[1..]), canonicalHash);
        return Convert.ToHexStringLower(Sign(KeyOf(scope), text)) == fields.GetValueOrDefault("Signature") ? null : "SignatureDoesNotMatch";
    }

    private static string PathOf(HttpExchange request) => request.Target.Split('?', 2)[0];

    private static string QueryOf(HttpExchange request) => request.Target.Split('?', 2) is [_, { Length: > 0 } query]
        ? string.Join('&', query.Split('&').Select(pair => pair.Contains('=', StringComparison.Ordinal) ? pair : pair + "=").Order(StringComparer.Ordinal))
        : "";

    private static string HeadersOf(HttpExchange request, string[] signed) =>
        string.Concat(signed.Select(name => $"{name}:{request.Headers.GetValueOrDefault(name)}\n"));

    private static byte[] Sign(byte[] key, string text) => HMACSHA256.HashData(key, Encoding.UTF8.GetBytes(text));

    // The scope consists of access key, day, region, service and "aws4_request".
    private byte[] KeyOf(string[] scope) => scope[1..].Aggregate(Encoding.UTF8.GetBytes("AWS4" + secretKey), Sign);
}
