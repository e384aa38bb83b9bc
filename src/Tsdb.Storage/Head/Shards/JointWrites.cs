using Tsdb.Model.Samples;
using Tsdb.Model.Writing;

namespace Tsdb.Storage.Head.Shards;

/// <summary>
/// Gives all WAL records of a batch one sequence number, and tracks until when some are not durable, so that a replica can get them together. Thread-safe.
/// </summary>
/// <remarks>
/// A joint write locks its shards together, so such writes take turns. That costs nothing beside a replica, which applies on one thread anyway. They are
/// therefore off until the first replica connects, except for <see cref="WideWrites"/>.
/// </remarks>
/// <param name="shards">All shards.</param>
/// <param name="sequence">The counter of their writes.</param>
internal sealed class JointWrites(Shard[] shards, SequenceCounter sequence)
{
    private readonly Lock _gate = new(); // taken inside the shard locks
    private readonly Queue<PendingWrite> _pending = []; // guarded by _gate
    private volatile bool _isEnabled;

    public bool IsEnabled => _isEnabled;

    public SequenceNumber LastSequence => sequence.Last;

    /// <summary>The highest sequence number up to which no joint write waits for an fsync.</summary>
    public SequenceNumber DurableThrough
    {
        get
        {
            lock (_gate)
            {
                return FirstPending() is { } first ? new SequenceNumber(first.Sequence.Value - 1) : sequence.Last;
            }
        }
    }

    public void Enable() => _isEnabled = true;

    /// <summary>Calls an action that appends a batch with the given sequence number, while all shards of the batch are locked.</summary>
    public void Run(WriteBatch batch, Action<SequenceNumber> append)
    {
        Shard[] involved = Array.FindAll(shards, shard => !batch.Shards[shard.Index].IsEmpty);
        LockFrom(0);

        void LockFrom(int index)
        {
            if (index < involved.Length)
            {
                involved[index].Exclusively(() => LockFrom(index + 1));
                return;
            }

            PendingWrite write = Begin();
            try
            {
                append(write.Sequence);
            }
            finally
            {
                write.Ends.SetResult(Array.ConvertAll(involved, shard => (shard, shard.LogPosition)));
            }
        }
    }

    /// <summary>Completes when <see cref="DurableThrough"/> may have advanced. Requests the fsyncs, which the writer may not have asked for.</summary>
    public async Task SyncFirstAsync()
    {
        PendingWrite? first;
        lock (_gate)
        {
            first = FirstPending();
        }

        if (first is not null)
        {
            (Shard Shard, long Position)[] ends = await first.Ends.Task.ConfigureAwait(false);
            await Task.WhenAll(ends.Select(end => end.Shard.WaitAsync(end.Position, Durability.Always, CancellationToken.None).AsTask()))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    // A write to a failed disk is never acknowledged, and must not hold back the records of the other shards.
    private static bool IsSettled((Shard Shard, long Position) end) => end.Shard.SyncedPosition >= end.Position || end.Shard.WalOutage is not null;

    private PendingWrite Begin()
    {
        lock (_gate)
        {
            FirstPending(); // keeps the queue short while no replica reads
            var write = new PendingWrite(sequence.Next(), new(TaskCreationOptions.RunContinuationsAsynchronously));
            _pending.Enqueue(write);
            return write;
        }
    }

    private PendingWrite? FirstPending()
    {
        while (_pending.TryPeek(out PendingWrite? first))
        {
            if (!first.Ends.Task.IsCompleted || !Array.TrueForAll(first.Ends.Task.GetAwaiter().GetResult(), IsSettled))
            {
                return first;
            }

            _pending.Dequeue();
        }

        return null;
    }

    /// <param name="Sequence">Its number.</param>
    /// <param name="Ends">Where it ends in each WAL, once it is logged.</param>
    private sealed record PendingWrite(SequenceNumber Sequence, TaskCompletionSource<(Shard Shard, long Position)[]> Ends);
}
