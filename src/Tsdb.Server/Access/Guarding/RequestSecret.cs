using Tsdb.Server.Transport;

namespace Tsdb.Server.Access.Guarding;

/// <summary>Extracts the secret from a request's credentials.</summary>
internal static class RequestSecret
{
    private const string Basic = "Basic ";
    private const string Bearer = "Bearer ";
    private const string Token = "Token ";

    /// <summary>
    /// Returns the secret, or null. Accepts a bearer token, InfluxDB 2's <c>Token</c> scheme, the Basic password, or InfluxDB 1's <c>p</c> parameter.
    /// </summary>
    public static string? Find(HttpRequest request)
    {
        string? sent = InHeader(HeaderOf(request)) ?? request.Query["p"].FirstOrDefault();
        return string.IsNullOrWhiteSpace(sent) ? null : sent.Trim();
    }

    /// <summary>Returns true if the secret is in a header that a browser never adds by itself, as it does a remembered password.</summary>
    public static bool IsBearer(HttpRequest request) =>
        HeaderOf(request) is var header
        && (header.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase) || header.StartsWith(Token, StringComparison.OrdinalIgnoreCase));

    /// <summary>Returns the credentials of Basic authentication, exactly as they were sent; null if there are none.</summary>
    public static (string User, string Password)? FindBasic(HttpRequest request)
    {
        string header = HeaderOf(request);
        return header.StartsWith(Basic, StringComparison.OrdinalIgnoreCase) && Decode(header[Basic.Length..]).Split(':', 2) is [var user, var password]
            ? (user, password)
            : null;
    }

    /// <summary>Returns the secret in an Authorization header; null for an unknown scheme.</summary>
    public static string? InHeader(string header) =>
        header.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase) ? header[Bearer.Length..]
        : header.StartsWith(Token, StringComparison.OrdinalIgnoreCase) ? PasswordOf(header[Token.Length..])
        : header.StartsWith(Basic, StringComparison.OrdinalIgnoreCase) ? PasswordOf(Decode(header[Basic.Length..]))
        : null;

    private static string HeaderOf(HttpRequest request) => HandshakeToken.Unwrap(request.Headers.Authorization.ToString());

    // The user name is ignored, unless the password is empty: some clients send the token as the user name.
    private static string PasswordOf(string credentials)
    {
        int colon = credentials.IndexOf(':', StringComparison.Ordinal);
        return colon < 0 ? credentials : colon == credentials.Length - 1 ? credentials[..colon] : credentials[(colon + 1)..];
    }

    private static string Decode(string base64)
    {
        string padded = base64.Trim().PadRight((base64.Trim().Length + 3) / 4 * 4, '='); // Arrow's client for Go omits the padding
        byte[] bytes = new byte[padded.Length];
        return Convert.TryFromBase64String(padded, bytes, out int length) ? System.Text.Encoding.UTF8.GetString(bytes, 0, length) : "";
    }
}
