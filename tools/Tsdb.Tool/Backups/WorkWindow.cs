namespace Tsdb.Tool.Backups;

/// <summary>Runs work with bounded concurrency and delivers the results in submission order. Used by one caller.</summary>
/// <param name="width">The maximum number of items in flight.</param>
/// <param name="take">Consumes the results sequentially.</param>
/// <param name="cancellationToken">Ends all work.</param>
internal sealed class WorkWindow<T>(int width, Action<T> take, CancellationToken cancellationToken) : IAsyncDisposable
{
    private readonly Queue<Task<T>> _begun = new();
    private readonly CancellationTokenSource _stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);

    /// <summary>Starts work as soon as a slot is free. Rethrows failures of earlier work.</summary>
    public async Task BeginAsync(Func<CancellationToken, Task<T>> work)
    {
        if (_begun.Count == width)
        {
            take(await _begun.Dequeue());
        }

        _begun.Enqueue(Task.Run(() => work(_stop.Token), _stop.Token));
    }

    /// <summary>Waits for all work.</summary>
    public async Task CompleteAsync()
    {
        while (_begun.TryDequeue(out Task<T>? next))
        {
            take(await next);
        }
    }

    /// <summary>Cancels the work in flight and waits for it.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        foreach (Task task in _begun)
        {
            await task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        _stop.Dispose();
    }
}
