using Tsdb.Model.Files;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Files;

namespace Tsdb.Storage.Blocks;

/// <summary>
/// The markers of blocks that a MANIFEST edit is about to add or remove. Startup deletes an unlisted block that has one, and quarantines any other
/// (docs/decisions/0116). Safe for concurrent use.
/// </summary>
/// <remarks>A new block is created with its marker. Failures are ignored, because a full disk must not prevent the edit that frees space.</remarks>
/// <param name="files">The file system.</param>
/// <param name="directory">The data directory.</param>
internal sealed class PendingBlocks(IFileSystem files, DataDirectory directory)
{
    /// <summary>Returns true if a block has the marker.</summary>
    public bool IsMarked(BlockId id) => files.FileExists(MarkerOf(id));

    /// <summary>Durably marks blocks, before the edit that removes them.</summary>
    public void Mark(IEnumerable<BlockId> ids) => TryEach(ids.Where(id => !IsMarked(id)), marker =>
    {
        files.CreateFile(marker).Dispose();
        files.SyncDirectory(Path.GetDirectoryName(marker)!);
    });

    /// <summary>Removes the markers of blocks that must be kept. Needs no fsync, because each startup repeats it for the live blocks.</summary>
    public void Unmark(IEnumerable<BlockId> ids) => TryEach(ids.Where(IsMarked), files.DeleteFile);

    private string MarkerOf(BlockId id) => Path.Combine(directory.Blocks, id.ToString(), BlockNames.Pending);

    private void TryEach(IEnumerable<BlockId> ids, Action<string> change)
    {
        foreach (BlockId id in ids)
        {
            try
            {
                change(MarkerOf(id));
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                // After a crash, startup quarantines an unlisted block without a marker, and unmarks a listed one.
            }
        }
    }
}
