namespace Tsdb.Server.Access.Guarding;

/// <summary>Finds the secret that a request brings, wherever its client puts it.</summary>
internal static class SentSecret
{
    private const string Basic = "Basic ";
    private const string Bearer = "Bearer ";
    private const string Token = "Token ";

    /// <summary>
    /// The secret; null when there is none. It may be a bearer, InfluxDB 2's <c>Token</c>, the password of HTTP's basic form, or InfluxDB 1's parameter
    /// <c>p</c>.
    /// </summary>
    public static string? Find(HttpRequest request)
    {
        string? sent = InHeader(request.Headers.Authorization.ToString()) ?? request.Query["p"].FirstOrDefault();
        return string.IsNullOrWhiteSpace(sent) ? null : sent.Trim();
    }

    /// <summary>What the header Authorization has in the place of a secret; null when it is of no known form.</summary>
    public static string? InHeader(string header) =>
        header.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase) ? header[Bearer.Length..]
        : header.StartsWith(Token, StringComparison.OrdinalIgnoreCase) ? PasswordOf(header[Token.Length..])
        : header.StartsWith(Basic, StringComparison.OrdinalIgnoreCase) ? PasswordOf(Decode(header[Basic.Length..]))
        : null;

    // A user's name before the password says nothing here. Clients for which the token is the name leave the password empty.
    private static string PasswordOf(string credentials)
    {
        int colon = credentials.IndexOf(':', StringComparison.Ordinal);
        return colon < 0 ? credentials : colon == credentials.Length - 1 ? credentials[..colon] : credentials[(colon + 1)..];
    }

    private static string Decode(string base64)
    {
        byte[] bytes = new byte[base64.Length];
        return Convert.TryFromBase64String(base64.Trim(), bytes, out int length) ? System.Text.Encoding.UTF8.GetString(bytes, 0, length) : "";
    }
}
