using System.Buffers.Text;
using System.Security.Cryptography;
using Tsdb.Model.Hashing;
using Tsdb.Server.Transport.Requests;
using Tsdb.Storage.Files;

namespace Tsdb.Server.Access.Registering;

/// <summary>The secrets of tokens.</summary>
internal static class TokenSecret
{
    private const string Prefix = "tsdb_"; // so that programs that look for secrets in files know one
    private const int RandomBytes = 32;

    /// <summary>Makes one.</summary>
    /// <exception cref="RequestException">There is no source of chance: asking for some would end the process.</exception>
    public static string Create(string prefix = Prefix) => OpenSsl.IsMissing
        ? throw new RequestException(StatusCodes.Status409Conflict, "Making a token needs OpenSSL, which the server lacks: install libssl3 or openssl-libs.")
        : prefix + Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(RandomBytes));

    /// <summary>Says whether a text was made by some server, and is no password that a client sends as it must send any.</summary>
    public static bool LooksLikeOne(string text) => text.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>Returns true if a text has the prefix and the length of a secret, unlike one that a crash truncated.</summary>
    public static bool IsWhole(string text, string prefix) =>
        text.StartsWith(prefix, StringComparison.Ordinal) && text.Length == prefix.Length + Base64Url.GetEncodedLength(RandomBytes);

    /// <summary>The SHA-256 hash, which is all that is stored. Without OpenSSL the framework's implementation would abort the process.</summary>
    public static string HashOf(string secret) =>
        Convert.ToHexStringLower(OpenSsl.IsMissing ? PortableSha256.OfText(secret) : SHA256.HashData(System.Text.Encoding.UTF8.GetBytes(secret)));
}
