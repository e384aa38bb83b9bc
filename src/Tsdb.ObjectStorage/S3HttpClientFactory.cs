using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Amazon.Runtime;

namespace Tsdb.ObjectStorage;

/// <summary>Creates HTTP clients like the S3 client's own, but with an idle timeout.</summary>
/// <param name="idleTimeout">The connect timeout, and the idle timeout of a connection.</param>
/// <param name="caBundle">A file of certificates to trust instead of the system's, in PEM; null for the system's.</param>
internal sealed class S3HttpClientFactory(TimeSpan idleTimeout, string? caBundle) : HttpClientFactory
{
    /// <inheritdoc/>
    public override HttpClient CreateHttpClient(IClientConfig clientConfig)
    {
        var handler = new SocketsHttpHandler
        {
            AllowAutoRedirect = clientConfig.AllowAutoRedirect,
            AutomaticDecompression = DecompressionMethods.None,
            ConnectTimeout = idleTimeout,
            ConnectCallback = ConnectAsync,
        };
        if (caBundle is not null)
        {
            handler.SslOptions.CertificateChainPolicy = TrustOnly(caBundle);
        }

        // A part may take long on a slow link, as long as it makes progress.
        return new HttpClient(new S3ResponseHandler(handler)) { Timeout = Timeout.InfiniteTimeSpan };
    }

    private static X509ChainPolicy TrustOnly(string path)
    {
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.ImportFromPemFile(path);
        return policy;
    }

    private async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancellationToken)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await socket.ConnectAsync(context.DnsEndPoint, cancellationToken);
            return new IdleTimeoutStream(new NetworkStream(socket, ownsSocket: true), idleTimeout);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
