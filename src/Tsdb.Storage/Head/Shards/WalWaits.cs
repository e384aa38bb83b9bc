using Tsdb.Model.Writing;

namespace Tsdb.Storage.Head.Shards;

/// <summary>Waits until writes have their durability. A lone write syncs on its own thread, which saves two wake-ups. Thread-safe.</summary>
/// <remarks>
/// A caller that starts many writes before it awaits them looks lone for as long as each one blocks. So only a wait that the flusher has served, and that no
/// other has overlapped, allows blocking, and only for a limited time in total. A disk that needs that long for one fsync thus blocks no writer. At most one
/// thread is blocked at a time. See docs/decisions/0155-lone-writes.md.
/// </remarks>
/// <param name="shards">All shards.</param>
/// <param name="time">Measures the waits.</param>
internal sealed class WalWaits(Shard[] shards, TimeProvider time)
{
    private static readonly TimeSpan MaxBlocking = TimeSpan.FromMilliseconds(20);

    private readonly Lock _gate = new(); // guards the next three; innermost
    private int _waiting; // only the waits that may block
    private bool _haveOverlapped;
    private TimeSpan _blockingLeft;

    // Any other thread may run a UI or a game loop, even without a context.
    private static bool MayBlockThread =>
        Thread.CurrentThread.IsThreadPoolThread && SynchronizationContext.Current is null && TaskScheduler.Current == TaskScheduler.Default;

    /// <summary>Completes when everything appended from a batch has a durability.</summary>
    public Task WaitAsync(WriteBatch batch, Durability durability, CancellationToken cancellationToken) =>
        WaitAsync(shard => batch.Shards[shard.Index].LogPosition, durability, cancellationToken);

    /// <summary>Completes when every earlier append is on disk.</summary>
    public Task SyncAsync(CancellationToken cancellationToken) => WaitAsync(static shard => shard.LogPosition, Durability.Always, cancellationToken);

    // Each wait that completes while it has a continuation wakes a thread. The one that started last usually ends last, so it is awaited first.
    private static async Task WaitAllAsync(List<Task> waits)
    {
        for (int i = waits.Count - 1; i >= 0; i--)
        {
            await waits[i].ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await Task.WhenAll(waits).ConfigureAwait(false);
    }

    private Task WaitAsync(Func<Shard, long> positionIn, Durability durability, CancellationToken cancellationToken)
    {
        bool mayBlock = durability == Durability.Always && !cancellationToken.CanBeCanceled && MayBlockThread; // an fsync cannot be canceled
        if (mayBlock && FindOnlyUnsynced(positionIn) is { } only)
        {
            return SyncAsync(only, positionIn(only));
        }

        // Start all waits before awaiting any, so that the shards fsync concurrently.
        var waits = new List<Task>(shards.Length);
        foreach (Shard shard in shards)
        {
            long position = positionIn(shard);
            if (position > 0)
            {
                waits.Add(shard.WaitAsync(position, durability, CancellationToken.None).AsTask());
            }
        }

        return WaitAllAsync(waits).WaitAsync(cancellationToken);
    }

    private Shard? FindOnlyUnsynced(Func<Shard, long> positionIn)
    {
        Shard? only = null;
        int count = 0;
        foreach (Shard shard in shards)
        {
            if (positionIn(shard) > shard.SyncedPosition)
            {
                only = shard;
                count++;
            }
        }

        return count == 1 ? only : null;
    }

    private async Task SyncAsync(Shard shard, long position)
    {
        long started = time.GetTimestamp();
        bool blocks = Enter();
        try
        {
            if (blocks)
            {
                shard.CommitHereIfIdle();
            }

            await shard.WaitAsync(position, Durability.Always, CancellationToken.None).ConfigureAwait(false);
        }
        finally
        {
            Leave(blocks, time.GetElapsedTime(started));
        }
    }

    // Returns true if the wait may block.
    private bool Enter()
    {
        lock (_gate)
        {
            _waiting++;
            _haveOverlapped = _waiting > 1;
            return !_haveOverlapped && _blockingLeft > TimeSpan.Zero;
        }
    }

    private void Leave(bool hasBlocked, TimeSpan elapsed)
    {
        lock (_gate)
        {
            _waiting--;
            TimeSpan allowed = hasBlocked ? _blockingLeft : MaxBlocking;
            _blockingLeft = _haveOverlapped ? TimeSpan.Zero : allowed - elapsed;
        }
    }
}
