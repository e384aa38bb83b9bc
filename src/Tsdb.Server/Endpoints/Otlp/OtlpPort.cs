using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Options;
using Tsdb.Server.Configuration;
using Tsdb.Server.Transport;

namespace Tsdb.Server.Endpoints.Otlp;

/// <summary>A port for OpenTelemetry's metrics alone.</summary>
/// <remarks>A web server without a host of its own costs a thread. That of the other ports could not go on if this one were taken.</remarks>
internal sealed partial class OtlpPort(
    string protocol,
    HttpProtocols cleartextVersion,
    RequestDelegate answer,
    ServerOptions options,
    IEnumerable<IConnectionListenerFactory> transports,
    IHttpContextFactory contexts,
    IServiceProvider services,
    TimeProvider time,
    ILoggerFactory logging,
    ILogger<OtlpPort> logger)
    : IHttpApplication<HttpContext>, IDisposable
{
    private KestrelServer? _server;

    /// <summary>Where it listens; null when it does not.</summary>
    public string? Address { get; private set; }

    /// <summary>Begins to listen, or says in the log why that is not possible.</summary>
    public async Task StartAsync(ListenAddress address, CancellationToken cancellationToken)
    {
        var kestrel = new KestrelServerOptions { AddServerHeader = false, ApplicationServices = services };
        kestrel.Limits.MaxRequestBodySize = null; // who reads it knows the limit
        kestrel.Limits.MaxConcurrentConnections = options.Http.MaxConnections;

        // The TLS handshake offers both versions (ALPN), so an encrypted port has to speak both.
        kestrel.ConfigureEndpointDefaults(endpoint => endpoint.Protocols = address.IsEncrypted ? HttpProtocols.Http1AndHttp2 : cleartextVersion);
        try
        {
            address.Apply(kestrel, listener => new PemCertificate(options.Tls, time, logging.CreateLogger<PemCertificate>()).Apply(listener));
            _server = new KestrelServer(Options.Create(kestrel), transports.OfType<SocketTransportFactory>().First(), logging);
            await _server.StartAsync(this, cancellationToken);
            Address = _server.Features.Get<IServerAddressesFeature>()?.Addresses.FirstOrDefault();
            LogListening(logger, protocol, Address ?? address.Text);
        }
        catch (Exception error) when (error is IOException or SocketException or UnauthorizedAccessException or SettingException)
        {
            LogNotListening(logger, protocol, address.Text, error.Message.TrimEnd('.'));
        }
    }

    /// <summary>Ends listening; requests under way are finished.</summary>
    public Task StopAsync(CancellationToken cancellationToken) => _server?.StopAsync(cancellationToken) ?? Task.CompletedTask;

    /// <inheritdoc/>
    public HttpContext CreateContext(IFeatureCollection contextFeatures) => contexts.Create(contextFeatures);

    /// <inheritdoc/>
    public Task ProcessRequestAsync(HttpContext context) => answer(context);

    /// <inheritdoc/>
    public void DisposeContext(HttpContext context, Exception? exception) => contexts.Dispose(context);

    /// <inheritdoc/>
    public void Dispose() => _server?.Dispose();

    [LoggerMessage(1, LogLevel.Information, "OpenTelemetry's metrics are taken over {Protocol} on {Address}")]
    private static partial void LogListening(ILogger logger, string protocol, string address);

    [LoggerMessage(2, LogLevel.Warning,
        "OpenTelemetry's metrics are not taken over {Protocol}, as the server cannot listen on {Address}: {Reason}. " +
        "--otlp-listen names another address, or none")]
    private static partial void LogNotListening(ILogger logger, string protocol, string address, string reason);
}
