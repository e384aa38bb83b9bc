using Microsoft.AspNetCore.Server.Kestrel.Core;
using Tsdb.AspNetCore.Endpoints.Otlp;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Endpoints.Otlp;

/// <summary>Listens on the default ports of the OpenTelemetry SDKs: one for gRPC (HTTP/2) and one for HTTP/1.1.</summary>
/// <remarks>Both ports serve only metrics, and pass requests to the server's HTTP pipeline.</remarks>
internal sealed class OtlpListener : IHostedLifecycleService, IDisposable
{
    private readonly ServerOptions _options;
    private readonly OtlpPortMetrics _metrics;
    private readonly OtlpPort _grpc;
    private readonly OtlpPort _http;
    private RequestDelegate? _requests; // set while the application is built

    public OtlpListener(ServerOptions options, IServiceProvider services)
    {
        _options = options;
        _metrics = ActivatorUtilities.CreateInstance<OtlpPortMetrics>(services);
        _grpc = ActivatorUtilities.CreateInstance<OtlpPort>(services, "gRPC", HttpProtocols.Http2, (RequestDelegate)HandleGrpcAsync);
        _http = ActivatorUtilities.CreateInstance<OtlpPort>(services, "HTTP", HttpProtocols.Http1, (RequestDelegate)HandleHttpAsync);
    }

    /// <summary>The gRPC address; null if not listening.</summary>
    public string? GrpcAddress => _grpc.Address;

    /// <summary>The HTTP address; null if not listening.</summary>
    public string? HttpAddress => _http.Address;

    /// <summary>Captures the server's HTTP pipeline.</summary>
    public RequestDelegate CapturePipeline(RequestDelegate requests) => _requests = requests;

    /// <summary>Starts listening, after the main server has started.</summary>
    public async Task StartedAsync(CancellationToken cancellationToken)
    {
        if (_options.Otlp.Listen is not { } address)
        {
            return;
        }

        await _grpc.StartAsync(address, cancellationToken);
        if (address.Next() is { } next)
        {
            await _http.StartAsync(next, cancellationToken);
        }
    }

    /// <summary>Stops listening while the main server is still running.</summary>
    public Task StoppingAsync(CancellationToken cancellationToken) => Task.WhenAll(_grpc.StopAsync(cancellationToken), _http.StopAsync(cancellationToken));

    /// <inheritdoc/>
    public void Dispose()
    {
        _grpc.Dispose();
        _http.Dispose();
    }

    /// <inheritdoc/>
    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    // gRPC needs the trailers of HTTP/2, and an encrypted port also accepts HTTP/1.1.
    private Task HandleGrpcAsync(HttpContext context) => HttpProtocol.IsHttp2(context.Request.Protocol)
        ? _metrics.MeasureAsync(context, isGrpc: true, call => OtlpGrpcCall.RespondAsync(call, _requests!))
        : HandleHttpAsync(context);

    private Task HandleHttpAsync(HttpContext context) => _metrics.MeasureAsync(context, isGrpc: false, ServeHttpAsync);

    private async Task<int> ServeHttpAsync(HttpContext context)
    {
        if (context.Request.Path == OtlpMetricsEndpoint.Path)
        {
            await _requests!(context);
        }
        else
        {
            // SDKs that also send traces or logs print this message.
            context.Response.StatusCode = StatusCodes.Status404NotFound;
            await context.Response.WriteAsync($"Unknown path {context.Request.Path}; only {OtlpMetricsEndpoint.Path} is served.\n", context.RequestAborted);
        }

        return context.Response.StatusCode;
    }
}
