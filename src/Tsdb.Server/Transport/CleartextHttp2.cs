using System.Buffers;
using System.IO.Pipelines;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;

namespace Tsdb.Server.Transport;

/// <summary>Serves HTTP/2 beside HTTP/1.1 without TLS, for gRPC clients. The connection preface tells them apart (RFC 9113, section 3.3).</summary>
/// <remarks>Never use it on a TLS listener: Kestrel would skip the handshake of a connection that seems to have had one.</remarks>
internal static class CleartextHttp2
{
    /// <summary>How long a silent connection may still turn out to be HTTP/2. Then it is HTTP/1.1, and Kestrel's own timeouts apply.</summary>
    public static readonly TimeSpan PrefaceTimeout = TimeSpan.FromSeconds(10);

    // The method PRI is reserved for the preface. Kestrel checks the rest.
    private static ReadOnlySpan<byte> PrefaceStart => "PRI "u8;

    /// <summary>Wraps a connection handler.</summary>
    public static ConnectionDelegate Serve(ConnectionDelegate next, TimeProvider time) => async connection =>
    {
        if (await StartsWithPrefaceAsync(connection, time))
        {
            var negotiated = new Negotiated(connection.Features);
            connection.Features.Set<ITlsConnectionFeature>(negotiated);
            connection.Features.Set<ITlsApplicationProtocolFeature>(negotiated);
        }

        await next(connection);
    };

    // Consumes nothing.
    private static async Task<bool> StartsWithPrefaceAsync(ConnectionContext connection, TimeProvider time)
    {
        CancellationToken shutdown = connection.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested ?? default;
        using var stop = new CancellationTokenSource(PrefaceTimeout, time);
        await using CancellationTokenRegistration onShutdown = shutdown.UnsafeRegister(static source => ((CancellationTokenSource)source!).Cancel(), stop);
        PipeReader input = connection.Transport.Input;
        try
        {
            for (long examined = 0; ;)
            {
                ReadResult read = await input.ReadAsync(stop.Token);
                ReadOnlySequence<byte> start = read.Buffer.Slice(0, Math.Min(read.Buffer.Length, PrefaceStart.Length));
                bool matches = PrefaceStart.StartsWith(start.ToArray());
                if (!matches || start.Length == PrefaceStart.Length || read.IsCompleted || read.IsCanceled)
                {
                    input.AdvanceTo(start.Start, start.GetPosition(examined));
                    return matches && start.Length == PrefaceStart.Length;
                }

                examined = start.Length;
                input.AdvanceTo(start.Start, start.End);
            }
        }
        catch (Exception error) when (error is OperationCanceledException or IOException)
        {
            return false; // Kestrel handles a closed connection
        }
    }

    /// <summary>
    /// Kestrel chooses HTTP/2 beside HTTP/1.1 only by ALPN: it checks for TLS, and then asks for the protocol. With that answer the connection stops claiming
    /// TLS, so its requests have the scheme http.
    /// </summary>
    private sealed class Negotiated(IFeatureCollection features) : ITlsConnectionFeature, ITlsApplicationProtocolFeature
    {
        public X509Certificate2? ClientCertificate { get; set; }

        public ReadOnlyMemory<byte> ApplicationProtocol
        {
            get
            {
                features.Set<ITlsConnectionFeature>(null);
                return "h2"u8.ToArray();
            }
        }

        public Task<X509Certificate2?> GetClientCertificateAsync(CancellationToken cancellationToken) => Task.FromResult(ClientCertificate);
    }
}
