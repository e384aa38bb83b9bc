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
    private readonly HashSet<string> _pending = []; // directories that could not be deleted

    /// <summary>Returns the path of a block's directory while it is written or deleted, which is also the path of its deletion marker.</summary>
    public static string TemporaryOf(string directory) =>
        Path.Combine(Path.GetDirectoryName(directory)!, BlockNames.TemporaryPrefix + Path.GetFileName(directory));

    /// <summary>Deletes a directory, or schedules a retry.</summary>
    /// <remarks>The directory is renamed first, so that a crash leaves a temporary directory for startup to remove, not a partial block.</remarks>
    public void Delete(string directory)
    {
        string temporary = TemporaryOf(directory);
        try
        {
            files.Rename(directory, temporary);
            files.DeleteDirectory(temporary);
        }
        catch (IOException gone) when (gone is FileNotFoundException or DirectoryNotFoundException)
        {
            // Already deleted.
        }
        catch (ObjectDisposedException)
        {
            // The reader has outlived the database and its lock. The next startup deletes the block, as after a crash.
        }
        catch (IOException error)
        {
            Defer(directory, error);
        }
    }

    /// <summary>Deletes a marked directory and its marker, or the remains under the temporary name.</summary>
    public void Clear(string directory)
    {
        try
        {
            DeleteMarked(directory);
        }
        catch (IOException error)
        {
            Defer(directory, error);
        }
    }

    /// <summary>Retries the failed deletions.</summary>
    public void Retry()
    {
        foreach (string directory in Pending())
        {
            try
            {
                DeleteMarked(directory);
                lock (_gate)
                {
                    _pending.Remove(directory);
                }
            }
            catch (IOException)
            {
                // Already logged at the first failure.
            }
        }
    }

    private string[] Pending()
    {
        lock (_gate)
        {
            return [.. _pending];
        }
    }

    private void Defer(string directory, IOException error)
    {
        lock (_gate)
        {
            if (!_pending.Add(directory))
            {
                return;
            }
        }

        StorageLog.BlockNotDeleted(log, directory, error.Message);
        try
        {
            files.CreateDirectory(TemporaryOf(directory));
        }
        catch (IOException)
        {
            // Without this marker, the next startup treats the directory like any other unlisted block.
        }
    }

    // Create the marker first and delete it last: the block is invalid as soon as its first file is deleted.
    private void DeleteMarked(string directory)
    {
        string temporary = TemporaryOf(directory);
        files.CreateDirectory(temporary);
        files.DeleteDirectory(directory);
        files.DeleteDirectory(temporary);
    }
}
