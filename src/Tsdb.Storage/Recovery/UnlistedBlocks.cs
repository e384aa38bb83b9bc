using Microsoft.Extensions.Logging;
using Tsdb.Model.Files;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Files;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Telemetry;

namespace Tsdb.Storage.Recovery;

/// <summary>Removes the complete blocks that the MANIFEST does not list from <c>blocks/</c>, at startup.</summary>
/// <remarks>Only the <see cref="PendingBlocks"/> are deleted. Unexplained data is quarantined, and never deleted automatically.</remarks>
internal static class UnlistedBlocks
{
    /// <summary>Deletes or quarantines each unlisted block. Call after WAL replay, and before anything else writes blocks.</summary>
    public static void Remove(DataDirectory directory, PublishedBlocks published, ILogger log)
    {
        BlockFiles blocks = published.Files;
        IFileSystem files = blocks.Files;
        IReadOnlySet<BlockId> listed = published.Manifest.State.Blocks;
        blocks.Pending.Unmark(listed);

        // A pending block duplicates the WAL or other blocks. If any of those is corrupt, it may have the only copy of some samples.
        bool hasLosses = published.Samples.LossWarning is not null || published.Sets.Any(set => set.Excluded.Count > 0);
        BlockId[] unlisted = [.. BlockDirectories.List(files, directory).Except(listed)];
        foreach (BlockId id in unlisted.Where(id => BlockNames.IsBlockIn(files, directory.Blocks, id.ToString())))
        {
            string quarantine = Path.Combine(directory.Quarantine, id.ToString());
            bool wasGivenUp = files.DirectoryExists(quarantine); // by a repair, while the block was missing
            if (blocks.Pending.IsMarked(id) && !hasLosses && !wasGivenUp)
            {
                StorageLog.PendingBlockDeleted(log, blocks.PathOf(id));
                blocks.Delete(id);
            }
            else
            {
                blocks.Pending.Unmark([id]);
                Quarantine(blocks.PathOf(id), quarantine, directory, files, log);
            }
        }
    }

    private static void Quarantine(string path, string quarantine, DataDirectory directory, IFileSystem files, ILogger log)
    {
        try
        {
            files.CreateDirectory(directory.Quarantine);
            files.SyncDirectory(directory.Path);
            files.Move(path, quarantine);
            StorageLog.OrphanQuarantined(log, path, quarantine);
        }
        catch (IOException error)
        {
            StorageLog.OrphanNotRemoved(log, path, error.Message);
        }
    }
}
