using Tsdb.Model.Placement;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Deletion;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Tombstones;

namespace Tsdb.Storage.Tiering;

/// <summary>What remains of some virtual shards in a block after its deletions. Immutable.</summary>
/// <param name="Shards">The virtual shards that have a row which is not entirely deleted.</param>
/// <param name="Rows">The number of their rows.</param>
/// <param name="Deletions">The deletions within those shards.</param>
internal sealed record VisiblePart(ShardSet Shards, int Rows, IReadOnlyList<Tombstone> Deletions)
{
    /// <summary>False if the block has deletions in another placement, which cannot be limited to these shards. Only its rows are then known.</summary>
    public bool HasAllDeletions { get; private init; } = true;

    /// <summary>Examines some virtual shards of a block that the caller holds.</summary>
    public static VisiblePart Of(Block block, ShardSet wanted, DeletedSamples deleted)
    {
        BlockDeletions? deletions = deleted.In(block);
        ISeriesMask? mask = deletions?.Mask;
        var visible = new List<VirtualShard>();
        var rows = new PostingBuffer();
        int count = 0;
        var placed = new BlockShards(block, wanted.Placement);
        foreach (VirtualShard shard in wanted.Shards)
        {
            rows.Clear();
            placed.Copy(shard, rows);
            if (rows.Items.ToArray().Any(row => mask?.Of(row)?.Covers(block.Meta.Range) != true))
            {
                visible.Add(shard);
                count += rows.Count;
            }
        }

        ShardSet shards = ShardSet.Of(visible).In(wanted.Placement);
        Tombstone[] all = [.. block.Meta.Deletions, .. deletions?.Matching ?? []];
        return new VisiblePart(shards, count, [
            .. from deletion in all
               let limited = deletion with { Shards = shards.Intersect(deletion.Shards ?? ShardSet.All) }
               where limited.Shards!.Count > 0
               select limited])
        {
            HasAllDeletions = !placed.HasFollowers || Array.TrueForAll(all, deletion => (deletion.Shards ?? shards).Placement.Equals(shards.Placement)),
        };
    }

    /// <summary>Returns both parts, which must be of the same rows and of different shards.</summary>
    public VisiblePart Union(VisiblePart other) => new(Shards.Union(other.Shards), Rows + other.Rows, [.. Deletions, .. other.Deletions]);

    /// <summary>Returns the metadata of a block that shows only this part.</summary>
    public BlockMeta Limit(BlockMeta block) => block with
    {
        Deletions = [new Tombstone(default, TenantId.Default, [], TimeRange.All) { Shards = ShardSet.All.Except(Shards) }, .. Deletions],
        ForeignBytes = (long)(block.SizeBytes * (1 - ((double)Rows / block.SeriesCount))),
    };

    /// <summary>Returns the part that <see cref="Limit"/> has recorded.</summary>
    public static VisiblePart In(BlockMeta limited) => new(
        ShardSet.All.Except(limited.Deletions[0].Shards!),
        (int)Math.Round(limited.SeriesCount * (1 - ((double)limited.ForeignBytes / limited.SizeBytes))),
        [.. limited.Deletions.Skip(1)]);
}
