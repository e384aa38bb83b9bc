using System.Collections.Concurrent;
using System.Collections.Specialized;
using System.Net;
using System.Text;
using System.Web;

namespace Tsdb.Testing.S3;

/// <summary>Implements the AWS STS actions AssumeRole and AssumeRoleWithWebIdentity for one role. Thread-safe.</summary>
public sealed class SecurityTokenService
{
    /// <summary>The role that can be assumed.</summary>
    public const string Role = "arn:aws:iam::123456789012:role/backup";

    /// <summary>The web-identity token that is accepted at first.</summary>
    public const string WebIdentityToken = "header.claims.signature";

    /// <summary>The access key that may assume the role. It has no access to the bucket.</summary>
    public const string SourceAccessKey = "AKSOURCE";

    internal const string SessionToken = "session-of-tests";

    private const string AccessKey = "ASTEMPORARY";
    private const string SecretKey = "temporary/secret";

    /// <summary>The actions that issued credentials.</summary>
    public ConcurrentQueue<string> Actions { get; } = new();

    /// <summary>The web-identity token that is accepted now.</summary>
    public string AcceptedToken { get; set; } = WebIdentityToken;

    /// <summary>Checks requests that are signed with the issued credentials.</summary>
    internal static S3Signature Signature { get; } = new(AccessKey, SecretKey);

    internal Task HandleAsync(HttpExchange exchange)
    {
        NameValueCollection form = HttpUtility.ParseQueryString(Encoding.UTF8.GetString(exchange.Body));
        string action = form["Action"] ?? "";
        bool isAllowed = form["RoleArn"] == Role && action switch
        {
            "AssumeRole" => exchange.Headers.GetValueOrDefault("Authorization", "").Contains($"Credential={SourceAccessKey}/", StringComparison.Ordinal),
            "AssumeRoleWithWebIdentity" => form["WebIdentityToken"] == AcceptedToken,
            _ => false,
        };
        if (!isAllowed)
        {
            return exchange.RespondAsync(
                HttpStatusCode.Forbidden,
                "<ErrorResponse><Error><Code>AccessDenied</Code><Message>Not authorized to assume the role</Message></Error></ErrorResponse>"u8.ToArray());
        }

        Actions.Enqueue(action);
        string credentials = $"<AccessKeyId>{AccessKey}</AccessKeyId><SecretAccessKey>{SecretKey}</SecretAccessKey><SessionToken>{SessionToken}</SessionToken>"
            + $"<Expiration>{TimeProvider.System.GetUtcNow().AddHours(1).UtcDateTime:yyyy-MM-dd'T'HH:mm:ss'Z'}</Expiration>";
        return exchange.RespondAsync(
            HttpStatusCode.OK,
            Encoding.UTF8.GetBytes($"<{action}Response><{action}Result><Credentials>{credentials}</Credentials></{action}Result></{action}Response>"));
    }
}
