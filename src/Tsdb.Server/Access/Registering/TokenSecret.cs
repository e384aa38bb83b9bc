using System.Buffers.Text;
using System.Security.Cryptography;

namespace Tsdb.Server.Access.Registering;

/// <summary>The secrets of tokens.</summary>
internal static class TokenSecret
{
    private const string Prefix = "tsdb_"; // so that programs that look for secrets in files know one
    private const int RandomBytes = 32;

    /// <summary>Makes one.</summary>
    public static string Create() => Prefix + Base64Url.EncodeToString(RandomNumberGenerator.GetBytes(RandomBytes));

    /// <summary>What is kept of one.</summary>
    public static string HashOf(string secret) => Convert.ToHexStringLower(SHA256.HashData(System.Text.Encoding.UTF8.GetBytes(secret)));
}
