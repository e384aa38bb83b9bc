using Tsdb.Model.Placement;
using Tsdb.Storage.Postings;

namespace Tsdb.Cluster.Routing;

/// <summary>Where a series is stored: its virtual shard, and the WAL shard and slot that an owner last reported for it.</summary>
/// <param name="Bits">From the top: 16 bits of <see cref="Owner"/>, 6 of <see cref="Writer"/>, 10 of <see cref="Shard"/>, 32 of <see cref="Slot"/>.</param>
internal readonly record struct Route(ulong Bits)
{
    private const int ShardShift = 32;
    private const int WriterShift = 42;
    private const int OwnerShift = 48;

    /// <summary>Creates the route of a series whose slot is unknown.</summary>
    public Route(VirtualShard shard)
        : this((ulong)shard.Value << ShardShift)
    {
    }

    /// <summary>The <see cref="KnownOwner.Tag"/> of the database in which the slot is valid; 0 for none.</summary>
    public uint Owner => (uint)(Bits >> OwnerShift);

    public VirtualShard Shard => new((ushort)((Bits >> ShardShift) % VirtualShard.Count));

    public int Writer => (int)((Bits >> WriterShift) % (1 << (OwnerShift - WriterShift)));

    public uint Slot => (uint)Bits;

    /// <summary>Returns the route with a known slot. It is unchanged if the owner's tag does not fit, so that the labels are sent.</summary>
    /// <param name="owner">The database.</param>
    /// <param name="writer">The WAL shard; null for that of the virtual shard.</param>
    /// <param name="slot">The slot in it.</param>
    public Route At(KnownOwner owner, int? writer, uint slot)
    {
        ulong place = ((ulong)(writer ?? SeriesPlacement.ShardOf(Shard, owner.Writers)) << WriterShift) | slot;
        return owner.Tag <= ushort.MaxValue ? new Route(((ulong)owner.Tag << OwnerShift) | new Route(Shard).Bits | place) : this;
    }
}
