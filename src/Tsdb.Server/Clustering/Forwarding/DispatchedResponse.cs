using System.IO.Pipelines;
using Microsoft.AspNetCore.Http.Features;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Cluster.Forwarding;

namespace Tsdb.Server.Clustering.Forwarding;

/// <summary>The response features of a forwarded request: flushed data is sent to the forwarding node. Not thread-safe.</summary>
internal sealed class DispatchedResponse : PipeWriter, IHttpResponseFeature, IHttpResponseBodyFeature, IHttpRequestLifetimeFeature, IDisposable
{
    private readonly IResponseWriter _node;
    private readonly Func<bool> _isFailover;
    private readonly CancellationTokenSource _aborted = new(); // not disposed: a stream may abort later, and it has no timer or handle
    private readonly CancellationTokenRegistration _cancellation;
    private readonly PooledBytes _unflushed = new(capacity: 4 << 10);
    private readonly Stack<(Func<object, Task> Callback, object State)> _onStarting = [];
    private readonly Stack<(Func<object, Task> Callback, object State)> _onCompleted = [];

    /// <summary>Adds itself to the features of a request.</summary>
    /// <param name="features">The features.</param>
    /// <param name="node">Receives the response.</param>
    /// <param name="isFailover">Returns true if a failover caused the response.</param>
    /// <param name="cancellationToken">Canceled when the forwarding node cancels the request.</param>
    public DispatchedResponse(IFeatureCollection features, IResponseWriter node, Func<bool> isFailover, CancellationToken cancellationToken)
    {
        _node = node;
        _isFailover = isFailover;
        _cancellation = cancellationToken.Register(Abort);
        RequestAborted = _aborted.Token;
        Body = Stream = AsStream(leaveOpen: true);
        features.Set<IHttpResponseFeature>(this);
        features.Set<IHttpResponseBodyFeature>(this);
        features.Set<IHttpRequestLifetimeFeature>(this);
    }

    /// <inheritdoc/>
    public int StatusCode { get; set; } = StatusCodes.Status200OK;

    /// <inheritdoc/>
    public string? ReasonPhrase { get; set; }

    /// <inheritdoc/>
    public IHeaderDictionary Headers { get; set; } = new HeaderDictionary();

    /// <inheritdoc/>
    public Stream Body { get; set; }

    /// <inheritdoc/>
    public bool HasStarted { get; private set; }

    /// <inheritdoc/>
    public Stream Stream { get; }

    /// <inheritdoc/>
    public PipeWriter Writer => this;

    /// <inheritdoc/>
    public CancellationToken RequestAborted { get; set; }

    /// <summary>True if the response was aborted, and must not appear complete to the client.</summary>
    public bool IsAborted => _aborted.IsCancellationRequested;

    /// <inheritdoc/>
    public override bool CanGetUnflushedBytes => true;

    /// <inheritdoc/>
    public override long UnflushedBytes => _unflushed.Length;

    /// <inheritdoc/>
    public void OnStarting(Func<object, Task> callback, object state) => _onStarting.Push((callback, state));

    /// <inheritdoc/>
    public void OnCompleted(Func<object, Task> callback, object state) => _onCompleted.Push((callback, state));

    /// <summary>Runs the <see cref="OnCompleted"/> callbacks, which release the request's resources.</summary>
    public Task NotifyCompletedAsync() => RunAsync(_onCompleted);

    /// <inheritdoc/>
    public void Abort() => _aborted.Cancel();

    /// <inheritdoc/>
    public void DisableBuffering()
    {
    }

    /// <inheritdoc/>
    public Task StartAsync(CancellationToken cancellationToken = default) => HasStarted ? Task.CompletedTask : FlushAsync(cancellationToken).AsTask();

    /// <inheritdoc/>
    public Task SendFileAsync(string path, long offset, long? count, CancellationToken cancellationToken = default) =>
        SendFileFallback.SendFileAsync(Stream, path, offset, count, cancellationToken);

    /// <inheritdoc/>
    Task IHttpResponseBodyFeature.CompleteAsync() => FlushAsync().AsTask();

    /// <inheritdoc/>
    public override void Advance(int bytes) => _unflushed.Advance(bytes);

    /// <inheritdoc/>
    public override Memory<byte> GetMemory(int sizeHint = 0) => _unflushed.GetMemory(sizeHint);

    /// <inheritdoc/>
    public override Span<byte> GetSpan(int sizeHint = 0) => _unflushed.GetSpan(sizeHint);

    /// <inheritdoc/>
    public override async ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        bool isFirst = !HasStarted;
        if (isFirst)
        {
            await RunAsync(_onStarting);
            HasStarted = true;
            _node.Start(new ForwardedResponse(
                StatusCode, [.. from header in Headers from value in header.Value select KeyValuePair.Create(header.Key, value)], _isFailover()));
        }

        try
        {
            if (!IsAborted && (isFirst || _unflushed.Length > 0))
            {
                await using CancellationTokenRegistration cancellation = cancellationToken.Register(Abort);
                await _node.WriteAsync(_unflushed.Memory, _aborted.Token);
            }
        }
        catch (Exception error) when (error is IOException or InvalidOperationException or OperationCanceledException)
        {
            Abort(); // as Kestrel does when the client disconnects
            cancellationToken.ThrowIfCancellationRequested();
        }

        _unflushed.SetLength(0);
        return new FlushResult(isCanceled: false, isCompleted: IsAborted);
    }

    /// <inheritdoc/>
    public override void CancelPendingFlush() => Abort();

    /// <inheritdoc/>
    public override void Complete(Exception? exception = null)
    {
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _cancellation.Dispose();
        _unflushed.Dispose();
    }

    private static async Task RunAsync(Stack<(Func<object, Task> Callback, object State)> callbacks)
    {
        while (callbacks.TryPop(out (Func<object, Task> Callback, object State) next))
        {
            await next.Callback(next.State);
        }
    }
}
