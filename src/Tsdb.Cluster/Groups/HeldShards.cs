using System.Buffers.Binary;
using Tsdb.Cluster.Placement;
using Tsdb.Model.Placement;
using Tsdb.Storage.State;

namespace Tsdb.Cluster.Groups;

/// <summary>The virtual shards in a group's data. It is a state record, so it is reverted and restored together with the samples, unlike the map.</summary>
/// <param name="Complete">Those whose whole history it has received.</param>
/// <param name="Stored">Those of which it may have samples.</param>
/// <param name="MapVersion">The version of the map at the last change.</param>
internal sealed record HeldShards(ShardSet Complete, ShardSet Stored, long MapVersion)
{
    private const int SetBytes = ShardSet.BitmapBytes;

    public static HeldShards Decode(ReadOnlySpan<byte> value) => new(
        ShardSet.FromBitmap(value[..SetBytes]), ShardSet.FromBitmap(value.Slice(SetBytes, SetBytes)),
        BinaryPrimitives.ReadInt64LittleEndian(value[(2 * SetBytes)..]));

    public StateRecord Encode()
    {
        byte[] version = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(version, MapVersion);
        return new StateRecord(StateKind.HeldShards, TenantId.Default, [], [.. Complete.Bitmap, .. Stored.Bitmap, .. version]) { Shard = null };
    }

    /// <summary>Returns the virtual shards that the group owns without their history, unless an operator has accepted that.</summary>
    public ShardSet LackedBy(GroupView group) =>
        group.Owned.Except(Complete).Except(group.Map.ShardsOf(move => move.From == default && move.To == group.Number));

    /// <summary>Describes how the data differs from the map; null if it does not.</summary>
    public string? FindMismatch(GroupView group) =>
        LackedBy(group) is { Count: > 0 } lacked
            ? $"Its data is from map version {MapVersion}, and lacks the virtual shards {lacked}. Put back its newer data, or continue without these samples: "
                + "tsdb cluster rebalance --accept-loss."
        : Stored.Except(group.Expected) is { Count: > 0 } surplus
            ? $"Its data may include the virtual shards {surplus}, which it does not own. Queries skip them; tsdb cluster rebalance --accept-loss deletes them."
        : null;
}
