namespace Tsdb.Storage.Wal.Writing;

/// <summary>The requested trim of a WAL, and the one in progress. The queue's lock guards it; no continuation runs inside that lock.</summary>
internal sealed class WalTrims
{
    private TaskCompletionSource<bool>? _requested; // shared by the waiters of the next trim
    private TaskCompletionSource<bool>? _taken;

    /// <summary>True if a trim waits for the flusher.</summary>
    public bool IsRequested => _requested is not null;

    /// <summary>The next trim closes the segments before this one.</summary>
    public long FirstSegmentOpen { get; private set; }

    /// <summary>Requests a trim. The result is true when it is done, and false if it has failed.</summary>
    public Task<bool> Request(long firstSegmentOpen)
    {
        FirstSegmentOpen = Math.Max(FirstSegmentOpen, firstSegmentOpen);
        _requested ??= new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        return _requested.Task;
    }

    /// <summary>Starts the requested trim. Returns false if there is none.</summary>
    public bool TryTake()
    {
        (_taken, _requested) = (_requested, null);
        return _taken is not null;
    }

    /// <summary>Completes the trim in progress.</summary>
    public void Complete()
    {
        _taken?.SetResult(true);
        _taken = null;
    }

    /// <summary>Fails both trims.</summary>
    public void Fail()
    {
        _taken?.SetResult(false);
        _requested?.SetResult(false);
        (_taken, _requested) = (null, null);
    }
}
