using System.Buffers.Binary;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Replication;

/// <summary>
/// Records a replica's position in its primary's WAL in the replica's own WAL, so that one fsync makes both the samples and the position durable. Not
/// thread-safe; the caller syncs the WAL after each <see cref="Append"/>.
/// </summary>
/// <remarks>
/// A marker is appended only to the shards that were written (shard 0 if none was), and lists the last marker of every shard: it is valid if all of those
/// survived. Only the newest marker can be incomplete after a crash, so recovery needs the last two of each shard (docs/formats/wal.md#wal).
/// </remarks>
/// <param name="shards">All shards.</param>
/// <param name="firstId">An id that no earlier marker has; later ids increment it.</param>
internal sealed class PositionMarkers(Shard[] shards, ulong firstId)
{
    private readonly long[] _marked = Array.ConvertAll(shards, shard => shard.LogPosition);
    private readonly ulong[] _lastIds = new ulong[shards.Length]; // 0: the shard has no marker that a later one depends on
    private ulong _nextId = firstId;

    /// <summary>Returns the positions whose markers, and everything before them, survived.</summary>
    public static IEnumerable<byte[]> Recover(RecoveredWal wal) =>
        from shard in wal.Shards
        from marker in shard.PositionMarks
        where ShardCountOf(marker) == wal.Shards.Count && wal.Shards.Index().All(other => IsSatisfied(marker, other.Index, other.Item.PositionMarks))
        select marker[OffsetOf(wal.Shards.Count)..];

    /// <summary>Appends a position that covers only what was appended before this call.</summary>
    public void Append(ReadOnlySpan<byte> position)
    {
        // The records of this position may all precede the previous marker, since they are applied concurrently.
        Shard[] written = Array.FindAll(shards, shard => shard.LogPosition != _marked[shard.Index]) is [_, ..] some ? some : [shards[0]];
        ulong id = _nextId++;
        Array.ForEach(written, shard => _lastIds[shard.Index] = id);
        byte[] marker = new byte[OffsetOf(shards.Length) + position.Length];
        marker[0] = MarkPayload.Position;
        BinaryPrimitives.WriteUInt16LittleEndian(marker.AsSpan(1), (ushort)shards.Length);
        for (int i = 0; i < shards.Length; i++)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(marker.AsSpan(OffsetOf(i)), _lastIds[i]);
        }

        position.CopyTo(marker.AsSpan(OffsetOf(shards.Length)));
        foreach (Shard shard in written)
        {
            shard.Exclusively(() =>
            {
                shard.Mark(default, new MarkPayload(marker));
                _marked[shard.Index] = shard.LogPosition;
            });
        }
    }

    /// <summary>Call after the position was saved elsewhere, so that later markers do not depend on earlier ones, which a flush may remove.</summary>
    public void Reset() => Array.Clear(_lastIds);

    private static int OffsetOf(int shard) => 1 + sizeof(ushort) + (shard * sizeof(ulong));

    private static int ShardCountOf(byte[] marker) => BinaryPrimitives.ReadUInt16LittleEndian(marker.AsSpan(1));

    private static ulong IdOf(byte[] marker, int shard) => BinaryPrimitives.ReadUInt64LittleEndian(marker.AsSpan(OffsetOf(shard)));

    private static bool IsSatisfied(byte[] marker, int shard, IReadOnlyList<byte[]> found) =>
        IdOf(marker, shard) is var id && (id == 0 || found.Any(other => ShardCountOf(other) > shard && IdOf(other, shard) == id));
}
