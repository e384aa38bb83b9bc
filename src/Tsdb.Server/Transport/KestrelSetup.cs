using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Tsdb.AspNetCore.Transport;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Transport;

/// <summary>Configures Kestrel both for a few connections with large bodies and for many with small ones.</summary>
internal static class KestrelSetup
{
    // GET puts a query into the request line. Prometheus and InfluxDB accept as much; it must fit into the read-ahead.
    private const int MaxRequestLineBytes = 1 << 20;
    private const long ReadAheadBytes = 1L << 20; // per connection: lets a sender run ahead while a batch is being parsed
    private const long ResponseBufferBytes = 1L << 20;

    // A sender that stays below this rate is gone or malicious: it gets a retryable error and its connection is closed.
    private const double MinBodyBytesPerSecond = 240;
    private static readonly TimeSpan SlowBodyGracePeriod = TimeSpan.FromSeconds(5);

    /// <summary>Adds the transport's services and limits.</summary>
    public static void AddTransport(this WebApplicationBuilder builder, ServerOptions options)
    {
        builder.Services.AddSingleton<IMemoryPoolFactory<byte>, PinnedBlockPoolFactory>();
        builder.Services.AddSingleton<PemCertificate>();
        builder.WebHost.UseSockets(sockets =>
        {
            sockets.IOQueueCount = Math.Min(Environment.ProcessorCount, 16);
            sockets.WaitForDataBeforeAllocatingBuffer = true; // an idle connection holds no block
            sockets.MaxReadBufferSize = ReadAheadBytes;
        });

        // Listeners are validated once, here. Neither the host's environment URLs nor a reloaded file may override them.
        ConfiguredEndpoints.Check(builder.Configuration, options);
        builder.WebHost.UseSetting(WebHostDefaults.PreferHostingUrlsKey, "false");
        if (options.Listen.Any(address => address.IsHttps))
        {
            builder.WebHost.UseKestrelHttpsConfiguration();
        }

        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.Configure(builder.Configuration.GetSection(ConfiguredEndpoints.Section), reloadOnChange: false);
            Configure(kestrel, options);
        });
    }

    // Kestrel stops counting a connection once it becomes a WebSocket, although it still uses a file descriptor.
    private static ConnectionDelegate KeepCounted(ConnectionDelegate next) => connection =>
    {
        connection.Features.Set<IDecrementConcurrentConnectionCountFeature>(null);
        return next(connection);
    };

    private static void Configure(KestrelServerOptions kestrel, ServerOptions options)
    {
        kestrel.AddServerHeader = false;
        kestrel.Limits.MaxConcurrentConnections = OpenFileLimit.ConnectionsOf(OpenFileLimit.Read(), options.Http.MaxConnections);
        kestrel.Limits.MaxRequestBodySize = options.Http.MaxRequestBytes;
        kestrel.Limits.MinRequestBodyDataRate = new MinDataRate(MinBodyBytesPerSecond, SlowBodyGracePeriod);
        kestrel.Limits.MaxRequestLineSize = MaxRequestLineBytes;
        kestrel.Limits.MaxRequestBufferSize = ReadAheadBytes;
        kestrel.Limits.MaxResponseBufferSize = ResponseBufferBytes;
        kestrel.ConfigureEndpointDefaults(endpoint => endpoint.Use(HalfClosedConnections.Serve).Use(KeepCounted));
        IServiceProvider services = kestrel.ApplicationServices;
        TimeProvider time = services.GetRequiredService<TimeProvider>();
        foreach (ListenAddress address in options.Listen)
        {
            address.Apply(kestrel, services.GetRequiredService<PemCertificate>().Apply, listener => listener.Use(next => CleartextHttp2.Serve(next, time)));
        }
    }
}
