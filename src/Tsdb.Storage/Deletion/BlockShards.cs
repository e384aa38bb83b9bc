using System.Buffers;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Schema;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Postings;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Storage.Deletion;

/// <summary>Lists the series of a block by their virtual shard in a placement. The caller holds the block. Not thread-safe.</summary>
/// <remarks>A block's index has each series under its own virtual shard, so those that may follow their row are hashed again.</remarks>
internal sealed class BlockShards
{
    private static readonly LabelMatcher HasFieldLabel = new(MatchType.NotEqual, SchemaNames.FieldLabel, "");

    private readonly Block _block;
    private readonly Dictionary<uint, VirtualShard> _followers = [];
    private readonly ILookup<VirtualShard, uint> _byShard;
    private readonly PostingBuffer _indexed = new();

    public BlockShards(Block block, RowPlacement placement)
    {
        _block = block;
        var labels = new ArrayBufferWriter<byte>();
        foreach (IReadOnlyList<LabelMatcher> selector in placement.IsBySeries ? [] : SelectorsOfFollowers(block))
        {
            SeriesSelector.Select(block, selector, _indexed);
            foreach (uint series in _indexed.Items)
            {
                labels.ResetWrittenCount();
                block.CopyLabels(series, labels);
                _followers[series] = SeriesPlacement.VirtualShardOf(labels.WrittenSpan, placement);
            }
        }

        _byShard = _followers.ToLookup(follower => follower.Value, follower => follower.Key);
    }

    /// <summary>True if the placement matters: it is not by series, and the block has series that may follow their row.</summary>
    public bool HasFollowers => _followers.Count > 0;

    /// <summary>Adds the series of a virtual shard, in any order.</summary>
    public void Copy(VirtualShard shard, PostingBuffer into)
    {
        _indexed.Clear();
        _block.CopyVirtualShard(shard, _indexed);
        foreach (uint series in _indexed.Items)
        {
            if (!_followers.ContainsKey(series))
            {
                into.Add(series);
            }
        }

        foreach (uint series in _byShard[shard])
        {
            into.Add(series);
        }
    }

    private static IEnumerable<IReadOnlyList<LabelMatcher>> SelectorsOfFollowers(Block block) =>
        SeriesNamespace.In(block).Append(SeriesNamespace.Default).Select(space => space.Stored(space.IsTyped ? [] : [HasFieldLabel]));
}
