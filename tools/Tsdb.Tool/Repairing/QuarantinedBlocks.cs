using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Blocks;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Blocks.Repair;
using Tsdb.Storage.Files;
using Tsdb.Storage.Manifests;

namespace Tsdb.Tool.Repairing;

/// <summary>Makes quarantined blocks live again. The caller must hold the data directory lock.</summary>
/// <remarks>Safe to interrupt: a block that was moved but not listed yet is found in <c>blocks/</c>, or the next startup quarantines it again.</remarks>
/// <param name="files">The file system.</param>
/// <param name="directory">The data directory.</param>
/// <param name="report">Receives a message for each block.</param>
internal sealed class QuarantinedBlocks(IFileSystem files, DataDirectory directory, Action<string> report)
{
    /// <summary>Finds and verifies the blocks that a user has named. Changes nothing.</summary>
    /// <param name="names">Their ids, or their directories in <c>quarantine/</c>.</param>
    /// <exception cref="DataFolderException">A block does not exist or is corrupt.</exception>
    public IReadOnlyList<(string Path, BlockMeta Meta)> Find(IEnumerable<string> names) => [.. names.Select(IdOf).Distinct().Select(Find)];

    /// <summary>Moves the blocks that <see cref="Find(IEnumerable{string})"/> has returned to <c>blocks/</c>, and lists them in the MANIFEST.</summary>
    public void Restore(IReadOnlyList<(string Path, BlockMeta Meta)> blocks, Manifest manifest)
    {
        foreach ((string path, BlockMeta block) in blocks)
        {
            string live = Path.Combine(directory.Blocks, block.Id.ToString());
            if (path != live)
            {
                files.CreateDirectory(directory.Blocks);
                files.Move(path, live);
                files.SyncDirectory(directory.Blocks);
                files.SyncDirectory(directory.Quarantine);
            }

            if (!manifest.State.Blocks.Contains(block.Id))
            {
                manifest.Append(new ManifestEdit { Added = [block.Id], LastSequence = block.MaxSequence });
            }

            new PendingBlocks(files, directory).Unmark([block.Id]);
            report($"Block {block.Id} is live again, with {block.SampleCount} samples.");
        }

        if (blocks.Count > 0)
        {
            report("Samples that were deleted after a block was written may reappear. Repeat those deletions.");
        }
    }

    private BlockId IdOf(string name)
    {
        string path = Path.TrimEndingDirectorySeparator(name);
        string? parent = Path.GetDirectoryName(path);
        bool isInQuarantine = string.IsNullOrEmpty(parent) || Path.GetFullPath(parent) == Path.GetFullPath(directory.Quarantine);
        return isInQuarantine && BlockId.TryParse(Path.GetFileName(path), out BlockId id)
            ? id
            : throw new DataFolderException(directory.Path, $"{name} is neither a block id nor a block in {directory.Quarantine}. Nothing was changed.");
    }

    // A block whose volume has returned after a repair stays in blocks/ until the next startup.
    private (string Path, BlockMeta Meta) Find(BlockId id)
    {
        string reason = $"it is not in {directory.Quarantine}";
        foreach (string parent in (string[])[directory.Blocks, directory.Quarantine])
        {
            string path = Path.Combine(parent, id.ToString());
            try
            {
                if (files.DirectoryExists(path))
                {
                    return (path, Verify(path, id));
                }
            }
            catch (CorruptionException corruption)
            {
                reason = corruption.Message;
            }
        }

        throw new DataFolderException(directory.Path, $"Block {id} cannot be restored: {reason}. Nothing was changed.");
    }

    private BlockMeta Verify(string path, BlockId id)
    {
        Block block = Block.Open(files, path);
        try
        {
            new BlockScrubber(block, corruption => throw corruption).Run();
            return block.Meta.Id == id ? block.Meta : throw new CorruptionException(path, 0, $"it has the files of block {block.Meta.Id}");
        }
        finally
        {
            block.Release();
        }
    }
}
