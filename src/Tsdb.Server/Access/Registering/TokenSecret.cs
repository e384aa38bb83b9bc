using System.Buffers.Text;
using System.Security.Cryptography;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Model.Hashing;
using Tsdb.Storage.Files;

namespace Tsdb.Server.Access.Registering;

/// <summary>Generates and hashes token secrets.</summary>
internal static class TokenSecret
{
    private const string Prefix = "tsdb_"; // lets secret scanners recognize tokens
    private const int RandomBytes = 32;

    /// <summary>Generates a secret.</summary>
    /// <exception cref="RequestException">OpenSSL is missing, so generating random bytes would abort the process.</exception>
    public static string Create(string prefix = Prefix) => OpenSsl.IsMissing
        ? throw new RequestException(StatusCodes.Status409Conflict, "Creating a token requires OpenSSL on the server: install libssl3 or openssl-libs.")
        : prefix + Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(RandomBytes));

    /// <summary>Returns true if a text has the token prefix, unlike a placeholder password that a client is required to send.</summary>
    public static bool LooksLikeToken(string text) => text.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>Returns true if a text has the prefix and the length of a secret, unlike one that a crash truncated.</summary>
    public static bool IsComplete(string text, string prefix) =>
        text.StartsWith(prefix, StringComparison.Ordinal) && text.Length == prefix.Length + Base64Url.GetEncodedLength(RandomBytes);

    /// <summary>The SHA-256 hash, which is all that is stored. Without OpenSSL the framework's implementation would abort the process.</summary>
    public static string HashOf(string secret) =>
        Convert.ToHexStringLower(OpenSsl.IsMissing ? PortableSha256.OfText(secret) : SHA256.HashData(System.Text.Encoding.UTF8.GetBytes(secret)));
}
