using Microsoft.Extensions.Logging;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Telemetry;

namespace Tsdb.Storage.Retention;

/// <summary>Deletes blocks according to retention. Used only by the thread that removes blocks.</summary>
/// <param name="published">The blocks.</param>
/// <param name="retention">Decides what has expired.</param>
/// <param name="clock">The retention clock.</param>
/// <param name="log">Logs the deletions.</param>
internal sealed class BlockExpiry(PublishedBlocks published, LoggedRetention retention, RetentionClock clock, ILogger log)
{
    /// <summary>Returns all blocks of samples and rollups, including the excluded ones.</summary>
    public static IEnumerable<BlockMeta> MetasOf(PublishedBlocks published) =>
        published.Sets.SelectMany(set => set.All.Select(block => block.Meta).Concat(set.Excluded.Select(block => block.Meta).OfType<BlockMeta>()));

    /// <summary>Retries failed deletions, deletes expired blocks, and then deletes the oldest blocks while the size limit is exceeded.</summary>
    public void DropExpired()
    {
        clock.Save();
        published.Files.Obsolete.Retry();
        published.Rollups.HideExpired(clock);
        BlockMeta[] old = [.. MetasOf(published).Where(retention.MayRemove)];
        if (old.Length > 0)
        {
            Drop(old);
            StorageLog.Expired(log, old.Length);
        }

        DropOversize(FindOversize());
    }

    /// <summary>Returns the blocks that the last decision removes for their size.</summary>
    public List<BlockMeta> FindOversize() => [.. ExpiredBlocks.Beyond(retention.Last.MaxBytes, MetasOf(published))
        .TakeWhile(block => block.Range.MaxTimeNs <= retention.Covering(block.MaxSequence).OversizeThroughNs)];

    /// <summary>Deletes the result of <see cref="FindOversize"/>.</summary>
    public void DropOversize(List<BlockMeta> beyond)
    {
        if (beyond.Count > 0)
        {
            Drop(beyond);
            StorageLog.SizeLimitExceeded(log, beyond.Count, beyond.Sum(block => block.SizeBytes), retention.Last.MaxBytes);
        }
    }

    /// <summary>Deletes blocks whose samples are all masked.</summary>
    public void DropHidden(IReadOnlyList<Block> blocks)
    {
        if (blocks.Count > 0)
        {
            Drop([.. blocks.Select(block => block.Meta)]);
            StorageLog.Deleted(log, blocks.Count, blocks.Sum(block => block.Meta.SizeBytes));
        }
    }

    private void Drop(IReadOnlyList<BlockMeta> expired)
    {
        published.Manifest.CommitReplacement(new BlockReplacement([.. expired.Select(block => block.Id)], [], Released: expired));
        foreach (BlockSet set in published.Sets)
        {
            set.Replace([.. set.All.Where(block => expired.Contains(block.Meta))], []);
            ExcludedBlock[] excluded = [.. set.Excluded.Where(block => block.Meta is { } meta && expired.Contains(meta))];
            set.RemoveExcluded(excluded);
            Array.ForEach(excluded, block => published.Files.Delete(block.Id));
        }
    }
}
