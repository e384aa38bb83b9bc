using System.IO.Enumeration;
using Tsdb.Model.Files;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Files;

namespace Tsdb.AspNetCore.Endpoints.Status;

/// <summary>The contents of a live data directory. A block that is being replaced may be omitted.</summary>
/// <param name="Blocks">The <see cref="MaxBlocks"/> most recently created blocks, by descending maximum time.</param>
/// <param name="BlockCount">The total number of blocks.</param>
/// <param name="BlocksBeingWritten">Blocks that a flush or compaction is writing.</param>
/// <param name="WalBytes">The size of the WAL segments and checkpoints, including preallocated space.</param>
/// <param name="FreeBytes">The free disk space; null if unknown.</param>
internal sealed record DataDirectorySurvey(IReadOnlyList<BlockMeta> Blocks, int BlockCount, int BlocksBeingWritten, long WalBytes, long? FreeBytes)
{
    /// <summary>Limited because each listed block costs a small file read.</summary>
    public const int MaxBlocks = 1000;

    /// <summary>Scans a data directory.</summary>
    public static DataDirectorySurvey Of(IFileSystem files, DataDirectory directory)
    {
        string[] names = [.. files.ListOrEmpty(directory.Blocks).Where(BlockNames.IsBlock)];
        string[] ids = [.. names.Where(name => BlockId.TryParse(name, out _)).OrderDescending(StringComparer.Ordinal)];
        BlockMeta[] found = [.. ids.Take(MaxBlocks).Select(id => TryRead(files, Path.Combine(directory.Blocks, id, BlockNames.Meta))).OfType<BlockMeta>()];

        // Compaction inputs stay on disk while a query reads them.
        BlockMeta[] current = [.. found.ExceptBy(found.SelectMany(block => block.Replaces), block => block.Id)];
        return new DataDirectorySurvey(
            [.. current.OrderByDescending(block => block.Range.MaxTimeNs)],
            current.Length + Math.Max(0, ids.Length - MaxBlocks),
            names.Count(name => name.StartsWith(BlockNames.TemporaryPrefix, StringComparison.Ordinal)),
            Directory.Exists(directory.Wal) ? BytesBelow(directory.Wal) : 0,
            files.SpaceOf(directory.Path)?.FreeBytes);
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

    // Unlike a FileInfo, an entry deleted concurrently reports length 0.
    private static long BytesBelow(string directory) => new FileSystemEnumerable<long>(
        directory, (ref entry) => entry.IsDirectory ? 0 : entry.Length, new EnumerationOptions { RecurseSubdirectories = true }).Sum();
}
