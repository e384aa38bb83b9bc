using System.IO.Enumeration;
using Tsdb.Model.Files;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Files;

namespace Tsdb.Server.Endpoints.Status;

/// <summary>What lies in a data folder, seen while the engine works in it: a block that is replaced at that moment may be left out.</summary>
/// <param name="Blocks">Those made last, up to <see cref="MaxBlocks"/>, the latest samples first.</param>
/// <param name="BlockCount">How many there are in all.</param>
/// <param name="BlocksBeingWritten">Blocks that a flush or a merge has begun.</param>
/// <param name="LogBytes">Bytes of the log's segments and checkpoints, with the room reserved in them.</param>
/// <param name="FreeBytes">Room left on the folder's disk; null where the system does not tell.</param>
internal sealed record FolderSurvey(IReadOnlyList<BlockMeta> Blocks, int BlockCount, int BlocksBeingWritten, long LogBytes, long? FreeBytes)
{
    /// <summary>Each block that is described costs the reading of a small file.</summary>
    public const int MaxBlocks = 1000;

    /// <summary>Looks at a folder.</summary>
    public static FolderSurvey Of(IFileSystem files, DataFolder folder)
    {
        string[] names = files.DirectoryExists(folder.Blocks) ? [.. files.List(folder.Blocks)] : [];
        string[] ids = [.. names.Where(name => BlockId.TryParse(name, out _)).OrderDescending(StringComparer.Ordinal)];
        BlockMeta[] found = [.. ids.Take(MaxBlocks).Select(id => TryRead(files, Path.Combine(folder.Blocks, id, BlockNames.Meta))).OfType<BlockMeta>()];

        // The inputs of a merge stay on disk as long as a query reads them.
        BlockMeta[] current = [.. found.ExceptBy(found.SelectMany(block => block.Replaces), block => block.Id)];
        return new FolderSurvey(
            [.. current.OrderByDescending(block => block.Range.MaxTimeNs)],
            current.Length + Math.Max(0, ids.Length - MaxBlocks),
            names.Count(name => name.StartsWith(BlockNames.TemporaryPrefix, StringComparison.Ordinal)),
            Directory.Exists(folder.Wal) ? BytesBelow(folder.Wal) : 0,
            FreeBytesAt(folder.Path));
    }

    private static BlockMeta? TryRead(IFileSystem files, string path)
    {
        try
        {
            return BlockMetaFile.TryRead(files, path);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null; // deleted since it was listed
        }
    }

    // Unlike a FileInfo, an entry that has gone meanwhile has the length 0.
    private static long BytesBelow(string directory) => new FileSystemEnumerable<long>(
        directory, (ref entry) => entry.IsDirectory ? 0 : entry.Length, new EnumerationOptions { RecurseSubdirectories = true }).Sum();

    private static long? FreeBytesAt(string path)
    {
        try
        {
            return new DriveInfo(Path.GetFullPath(path)).AvailableFreeSpace;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return null; // a share of another machine is no drive
        }
    }
}
