using Tsdb.Model.Samples;
using Tsdb.Model.Writing;

namespace Tsdb.Storage.Head.Shards;

/// <summary>Orders the writes that log <see cref="WriteIntents"/>, and tracks which of them are durable in all shards. Thread-safe.</summary>
/// <param name="shards">All shards.</param>
/// <param name="joint">Gives each write one sequence number, by which recovery sees whether a shard has its part.</param>
internal sealed class WideWrites(Shard[] shards, JointWrites joint)
{
    private readonly Lock _gate = new(); // taken outside the shard locks
    private SequenceNumber _durableThrough;
    private (SequenceNumber Sequence, long[] Ends)? _next; // becomes durable when the WALs are synced up to these positions

    /// <summary>Calls an action that appends a batch with the given sequence number and intents.</summary>
    public void Run(WriteBatch batch, WriteIntents intents, Action<SequenceNumber, WriteIntents> append)
    {
        lock (_gate)
        {
            if (_next is { } next && Array.TrueForAll(shards, shard => shard.SyncedPosition >= next.Ends[shard.Index]))
            {
                (_durableThrough, _next) = (next.Sequence, null);
            }

            joint.Run(batch, sequence =>
            {
                append(sequence, intents with { DurableThrough = _durableThrough });
                _next ??= (sequence, Ends());
            });
        }
    }

    /// <summary>Calls a function while no such write is in progress, so that it finds each in all shards or in none.</summary>
    public T Exclusively<T>(Func<T> function)
    {
        lock (_gate)
        {
            return function();
        }
    }

    /// <summary>Makes these writes durable in all shards. Call before a flush or checkpoint takes the place of a WAL, and so of its intents.</summary>
    /// <exception cref="Model.Errors.UnavailableException">A WAL with such a write is not writable.</exception>
    public void Sync(CancellationToken cancellationToken)
    {
        long[] ends;
        lock (_gate)
        {
            ends = Ends();
        }

        foreach (Shard shard in shards.Where(shard => shard.SyncedPosition < ends[shard.Index]))
        {
            shard.WaitAsync(ends[shard.Index], Durability.Always, cancellationToken).AsTask().GetAwaiter().GetResult();
        }
    }

    private long[] Ends() => Array.ConvertAll(shards, shard => shard.IntentEnd);
}
