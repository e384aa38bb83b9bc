namespace Tsdb.Server.Transport;

/// <summary>The bearer token that a driver sends after Flight's handshake with a password. It holds the same credentials, so no node keeps a session.</summary>
internal static class HandshakeToken
{
    private const string Basic = "Basic ";
    private const string Wrapped = "Bearer basic.";

    /// <summary>Returns the Authorization header that stands for the one of a handshake.</summary>
    public static string For(string header) => header.StartsWith(Basic, StringComparison.OrdinalIgnoreCase) ? Wrapped + header[Basic.Length..].Trim() : header;

    /// <summary>The inverse of <see cref="For"/>.</summary>
    public static string Unwrap(string header) => header.StartsWith(Wrapped, StringComparison.Ordinal) ? Basic + header[Wrapped.Length..] : header;
}
