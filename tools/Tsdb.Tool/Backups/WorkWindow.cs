namespace Tsdb.Tool.Backups;

/// <summary>Runs work with bounded concurrency and delivers the results in submission order. Used by one caller.</summary>
/// <param name="maxConcurrency">The maximum number of items in flight.</param>
/// <param name="onResult">Consumes the results sequentially.</param>
/// <param name="cancellationToken">Ends all work.</param>
internal sealed class WorkWindow<T>(int maxConcurrency, Action<T> onResult, CancellationToken cancellationToken) : IAsyncDisposable
{
    private readonly Queue<Task<T>> _inFlight = new();
    private readonly CancellationTokenSource _stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);

    /// <summary>Starts work as soon as a slot is free. Rethrows failures of earlier work.</summary>
    public async Task StartAsync(Func<CancellationToken, Task<T>> work)
    {
        if (_inFlight.Count == maxConcurrency)
        {
            onResult(await _inFlight.Dequeue());
        }

        _inFlight.Enqueue(Task.Run(() => work(_stop.Token), _stop.Token));
    }

    /// <summary>Waits for all work.</summary>
    public async Task CompleteAsync()
    {
        while (_inFlight.TryDequeue(out Task<T>? next))
        {
            onResult(await next);
        }
    }

    /// <summary>Cancels the work in flight and waits for it.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        foreach (Task task in _inFlight)
        {
            await task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        _stop.Dispose();
    }
}
