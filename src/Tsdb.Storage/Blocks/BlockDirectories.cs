using Tsdb.Model.Files;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Files;

namespace Tsdb.Storage.Blocks;

/// <summary>Finds the blocks that are on the disk, whether or not the MANIFEST lists them.</summary>
internal static class BlockDirectories
{
    public static IEnumerable<BlockId> List(IFileSystem files, DataDirectory directory)
    {
        foreach (string name in files.DirectoryExists(directory.Blocks) ? files.List(directory.Blocks) : [])
        {
            if (BlockId.TryParse(name, out BlockId id) && Exists(files, directory, id))
            {
                yield return id;
            }
        }
    }

    // A block pending deletion counts as absent, because some of its files may be gone.
    public static bool Exists(IFileSystem files, DataDirectory directory, BlockId id)
    {
        string path = Path.Combine(directory.Blocks, id.ToString());
        return files.DirectoryExists(path) && !files.DirectoryExists(ObsoleteBlocks.TemporaryOf(path));
    }
}
