using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Blocks.Format;

namespace Tsdb.Storage.Blocks.Repair;

/// <summary>Rebuilds a block's <c>meta.json</c> from the description in its index. The data directory must not be open.</summary>
/// <remarks>The file digests are computed from the current data files; their internal checksums still detect corruption.</remarks>
internal static class BlockMetaRestorer
{
    private const string TemporaryName = "meta.tmp";

    /// <summary>Writes the file.</summary>
    /// <param name="files">The file system.</param>
    /// <param name="directory">The block directory.</param>
    /// <param name="id">The block.</param>
    /// <returns>False, with nothing changed, if the description is corrupt too, or absent, as in blocks of earlier releases.</returns>
    /// <exception cref="DataFolderException">The block has a newer format version.</exception>
    public static bool TryRestore(IFileSystem files, string directory, BlockId id)
    {
        BlockMeta meta;
        try
        {
            using BlockFile index = BlockFile.Open(
                files, Path.Combine(directory, BlockNames.Index), BlockFileFormat.IndexMagic, id, lengthBytes: null, onDispensable: _ => { });
            using BlockFile chunks = BlockFile.Open(files, Path.Combine(directory, BlockNames.Chunks), BlockFileFormat.ChunksMagic, id, lengthBytes: null);
            meta = BlockMetaFile.DecodeDescription(index.SectionOf(SectionType.Description).Bytes, index.Path) with
            {
                Chunks = DigestOf(chunks),
                Index = DigestOf(index),
            };
        }
        catch (CorruptionException)
        {
            return false;
        }

        string temporary = Path.Combine(directory, TemporaryName);
        files.DeleteFile(temporary); // left by an interrupted attempt
        using (IWritableFile file = files.CreateFile(temporary))
        {
            file.Write(0, BlockMetaFile.Encode(meta));
            file.Sync();
        }

        files.Rename(temporary, Path.Combine(directory, BlockNames.Meta));
        files.SyncDirectory(directory);
        return true;
    }

    private static FileDigest DigestOf(BlockFile file)
    {
        using FileScan scan = file.StartScan();
        return scan.Finish();
    }
}
