using Tsdb.Model.Files;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Files;
using Tsdb.Storage.Snapshots;

namespace Tsdb.Storage.Tiering;

/// <summary>Finds the blocks in the storage tier that the files of a data directory refer to. Not thread-safe.</summary>
/// <remarks>A block's directory exists until its last reader is done, so the files also cover queries, moves and snapshots in progress.</remarks>
/// <param name="files">The file system.</param>
/// <param name="directory">The data directory.</param>
internal sealed class NeededBlocks(IFileSystem files, DataDirectory directory)
{
    private Dictionary<string, BlockMeta> _known = []; // by directory, of the tiered blocks

    /// <summary>Reads the block directories.</summary>
    public FoundBlocks Find()
    {
        var found = new FoundBlocks([], [], []);
        var known = new Dictionary<string, BlockMeta>();

        // The snapshots come last, because a block stays in the data directory until a new snapshot has it.
        foreach (DataDirectory owner in Directories())
        {
            foreach (BlockId id in files.ListOrEmpty(owner.Blocks).Where(name => BlockId.TryParse(name, out _)).Select(BlockId.Parse))
            {
                string block = Path.Combine(owner.Blocks, id.ToString());
                found.Directories.Add(id);
                if ((_known.GetValueOrDefault(block) ?? TryRead(block)) is { Tier: { } tiered } meta)
                {
                    known[block] = meta;
                    found.Referenced.Add(tiered.Id);
                    found.Own.AddRange(owner == directory ? [meta] : []);
                }
            }
        }

        _known = known;
        return found;
    }

    private BlockMeta? TryRead(string block)
    {
        try
        {
            return BlockMetaFile.TryRead(files, Path.Combine(block, BlockNames.Meta));
        }
        catch (IOException)
        {
            return null; // the holder remembers what the directory refers to
        }
    }

    private IEnumerable<DataDirectory> Directories()
    {
        yield return directory;
        yield return new DataDirectory(directory.Former);
        IEnumerable<string> snapshots = files.ListOrEmpty(directory.Snapshots).Select(name => Path.Combine(directory.Snapshots, name));
        foreach (string path in snapshots.Union(TransferSnapshots.List(files, directory)))
        {
            yield return new DataDirectory(path);
        }
    }
}

/// <summary>The block directories of a data directory and its snapshots.</summary>
/// <param name="Own">The tiered blocks of the data directory itself.</param>
/// <param name="Referenced">The ids in the tier that any of them has.</param>
/// <param name="Directories">The local ids of all, including those whose metadata is unreadable.</param>
internal sealed record FoundBlocks(List<BlockMeta> Own, HashSet<BlockId> Referenced, HashSet<BlockId> Directories);
