using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Tsdb.Cluster.Security;

/// <summary>Authenticates a new node and a cluster to each other. Written as 64 hexadecimal digits.</summary>
/// <param name="Fingerprint">The 16-byte fingerprint of the cluster's CA, by which the new node authenticates the cluster.</param>
/// <param name="Secret">16 random bytes, by which the cluster authenticates the new node.</param>
internal sealed record JoinToken(byte[] Fingerprint, byte[] Secret)
{
    /// <summary>The size of each part.</summary>
    public const int PartBytes = 16;

    /// <summary>The remedy for a missing or invalid token, appended to error messages.</summary>
    public const string Remedy = "Create a join token on that node: tsdb cluster token --server URL";

    /// <summary>Returns a CA's fingerprint: the first 16 bytes of its certificate's SHA-256.</summary>
    public static byte[] FingerprintOf(X509Certificate2 authority) => SHA256.HashData(authority.RawData)[..PartBytes];

    /// <summary>Reads what <see cref="ToString"/> writes.</summary>
    public static bool TryParse(string text, [MaybeNullWhen(false)] out JoinToken token)
    {
        byte[] bytes = new byte[2 * PartBytes];
        bool isToken = text.Length == 2 * bytes.Length && Convert.FromHexString(text, bytes, out _, out _) == System.Buffers.OperationStatus.Done;
        token = isToken ? new JoinToken(bytes[..PartBytes], bytes[PartBytes..]) : null;
        return isToken;
    }

    /// <summary>Returns true if the token is for the cluster of a CA.</summary>
    public bool IsFor(X509Certificate2 authority) => FingerprintOf(authority).AsSpan().SequenceEqual(Fingerprint);

    /// <inheritdoc/>
    public override string ToString() => Convert.ToHexStringLower([.. Fingerprint, .. Secret]);
}
