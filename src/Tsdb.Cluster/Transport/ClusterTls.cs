using System.Security.Authentication;

namespace Tsdb.Cluster.Transport;

/// <summary>The TLS version between nodes.</summary>
internal static class ClusterTls
{
    /// <summary>TLS 1.3, except on macOS, where .NET supports only 1.2 as a server.</summary>
    public static readonly SslProtocols Versions = OperatingSystem.IsMacOS() ? SslProtocols.Tls12 : SslProtocols.Tls13;
}
