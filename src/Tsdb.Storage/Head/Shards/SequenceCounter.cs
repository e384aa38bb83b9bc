using Tsdb.Model.Samples;

namespace Tsdb.Storage.Head.Shards;

/// <summary>Allocates the sequence numbers of a data directory. Thread-safe. Each shard allocates under its own lock, so its numbers ascend.</summary>
internal sealed class SequenceCounter
{
    private ulong _last;

    /// <summary>The highest number allocated or observed.</summary>
    public SequenceNumber Last => new(Volatile.Read(ref _last));

    public SequenceNumber Next() => new(Interlocked.Increment(ref _last));

    /// <summary>Ensures that later numbers exceed one found on disk.</summary>
    public void Observe(SequenceNumber seen)
    {
        ulong last = Volatile.Read(ref _last);
        while (seen.Value > last)
        {
            ulong found = Interlocked.CompareExchange(ref _last, seen.Value, last);
            if (found == last)
            {
                return;
            }

            last = found;
        }
    }
}
