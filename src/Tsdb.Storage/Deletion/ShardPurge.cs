using Tsdb.Model.Placement;

namespace Tsdb.Storage.Deletion;

/// <summary>
/// A link in the chain of deletions of whole virtual shards. A reader keeps the last link from before it started, to learn whether it may have missed samples.
/// Thread-safe.
/// </summary>
/// <param name="shards">The deleted virtual shards.</param>
internal sealed class ShardPurge(ShardSet shards)
{
    private readonly ShardSet _shards = shards;
    private volatile ShardPurge? _next;

    /// <summary>Appends a deletion to the chain.</summary>
    public static void Append(ref ShardPurge last, ShardSet shards)
    {
        var purge = new ShardPurge(shards);
        Interlocked.Exchange(ref last, purge)._next = purge;
    }

    /// <summary>Returns true if series of the virtual shards may have been deleted since this deletion. In another placement, any may be theirs.</summary>
    public bool IsFollowedByPurgeOf(ShardSet read)
    {
        ShardPurge? later = _next;
        while (later is not null && !later._shards.Overlaps(read) && later._shards.Placement.Equals(read.Placement))
        {
            later = later._next;
        }

        return later is not null;
    }
}
