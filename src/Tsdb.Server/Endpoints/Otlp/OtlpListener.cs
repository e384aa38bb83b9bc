using Microsoft.AspNetCore.Server.Kestrel.Core;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Endpoints.Otlp;

/// <summary>Listens where OpenTelemetry's SDKs send metrics when nobody tells them otherwise: some over gRPC, which is HTTP/2, others over HTTP/1.1.</summary>
/// <remarks>Either port serves metrics alone, and has them answered by the server's own requests.</remarks>
internal sealed class OtlpListener : IHostedLifecycleService, IDisposable
{
    private readonly ServerOptions _options;
    private readonly OtlpPortMetrics _metrics;
    private readonly OtlpPort _grpc;
    private readonly OtlpPort _http;
    private RequestDelegate? _requests; // set while the server is put together

    /// <summary>Makes one that does not listen yet.</summary>
    public OtlpListener(ServerOptions options, IServiceProvider services)
    {
        _options = options;
        _metrics = ActivatorUtilities.CreateInstance<OtlpPortMetrics>(services);
        _grpc = ActivatorUtilities.CreateInstance<OtlpPort>(services, "gRPC", HttpProtocols.Http2, (RequestDelegate)AnswerGrpcAsync);
        _http = ActivatorUtilities.CreateInstance<OtlpPort>(services, "HTTP", HttpProtocols.Http1, (RequestDelegate)AnswerHttpAsync);
    }

    /// <summary>Where it takes gRPC; null for nowhere.</summary>
    public string? GrpcAddress => _grpc.Address;

    /// <summary>Where it takes HTTP; null for nowhere.</summary>
    public string? HttpAddress => _http.Address;

    /// <summary>Learns what serves the server's own requests.</summary>
    public RequestDelegate Follow(RequestDelegate requests) => _requests = requests;

    /// <summary>Begins to listen, once the server does.</summary>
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

    /// <summary>Ends listening while the server still answers.</summary>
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
    private Task AnswerGrpcAsync(HttpContext context) => HttpProtocol.IsHttp2(context.Request.Protocol)
        ? _metrics.MeasureAsync(context, isGrpc: true, call => OtlpGrpcCall.AnswerAsync(call, _requests!))
        : AnswerHttpAsync(context);

    private Task AnswerHttpAsync(HttpContext context) => _metrics.MeasureAsync(context, isGrpc: false, ServeHttpAsync);

    private async Task<int> ServeHttpAsync(HttpContext context)
    {
        if (context.Request.Path == OtlpMetricsEndpoint.Path)
        {
            await _requests!(context);
        }
        else
        {
            // SDKs that send traces or logs, too, print this.
            context.Response.StatusCode = StatusCodes.Status404NotFound;
            await context.Response.WriteAsync($"{context.Request.Path} is not served here, only {OtlpMetricsEndpoint.Path}.\n", context.RequestAborted);
        }

        return context.Response.StatusCode;
    }
}
