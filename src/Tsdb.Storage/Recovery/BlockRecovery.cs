using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Files;
using Tsdb.Storage.Telemetry;

namespace Tsdb.Storage.Recovery;

/// <summary>Opens the blocks listed in the MANIFEST and deletes temporary ones.</summary>
internal static class BlockRecovery
{
    /// <summary>Opens the blocks. A corrupt or missing block is excluded from reads without affecting the others.</summary>
    /// <exception cref="DataFolderException">A block has a newer format version.</exception>
    public static BlockSet Open(DataDirectory directory, IReadOnlyCollection<BlockId> listed, BlockFiles blockFiles, ILogger log)
    {
        if (!blockFiles.Files.DirectoryExists(directory.Blocks))
        {
            blockFiles.Files.CreateDirectory(directory.Blocks);
            blockFiles.Files.SyncDirectory(directory.Path); // recovery may flush before anything else syncs it
        }

        DeleteTemporary(directory, listed, blockFiles, log);
        BlockId[] ids = [.. listed];
        var opened = new Block?[ids.Length];
        var excluded = new ExcludedBlock?[ids.Length];
        try
        {
            RecoveryWorkers.ForEach(ids.Length, i => excluded[i] = TryOpen(blockFiles, ids[i], log, out opened[i]), CancellationToken.None);
        }
        catch
        {
            foreach (Block? block in opened)
            {
                block?.Release();
            }

            throw;
        }

        ExcludedBlock[] unreadable = [.. excluded.OfType<ExcludedBlock>()];
        Array.ForEach(unreadable, LogExcluded);
        var set = new BlockSet(unreadable) { OnExcluded = LogExcluded };
        set.Add(opened.OfType<Block>());
        return set;

        void LogExcluded(ExcludedBlock block) => StorageLog.BlockExcluded(log, block.Error.Message, block.Loss);
    }

    private static ExcludedBlock? TryOpen(BlockFiles files, BlockId id, ILogger log, out Block? block)
    {
        ExcludedBlock? excluded = TryOpen(files, id, out block);
        return excluded is not null && TryRepair(files, id, log) ? TryOpen(files, id, out block) : excluded;
    }

    private static ExcludedBlock? TryOpen(BlockFiles files, BlockId id, out Block? block)
    {
        try
        {
            block = files.Open(id);
            return null;
        }
        catch (CorruptionException corruption)
        {
            block = null;
            return new ExcludedBlock(id, files.TryReadMeta(id), corruption);
        }
    }

    private static bool TryRepair(BlockFiles files, BlockId id, ILogger log)
    {
        try
        {
            return files.TryRepair(id, corruption => StorageLog.BlockRepaired(log, corruption.Message));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return false; // the block is excluded from reads and can be repaired later
        }
    }

    // A temporary directory is either an incomplete block or marks a block whose deletion has started.
    private static void DeleteTemporary(DataDirectory directory, IReadOnlyCollection<BlockId> listed, BlockFiles blockFiles, ILogger log)
    {
        IFileSystem files = blockFiles.Files;
        HashSet<string> kept = [.. listed.Select(id => id.ToString())];
        IEnumerable<string> temporary = files.List(directory.Blocks).Where(name => name.StartsWith(BlockNames.TemporaryPrefix, StringComparison.Ordinal));
        foreach (string name in temporary.Where(name => BlockNames.IsBlockIn(files, directory.Blocks, name)))
        {
            string of = name[BlockNames.TemporaryPrefix.Length..];
            if (kept.Contains(of))
            {
                TryDelete(files, Path.Combine(directory.Blocks, name), log);
            }
            else
            {
                blockFiles.Obsolete.Clear(Path.Combine(directory.Blocks, of));
            }
        }
    }

    private static void TryDelete(IFileSystem files, string path, ILogger log)
    {
        try
        {
            files.DeleteDirectory(path);
        }
        catch (IOException error)
        {
            StorageLog.OrphanNotRemoved(log, path, error.Message);
        }
    }
}
