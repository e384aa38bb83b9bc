namespace Tsdb.Storage.Wal.Writing;

/// <summary>The waiters for WAL positions. Guarded by the queue's lock; completed outside it.</summary>
internal sealed class WalWaiters
{
    private readonly List<(long Position, TaskCompletionSource Done)> _waiters = [];

    /// <summary>Adds a waiter for <paramref name="position"/>.</summary>
    public Task Add(long position)
    {
        // Run continuations asynchronously, so that the flusher can start the next group.
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _waiters.Add((position, done));
        return done.Task;
    }

    /// <summary>Returns true if there is a waiter at or before <paramref name="position"/>.</summary>
    public bool HasAnyUpTo(long position)
    {
        foreach ((long wanted, _) in _waiters)
        {
            if (wanted <= position)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Moves the waiters at or before <paramref name="position"/> to <paramref name="reached"/>.</summary>
    public void TakeUpTo(long position, List<TaskCompletionSource> reached)
    {
        int kept = 0;
        for (int i = 0; i < _waiters.Count; i++)
        {
            if (_waiters[i].Position <= position)
            {
                reached.Add(_waiters[i].Done);
            }
            else
            {
                _waiters[kept++] = _waiters[i];
            }
        }

        _waiters.RemoveRange(kept, _waiters.Count - kept);
    }
}
