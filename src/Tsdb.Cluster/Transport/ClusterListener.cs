using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Net;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Security;

namespace Tsdb.Cluster.Transport;

/// <summary>The gRPC server of the cluster port, on a Kestrel instance of its own. Add services before starting it.</summary>
/// <param name="identity">This node's identity. Callers must have a certificate of the same cluster.</param>
/// <param name="logging">The logger factory.</param>
public sealed class ClusterListener(NodeIdentity identity, ILoggerFactory logging) : IAsyncDisposable
{
    // What gRPC finds by reflection.
    private const DynamicallyAccessedMemberTypes ServiceMembers =
        DynamicallyAccessedMemberTypes.PublicConstructors | DynamicallyAccessedMemberTypes.PublicMethods | DynamicallyAccessedMemberTypes.NonPublicMethods;

    private readonly List<object> _all = []; // the services
    private readonly List<Action<IServiceCollection>> _services = [];
    private readonly List<Action<IEndpointRouteBuilder>> _routes = [];
    private WebApplication? _application;
    private Uri? _address;

    /// <summary>The bound address, once started.</summary>
    public Uri Address => _address!;

    /// <summary>The transport; null for sockets.</summary>
    internal INodeNetwork? Network { get; init; }

    /// <summary>Adds a gRPC service.</summary>
    /// <param name="service">The singleton that handles all calls, concurrently.</param>
    public void Add<[DynamicallyAccessedMembers(ServiceMembers)] TService>(TService service)
        where TService : class => Add(service, allowAnonymous: false);

    /// <summary>Adds a gRPC service that needs no client certificate.</summary>
    internal void AddAnonymous<[DynamicallyAccessedMembers(ServiceMembers)] TService>(TService service)
        where TService : class => Add(service, allowAnonymous: true);

    /// <summary>Starts listening.</summary>
    /// <param name="endpoint">A local endpoint; port 0 selects a free one.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    /// <exception cref="IOException">The port is in use, or the address is not local.</exception>
    public async Task StartAsync(IPEndPoint endpoint, CancellationToken cancellationToken = default)
    {
        if (Network is not null)
        {
            _address = Network.Listen(identity, endpoint, _all);
            return;
        }

        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton(logging);
        builder.Services.AddSingleton<IHostLifetime, OwnerLifetime>();
        builder.Services.AddRouting();
        builder.Services.AddGrpc(grpc =>
        {
            grpc.MaxReceiveMessageSize = MessageLimits.MaxMessageBytes;
            grpc.MaxSendMessageSize = MessageLimits.MaxMessageBytes;
            grpc.Interceptors.Add<ErrorStatusInterceptor>();
        });
        _services.ForEach(add => add(builder.Services));
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            ConfigureLimits(kestrel);
            kestrel.Listen(endpoint, listen =>
            {
                listen.Protocols = HttpProtocols.Http2;
                listen.UseHttps(ConfigureTls);
            });
        });
        // Only TLS and framing run inline, on a pool thread: HTTP/2 queues each call to the pool by itself.
        builder.WebHost.UseSockets(sockets => sockets.UnsafePreferInlineScheduling = true);
        builder.Services.AddSingleton<IMemoryPoolFactory<byte>, LargeBlockPool>();
        _application = builder.Build();
        _application.UseRouting();
        _application.Use(AdmitAsync);
        _routes.ForEach(map => map(_application));
        await _application.StartAsync(cancellationToken).ConfigureAwait(false);
        _address = new Uri(_application.Urls.First());
    }

    /// <summary>Stops listening, and aborts calls in flight.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _application, null) is { } application)
        {
            // Close the connections first: a call that arrives during the disposal would find no services.
            await application.Services.GetRequiredService<IServer>().StopAsync(new CancellationToken(canceled: true)).ConfigureAwait(false);
            await application.DisposeAsync().ConfigureAwait(false);
        }
    }

    private static void ConfigureLimits(KestrelServerOptions kestrel)
    {
        kestrel.AddServerHeader = false;
        kestrel.Limits.MaxRequestBodySize = null; // streams between nodes are unbounded
        kestrel.Limits.MinRequestBodyDataRate = null; // and may be idle
        kestrel.Limits.MinResponseDataRate = null;
        kestrel.Limits.Http2.InitialStreamWindowSize = MessageLimits.WindowBytes;
        kestrel.Limits.Http2.InitialConnectionWindowSize = 2 * MessageLimits.WindowBytes;
        kestrel.Limits.Http2.KeepAlivePingDelay = MessageLimits.KeepAlive;
        kestrel.Limits.Http2.KeepAlivePingTimeout = MessageLimits.KeepAlive;
    }

    // A certificate of another cluster fails the handshake. A missing one is checked in AdmitAsync, since joining nodes have none.
    private void ConfigureTls(HttpsConnectionAdapterOptions https)
    {
        https.SslProtocols = ClusterTls.Versions;
        https.ServerCertificateSelector = (_, _) => identity.Certificate;
        https.ClientCertificateMode = ClientCertificateMode.AllowCertificate;
        https.ClientCertificateValidation = (certificate, _, _) => identity.IsSigned(certificate); // AdmitAsync rejects removed nodes with a reason
    }

    private void Add<[DynamicallyAccessedMembers(ServiceMembers)] TService>(TService service, bool allowAnonymous)
        where TService : class
    {
        _all.Add(service);
        _services.Add(services => services.AddSingleton(service));
        _routes.Add(routes => routes.MapGrpcService<TService>().WithMetadata(allowAnonymous ? [new AnonymousEndpoint()] : []));
    }

    private Task AdmitAsync(HttpContext context, RequestDelegate next)
    {
        if (context.Connection.ClientCertificate is { } certificate && identity.IsRevoked(certificate))
        {
            return RejectRemovedAsync(context);
        }

        if (context.Connection.ClientCertificate is null && context.GetEndpoint()?.Metadata.GetMetadata<AnonymousEndpoint>() is null)
        {
            context.Response.StatusCode = StatusCodes.Status403Forbidden;
            return Task.CompletedTask;
        }

        return next(context);
    }

    // Writes a gRPC error response, so that the caller gets the reason.
    private static Task RejectRemovedAsync(HttpContext context)
    {
        context.Response.ContentType = "application/grpc";
        context.Response.Headers["grpc-status"] = ((int)StatusCode.FailedPrecondition).ToString(CultureInfo.InvariantCulture);
        context.Response.Headers[GrpcStatusText.Header] = GrpcStatusText.Encode(MemberChanges.RemovedMessage);
        return Task.CompletedTask;
    }

    /// <summary>Marks endpoints that need no client certificate.</summary>
    private sealed class AnonymousEndpoint;

    /// <summary>Leaves signal handling and startup messages to the enclosing server.</summary>
    private sealed class OwnerLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
