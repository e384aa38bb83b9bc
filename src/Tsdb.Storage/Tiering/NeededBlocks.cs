using Tsdb.Model.Files;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Files;

namespace Tsdb.Storage.Tiering;

/// <summary>Finds the blocks in the storage tier that the files of a data directory refer to. Not thread-safe.</summary>
/// <remarks>A block's directory exists until its last reader is done, so the files also cover queries, moves and snapshots in progress.</remarks>
/// <param name="files">The file system.</param>
/// <param name="directory">The data directory.</param>
internal sealed class NeededBlocks(IFileSystem files, DataDirectory directory)
{
    private Dictionary<string, TierLocation> _known = []; // by directory, of the tiered blocks

    /// <summary>Returns the blocks, with the digests of those that the data directory itself has.</summary>
    /// <param name="isComplete">False if the metadata of a block is corrupt, so that any block may be needed.</param>
    public Dictionary<BlockId, UInt128?> Find(out bool isComplete)
    {
        var needed = new Dictionary<BlockId, UInt128?>();
        var known = new Dictionary<string, TierLocation>();
        isComplete = true;

        // The snapshots come last, because a block stays in the data directory until a new snapshot has it.
        foreach (DataDirectory owner in Directories())
        {
            foreach (string block in Names(owner.Blocks).Where(name => BlockId.TryParse(name, out _)).Select(name => Path.Combine(owner.Blocks, name)))
            {
                if (!_known.TryGetValue(block, out TierLocation? tiered) && !TryRead(block, out tiered))
                {
                    isComplete &= !files.DirectoryExists(block) || files.FileExists(Path.Combine(block, BlockNames.Chunks));
                    continue;
                }

                if (tiered is not null)
                {
                    known[block] = tiered;
                    needed.TryAdd(tiered.Id, owner == directory ? tiered.Digest : null);
                }
            }
        }

        _known = known;
        return needed;
    }

    private bool TryRead(string block, out TierLocation? tiered)
    {
        try
        {
            BlockMeta? meta = BlockMetaFile.TryRead(files, Path.Combine(block, BlockNames.Meta));
            tiered = meta?.Tier;
            return meta is not null;
        }
        catch (IOException)
        {
            tiered = null;
            return false;
        }
    }

    private IEnumerable<DataDirectory> Directories()
    {
        yield return directory;
        yield return new DataDirectory(directory.Former);
        foreach (string name in Names(directory.Snapshots))
        {
            yield return new DataDirectory(Path.Combine(directory.Snapshots, name));
        }
    }

    private IReadOnlyList<string> Names(string path) => files.DirectoryExists(path) ? files.List(path) : [];
}
