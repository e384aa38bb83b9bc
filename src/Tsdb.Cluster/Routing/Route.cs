using Tsdb.Model.Placement;
using Tsdb.Storage.Postings;

namespace Tsdb.Cluster.Routing;

/// <summary>Where a series is stored: the virtual shard of its row, and the WAL shard and slot that an owner last reported for it.</summary>
/// <param name="Bits">
/// From the top: 15 bits of <see cref="Owner"/>, 6 of <see cref="Writer"/>, 1 of <see cref="FollowsRow"/>, 10 of <see cref="Shard"/>, 32 of <see cref="Slot"/>.
/// </param>
internal readonly record struct Route(ulong Bits)
{
    private const int ShardShift = 32;
    private const int WriterShift = 43;
    private const int OwnerShift = 49;
    private const ulong ShardBits = (VirtualShard.Count - 1UL) << ShardShift;
    private const ulong FollowsRowBit = 1UL << 42;

    /// <summary>True if an earlier <see cref="RowPlacement"/> has the series in another virtual shard.</summary>
    public bool FollowsRow => (Bits & FollowsRowBit) != 0;

    /// <summary>The <see cref="KnownOwner.Tag"/> of the database in which the slot is valid; 0 for none.</summary>
    public uint Owner => (uint)(Bits >> OwnerShift);

    public VirtualShard Shard => new((ushort)((Bits >> ShardShift) % VirtualShard.Count));

    public int Writer => (int)((Bits >> WriterShift) % (1 << (OwnerShift - WriterShift)));

    public uint Slot => (uint)Bits;

    /// <summary>Returns the route of a series whose slot is unknown, by its labels in stored form.</summary>
    public static Route Of(ReadOnlySpan<byte> labels) =>
        new Route(SeriesPlacement.FollowsRow(labels) ? FollowsRowBit : 0).To(SeriesPlacement.VirtualShardOf(labels, RowPlacement.ByRow));

    /// <summary>Returns the route with another virtual shard.</summary>
    public Route To(VirtualShard shard) => new((Bits & ~ShardBits) | ((ulong)shard.Value << ShardShift));

    /// <summary>Returns the route with a known slot. It is unchanged if the owner's tag does not fit, so that the labels are sent.</summary>
    /// <param name="owner">The database.</param>
    /// <param name="writer">The WAL shard; null for that of the virtual shard.</param>
    /// <param name="slot">The slot in it.</param>
    public Route At(KnownOwner owner, int? writer, uint slot)
    {
        ulong place = ((ulong)(writer ?? SeriesPlacement.ShardOf(Shard, owner.Writers)) << WriterShift) | slot;
        return owner.Tag <= short.MaxValue ? new Route(((ulong)owner.Tag << OwnerShift) | (Bits & (ShardBits | FollowsRowBit)) | place) : this;
    }
}
