using Microsoft.Extensions.Logging;
using Tsdb.Model.Files;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Telemetry;

namespace Tsdb.Storage.Blocks.Reading;

/// <summary>
/// Deletes the directories of blocks that the MANIFEST no longer lists. A failed deletion is logged once and retried; it is not reported to the block's last
/// reader. Safe for concurrent use.
/// </summary>
/// <remarks>
/// Deletion can fail because of permissions or, on Windows, because another process such as <c>tsdb verify</c> has a file open. An empty sibling directory with
/// the block's temporary name then serves as a deletion marker for the next startup.
/// </remarks>
/// <param name="files">The file system.</param>
/// <param name="log">Logs each directory that cannot be deleted yet.</param>
internal sealed class ObsoleteBlocks(IFileSystem files, ILogger log)
{
    private readonly Lock _gate = new();
    private readonly HashSet<string> _left = []; // directories that could not be deleted

    /// <summary>Returns the path of a block's directory while it is written or deleted, which is also the path of its deletion marker.</summary>
    public static string TemporaryOf(string folder) => Path.Combine(Path.GetDirectoryName(folder)!, BlockNames.TemporaryPrefix + Path.GetFileName(folder));

    /// <summary>Deletes a directory, or schedules a retry.</summary>
    /// <remarks>The directory is renamed first, so that a crash leaves a temporary directory for startup to remove, not a partial block.</remarks>
    public void Delete(string folder)
    {
        string temporary = TemporaryOf(folder);
        try
        {
            files.Rename(folder, temporary);
            files.DeleteDirectory(temporary);
        }
        catch (IOException gone) when (gone is FileNotFoundException or DirectoryNotFoundException)
        {
            // Already deleted.
        }
        catch (IOException refusal)
        {
            Leave(folder, refusal);
        }
    }

    /// <summary>Deletes a marked directory and its marker, or the remains under the temporary name.</summary>
    public void Clear(string folder)
    {
        try
        {
            DeleteMarked(folder);
        }
        catch (IOException refusal)
        {
            Leave(folder, refusal);
        }
    }

    /// <summary>Retries the failed deletions.</summary>
    public void TryAgain()
    {
        foreach (string folder in Left())
        {
            try
            {
                DeleteMarked(folder);
                lock (_gate)
                {
                    _left.Remove(folder);
                }
            }
            catch (IOException)
            {
                // Already logged at the first failure.
            }
        }
    }

    private string[] Left()
    {
        lock (_gate)
        {
            return [.. _left];
        }
    }

    private void Leave(string folder, IOException refusal)
    {
        lock (_gate)
        {
            if (!_left.Add(folder))
            {
                return;
            }
        }

        StorageLog.BlockLeft(log, folder, refusal.Message);
        try
        {
            files.CreateDirectory(TemporaryOf(folder));
        }
        catch (IOException)
        {
            // Without a marker, the next startup quarantines the directory instead.
        }
    }

    // Create the marker first and delete it last: the block is invalid as soon as its first file is deleted.
    private void DeleteMarked(string folder)
    {
        string temporary = TemporaryOf(folder);
        files.CreateDirectory(temporary);
        files.DeleteDirectory(folder);
        files.DeleteDirectory(temporary);
    }
}
