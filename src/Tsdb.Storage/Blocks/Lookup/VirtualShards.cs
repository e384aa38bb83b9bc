using Tsdb.Model.Placement;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Blocks.Lookup;

/// <summary>
/// The virtual shards section of a block: which series belong to each, so that a shard can be read out of the block. Safe for concurrent
/// use.
/// </summary>
/// <remarks>
/// <code>
///  shard count u32 | zero u32 | per virtual shard with series, ascending: shard u32, posting list reference u32
/// </code>
/// Authoritative: docs/formats/blocks.md#virtual-shards.
/// </remarks>
internal sealed class VirtualShards
{
    private const int HeaderBytes = 8;
    private const int EntryBytes = 8;

    private readonly Section _section;
    private readonly int _count;

    /// <summary>Wraps the section and validates its header.</summary>
    public VirtualShards(Section section)
    {
        _section = section;
        uint count = section.UInt32At(0);
        section.Require(
            count <= VirtualShard.Count && HeaderBytes + (count * EntryBytes) == section.LengthBytes, 0, "the count does not match the section length");
        _count = (int)count;
    }

    /// <summary>Lays out the section.</summary>
    /// <param name="shards">The virtual shards that have series, ascending, and the reference to the posting list of each.</param>
    public static PayloadBuilder Build(IReadOnlyCollection<(ushort Shard, uint Postings)> shards)
    {
        var section = new PayloadBuilder();
        section.WriteUInt32((uint)shards.Count);
        section.WriteUInt32(0);
        foreach ((ushort shard, uint postings) in shards)
        {
            section.WriteUInt32(shard);
            section.WriteUInt32(postings);
        }

        return section;
    }

    /// <summary>Adds the rows of a virtual shard to a buffer.</summary>
    public void Read(VirtualShard shard, Section postings, int rowCount, PostingBuffer into)
    {
        for (int i = 0; i < _count; i++)
        {
            int offset = HeaderBytes + (i * EntryBytes);
            if (_section.UInt32At(offset) == shard.Value)
            {
                PostingList.Read(postings, _section.UInt32At(offset + sizeof(uint)), rowCount, into);
                return;
            }
        }
    }
}
