using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Cluster.Security;

/// <summary>A configured secret that authenticates new nodes and a cluster to each other, in place of join tokens. It is never sent or stored.</summary>
/// <remarks>Each side sends an HMAC (RFC 2104) of the CA certificate, so a proof is valid only for that side and that cluster.</remarks>
internal sealed class JoinSecret(string secret)
{
    /// <summary>The proof that a cluster shows to any caller.</summary>
    public byte[] ProveCluster(X509Certificate2 authority) => Sign([.. "cluster"u8, .. authority.RawData]);

    /// <summary>The proof that a new node sends, only to a peer that the CA has signed.</summary>
    public byte[] ProveNode(X509Certificate2 authority) => Sign([.. "node"u8, .. authority.RawData]);

    private byte[] Sign(byte[] message) => HMACSHA256.HashData(Text.UTF8.GetBytes(secret), message);
}
