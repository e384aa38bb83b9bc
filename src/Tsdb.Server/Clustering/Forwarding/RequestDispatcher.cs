using System.Diagnostics;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http.Features;
using Tsdb.AspNetCore.Transport;
using Tsdb.Cluster.Forwarding;
using Tsdb.Model.Errors;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Clustering.Forwarding;

/// <summary>Serves forwarded requests in process, while the server is listening for clients. Safe for concurrent use.</summary>
/// <remarks>
/// It wraps Kestrel to obtain the application that the host gives Kestrel. So a forwarded request is authenticated, limited, traced and measured like any
/// other, and a graceful shutdown waits for it.
/// </remarks>
internal sealed class RequestDispatcher(IServer kestrel, ServerOptions options) : IServer, IRequestDispatcher
{
    private static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(1);

    private readonly string _scheme = options.Listen.Any(address => address.IsHttps) ? Uri.UriSchemeHttps : Uri.UriSchemeHttp;
    private readonly TaskCompletionSource _drained = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Func<IFeatureCollection, DispatchedResponse, Task>? _application; // null unless the server is running
    private int _inFlight;

    /// <inheritdoc/>
    public IFeatureCollection Features => kestrel.Features;

    /// <inheritdoc/>
    public async Task StartAsync<TContext>(IHttpApplication<TContext> application, CancellationToken cancellationToken)
        where TContext : notnull
    {
        await kestrel.StartAsync(application, cancellationToken);
        _inFlight = 1; // released by StopAsync, so that the count reaches 0 only during shutdown
        _application = (features, response) => RunAsync(application, features, response);
    }

    /// <inheritdoc/>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        bool wasRunning = Interlocked.Exchange(ref _application, null) is not null;
        await kestrel.StopAsync(cancellationToken);
        if (wasRunning)
        {
            Leave();
            await _drained.Task.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        // The service provider disposes Kestrel.
    }

    /// <inheritdoc/>
    public async Task DispatchAsync(
        ForwardedRequest request, IAsyncEnumerable<ReadOnlyMemory<byte>> body, IResponseWriter response, CancellationToken cancellationToken)
    {
        Func<IFeatureCollection, DispatchedResponse, Task> application =
            _application ?? throw new UnavailableException("The server is starting or stopping.", RetryAfter);
        var forwarded = new ForwardedFeature();
        FeatureCollection features = RequestHead.ToFeatures(request, _scheme, options.Http.PathPrefix);
        features.Set(forwarded);
        using var dispatched = new DispatchedResponse(features, response, () => forwarded.IsFailover || _application is null, cancellationToken);
        var supplied = new SuppliedBody(features, body, options.Http.MaxRequestBytes);
        Interlocked.Increment(ref _inFlight);
        try
        {
            await application(features, dispatched);
        }
        finally
        {
            Leave();
            await supplied.ReleaseAsync();
        }

        if (dispatched.IsAborted)
        {
            throw new UnavailableException("The response was aborted.", RetryAfter);
        }
    }

    private static async Task RunAsync<TContext>(IHttpApplication<TContext> application, IFeatureCollection features, DispatchedResponse response)
        where TContext : notnull
    {
        Activity.Current = null; // the trace parent comes from the request's headers, not from the gRPC call
        TContext context = application.CreateContext(features);
        try
        {
            await application.ProcessRequestAsync(context);
            await response.FlushAsync();
        }
        finally
        {
            await response.NotifyCompletedAsync();
            application.DisposeContext(context, exception: null);
        }
    }

    private void Leave()
    {
        if (Interlocked.Decrement(ref _inFlight) == 0)
        {
            _drained.TrySetResult();
        }
    }
}
