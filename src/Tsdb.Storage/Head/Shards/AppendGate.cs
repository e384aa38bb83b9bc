namespace Tsdb.Storage.Head.Shards;

/// <summary>Lets any number of appends run together, and can make them wait. Thread-safe.</summary>
internal sealed class AppendGate
{
    private readonly Lock _pause = new();
    private int _isPaused;
    private int _running;

    /// <summary>Starts an append, which <see cref="Leave"/> must follow.</summary>
    public void Enter()
    {
        Interlocked.Increment(ref _running);
        if (Volatile.Read(ref _isPaused) == 1)
        {
            Leave();
            lock (_pause)
            {
                Interlocked.Increment(ref _running);
            }
        }
    }

    public void Leave() => Interlocked.Decrement(ref _running);

    /// <summary>Calls an action while no append is running.</summary>
    public void Pause(Action action)
    {
        lock (_pause)
        {
            Interlocked.Exchange(ref _isPaused, 1);
            try
            {
                SpinWait.SpinUntil(() => Volatile.Read(ref _running) == 0);
                action();
            }
            finally
            {
                Volatile.Write(ref _isPaused, 0);
            }
        }
    }
}
