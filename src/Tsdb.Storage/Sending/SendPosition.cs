using Tsdb.Model.Placement;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Sending;

/// <summary>What is left to send to a receiver: the WAL from a position, and the stored samples that are <see cref="Owed"/> for the WAL before it.</summary>
/// <param name="Wal">The next record in each shard's WAL; null if that is unknown.</param>
/// <param name="TimeNs">With WAL positions, a time before which every write is sent or owed. Without, the first timestamp that is left to send.</param>
/// <param name="Shards">The virtual shards that the group owned there; null for all.</param>
internal sealed record SendPosition(IReadOnlyList<WalPosition>? Wal, long TimeNs, ShardSet? Shards)
{
    /// <summary>
    /// How far sending goes back where the exact position is unknown. It covers the normal lag of another node, and the time from a sample's timestamp to its
    /// write.
    /// </summary>
    public const long OverlapNs = 120_000_000_000;

    public OwedRanges Owed { get; init; } = OwedRanges.None;

    /// <summary>The time of the first write that became owed; meaningless if nothing is.</summary>
    public long OwedSinceNs { get; init; }

    /// <summary>A time before which every write has been sent.</summary>
    public long SentBeforeNs => Owed.IsEmpty ? TimeNs : Math.Min(OwedSinceNs, TimeNs);

    /// <summary>Converts WAL positions to the timestamp from which to send instead.</summary>
    public SendPosition ByTime() => this with { Wal = null, TimeNs = TimeNs - OverlapNs };

    /// <summary>Returns true if the same samples are left to send. The times of an idle endpoint advance without being worth a write to disk.</summary>
    public bool IsEquivalentTo(SendPosition other) => Equals(Shards, other.Shards) && Owed == other.Owed
        && (Wal is null ? other.Wal is null && TimeNs == other.TimeNs : other.Wal is not null && Wal.SequenceEqual(other.Wal));
}
