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
    public static string Create() => OpenSsl.IsMissing
        ? throw new RequestException(StatusCodes.Status409Conflict, "Making a token needs OpenSSL, which the server lacks: install libssl3 or openssl-libs.")
        : Prefix + Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(RandomBytes));

    /// <summary>Says whether a text was made by some server, and is no password that a client sends as it must send any.</summary>
    public static bool LooksLikeOne(string text) => text.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>What is kept of one.</summary>
    public static string HashOf(string secret) => Convert.ToHexStringLower(PortableSha256.OfText(secret));
}
