using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Options;
using Tsdb.Embedded.Configuration;
using Tsdb.Server.Configuration;
using Tsdb.Server.Transport;

namespace Tsdb.Server.Endpoints.Otlp;

/// <summary>A port that serves only OTLP metrics.</summary>
/// <remarks>A separate Kestrel instance, which costs a thread. The main server would fail to start if one of its own ports were in use.</remarks>
internal sealed partial class OtlpPort(
    string protocol,
    HttpProtocols cleartextVersion,
    RequestDelegate handler,
    ServerOptions options,
    IEnumerable<IConnectionListenerFactory> transports,
    IHttpContextFactory contexts,
    IServiceProvider services,
    PemCertificate certificate,
    ILoggerFactory logging,
    ILogger<OtlpPort> logger)
    : IHttpApplication<HttpContext>, IDisposable
{
    private KestrelServer? _server;

    /// <summary>The bound address; null if not listening.</summary>
    public string? Address { get; private set; }

    /// <summary>Starts listening, or logs why it cannot.</summary>
    public async Task StartAsync(ListenAddress address, CancellationToken cancellationToken)
    {
        var kestrel = new KestrelServerOptions { AddServerHeader = false, ApplicationServices = services };
        kestrel.Limits.MaxRequestBodySize = null; // the endpoint enforces the limit
        kestrel.Limits.MaxConcurrentConnections = options.Http.MaxConnections;

        // The TLS handshake offers both versions (ALPN), so a TLS port must support both.
        kestrel.ConfigureEndpointDefaults(endpoint => endpoint.Protocols = address.IsHttps ? HttpProtocols.Http1AndHttp2 : cleartextVersion);
        try
        {
            address.Apply(kestrel, certificate.Apply);
            _server = new KestrelServer(Options.Create(kestrel), transports.OfType<SocketTransportFactory>().First(), logging);
            await _server.StartAsync(this, cancellationToken);
            Address = _server.Features.Get<IServerAddressesFeature>()?.Addresses.FirstOrDefault();
            LogListening(logger, protocol, Address ?? address.Text);
        }
        catch (Exception error) when (error is IOException or SocketException or UnauthorizedAccessException or SettingException)
        {
            LogListenFailed(logger, protocol, address.Text, error.Message.TrimEnd('.'));
        }
    }

    /// <summary>Stops listening and drains requests in flight.</summary>
    public Task StopAsync(CancellationToken cancellationToken) => _server?.StopAsync(cancellationToken) ?? Task.CompletedTask;

    /// <inheritdoc/>
    public HttpContext CreateContext(IFeatureCollection contextFeatures) => contexts.Create(contextFeatures);

    /// <inheritdoc/>
    public Task ProcessRequestAsync(HttpContext context) => handler(context);

    /// <inheritdoc/>
    public void DisposeContext(HttpContext context, Exception? exception) => contexts.Dispose(context);

    /// <inheritdoc/>
    public void Dispose() => _server?.Dispose();

    [LoggerMessage(1, LogLevel.Information, "Listening for OTLP/{Protocol} metrics on {Address}")]
    private static partial void LogListening(ILogger logger, string protocol, string address);

    [LoggerMessage(2, LogLevel.Warning,
        "OTLP/{Protocol} receiver disabled: cannot listen on {Address}: {Reason}. " +
        "Set --otlp-listen to another address, or to none")]
    private static partial void LogListenFailed(ILogger logger, string protocol, string address, string reason);
}
