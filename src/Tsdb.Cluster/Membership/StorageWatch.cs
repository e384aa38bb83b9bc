using Tsdb.Storage;

namespace Tsdb.Cluster.Membership;

/// <summary>Detects that a node's storage accepts no writes: the disk is full, gone, failing or stalled. Polled by one thread.</summary>
/// <param name="storage">The storage.</param>
/// <param name="time">The clock.</param>
internal sealed class StorageWatch(StorageEngine storage, TimeProvider time)
{
    /// <summary>A disk operation that takes longer than this is an outage.</summary>
    public static readonly TimeSpan StallTimeout = TimeSpan.FromSeconds(6);

    private Task _sync = Task.CompletedTask;
    private long _syncStarted;
    private volatile string? _outage;

    /// <summary>The outage that the last poll found; null if there was none.</summary>
    public string? Outage => _outage;

    /// <summary>True while a full disk keeps the WAL or flushes from writing.</summary>
    public bool IsOutOfSpace => storage.Compaction.Grace.IsOutOfSpace;

    /// <summary>Checks the storage, without waiting for it.</summary>
    public void Poll()
    {
        if (_sync.IsCompleted)
        {
            _ = _sync.Exception; // the storage reports its own failures
            (_sync, _syncStarted) = (storage.SyncAsync(CancellationToken.None).AsTask(), time.GetTimestamp());
        }

        _outage = storage.WriteFailure
            ?? (time.GetElapsedTime(_syncStarted) > StallTimeout ? $"An fsync of the WAL has taken more than {StallTimeout.TotalSeconds} s." : null);
    }
}
