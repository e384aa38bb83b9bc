using System.Text.Json;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Tombstones;

namespace Tsdb.Storage.Tiering;

/// <summary>What a holder records of a tiered block, so that its local files can be rebuilt from the tier. Immutable.</summary>
/// <remarks>The uploaded metadata is not enough: a replica has its own sequence numbers, and a shard group may have only some of the rows.</remarks>
/// <param name="Id">Its id in the data directory.</param>
/// <param name="TierId">Its id in the tier.</param>
/// <param name="Range">As in <see cref="BlockMeta"/>, like the other members.</param>
/// <param name="MinSequence">The first write.</param>
/// <param name="MaxSequence">The last write.</param>
/// <param name="DeletionsThrough">The last deletion that was applied.</param>
/// <param name="Deletions">The deletions that came with it from another shard group.</param>
/// <param name="ForeignBytes">The size of the other groups' rows.</param>
internal sealed record HeldBlock(
    BlockId Id, BlockId TierId, TimeRange Range, SequenceNumber MinSequence, SequenceNumber MaxSequence, SequenceNumber DeletionsThrough,
    IReadOnlyList<Tombstone> Deletions, long ForeignBytes)
{
    /// <summary>Describes a block whose chunks have an id in the tier.</summary>
    public static HeldBlock Of(BlockMeta block, BlockId tierId) =>
        new(block.Id, tierId, block.Range, block.MinSequence, block.MaxSequence, block.DeletionsThrough, block.Deletions, block.ForeignBytes);

    /// <summary>Reads what <see cref="Write"/> has written.</summary>
    public static HeldBlock Read(JsonProperty member, string path)
    {
        JsonElement json = member.Value;
        (IReadOnlyList<Tombstone> deletions, long foreignBytes) = TierMembers.ReadDeletions(json, path);
        return new HeldBlock(
            BlockId.Parse(member.Name),
            BlockId.Parse(json.GetProperty("tier"u8).GetString()),
            new TimeRange(json.GetProperty("minTimeNs"u8).GetInt64(), json.GetProperty("maxTimeNs"u8).GetInt64()),
            SequenceOf("minSequence"), SequenceOf("maxSequence"), SequenceOf("deletionsThrough"), deletions, foreignBytes);

        SequenceNumber SequenceOf(string name) => new(json.GetProperty(name).GetUInt64());
    }

    /// <summary>Writes the block as a member of the current object.</summary>
    public void Write(Utf8JsonWriter json)
    {
        json.WriteStartObject(Id.ToString());
        json.WriteString("tier"u8, TierId.ToString());
        json.WriteNumber("minTimeNs"u8, Range.MinTimeNs);
        json.WriteNumber("maxTimeNs"u8, Range.MaxTimeNs);
        json.WriteNumber("minSequence"u8, MinSequence.Value);
        json.WriteNumber("maxSequence"u8, MaxSequence.Value);
        json.WriteNumber("deletionsThrough"u8, DeletionsThrough.Value);
        TierMembers.WriteDeletions(json, Deletions, ForeignBytes);
        json.WriteEndObject();
    }

    /// <summary>Returns the metadata of the tiered block, without content digests.</summary>
    /// <param name="uploaded">The metadata in the tier.</param>
    public BlockMeta Restore(BlockMeta uploaded) => uploaded.Successor(Id) with
    {
        Tier = new TierLocation(TierId, []),
        MinSequence = MinSequence,
        MaxSequence = MaxSequence,
        DeletionsThrough = DeletionsThrough,
        Deletions = Deletions,
        ForeignBytes = ForeignBytes,
        Replaces = [],
        RolledUp = [],
    };

    /// <summary>Returns true if this block can be what compaction made of another one of the same data directory.</summary>
    public bool Supersedes(BlockMeta other) => Range.Overlaps(other.Range) && MinSequence <= other.MinSequence && MaxSequence >= other.MaxSequence;
}
