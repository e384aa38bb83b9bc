namespace Tsdb.Model.Time;

/// <summary>Runs a health probe that may hang, one at a time, without making its callers wait for a slow one. Thread-safe.</summary>
/// <remarks>It uses real time, as the health check service does: an application's fake clock must not block it.</remarks>
/// <param name="probe">The probe.</param>
/// <param name="initial">The result until a probe has ended.</param>
/// <param name="timedOut">The result of a probe that takes more than 10 s, which is enough for a client to abandon one node that hangs.</param>
internal sealed class BackgroundProbe<T>(Func<CancellationToken, Task<T>> probe, T initial, T timedOut)
{
    private readonly TimeSpan _maxWait = TimeSpan.FromMilliseconds(500); // Kubernetes waits 1 s for the whole response
    private readonly TimeSpan _timeout = TimeSpan.FromSeconds(10);
    private readonly Lock _gate = new();
    private Task<T> _previous = Task.FromResult(initial); // guarded by _gate, as are the next two
    private Task<T> _current = Task.FromResult(initial);
    private Task _deadline = Task.CompletedTask;
    private volatile bool _wasSlow;

    /// <summary>Returns a new result while probes are fast, and otherwise that of the last probe that has ended.</summary>
    public async Task<T> ReadAsync(CancellationToken cancellationToken)
    {
        Task<T> previous, current;
        Task deadline;
        lock (_gate)
        {
            if (_current.IsCompleted)
            {
                _deadline = Task.Delay(_wasSlow ? TimeSpan.Zero : _maxWait, CancellationToken.None);
                (_previous, _current) = (_current, Task.Run(RunAsync, CancellationToken.None));
            }

            (previous, current, deadline) = (_previous, _current, _deadline);
        }

        await Task.WhenAny(current, deadline).WaitAsync(cancellationToken).ConfigureAwait(false);
        return await (current.IsCompleted ? current : previous).ConfigureAwait(false);
    }

    private async Task<T> RunAsync()
    {
        long started = TimeProvider.System.GetTimestamp();
        using var stop = new CancellationTokenSource(_timeout);
        try
        {
            return await probe(stop.Token).WaitAsync(stop.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return timedOut;
        }
        finally
        {
            _wasSlow = TimeProvider.System.GetElapsedTime(started) > _maxWait;
        }
    }
}
