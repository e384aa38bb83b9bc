using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging;
using Tsdb.Model.Files;
using Tsdb.Storage.Files;
using Tsdb.Storage.Telemetry;

namespace Tsdb.Storage.Snapshots;

/// <summary>The snapshots that exist only while a backup or a full resync reads them. Safe for concurrent use.</summary>
/// <remarks>A reader in another process may be killed, or have no write access. It locks the snapshot, which is deleted here once it is unlocked.</remarks>
/// <param name="files">The file system.</param>
/// <param name="directory">The open data directory.</param>
/// <param name="time">The clock.</param>
/// <param name="log">Receives failed deletions.</param>
internal sealed partial class TransferSnapshots(IFileSystem files, DataDirectory directory, TimeProvider time, ILogger log)
{
    private const string Prefix = "transfer-";
    private static readonly TimeSpan TimeToLock = TimeSpan.FromSeconds(30);

    // With the time of the handover. Those of an earlier run may still have a reader.
    private readonly ConcurrentDictionary<string, long> _handedOver = new(List(files, directory).ToDictionary(path => path, _ => time.GetTimestamp()));

    /// <summary>Lists their paths.</summary>
    public static IEnumerable<string> List(IFileSystem files, DataDirectory directory) =>
        from parent in new[] { directory.Snapshots, directory.Blocks }
        from name in files.ListOrEmpty(parent)
        where Name().IsMatch(name)
        select Path.Combine(parent, name);

    /// <summary>Returns the path for a new one. It is on the volume of the blocks, since hard links cannot leave that.</summary>
    public string PathOf(string name)
    {
        string usual = files.DirectoryExists(directory.Snapshots) ? directory.Snapshots : directory.Path;
        return Path.Combine(files.AreOnDifferentVolumes(usual, directory.Blocks) ? directory.Blocks : directory.Snapshots, Prefix + name);
    }

    /// <summary>Leaves a snapshot to another process.</summary>
    public void HandOver(string path)
    {
        _handedOver[path] = time.GetTimestamp();
        files.CreateFile(new DataDirectory(path).LockFile).Dispose();
    }

    /// <summary>Deletes those that no process reads any longer. Call periodically.</summary>
    public void DeleteReleased()
    {
        foreach ((string path, _) in _handedOver.Where(snapshot => time.GetElapsedTime(snapshot.Value) > TimeToLock))
        {
            try
            {
                if (IsLocked(new DataDirectory(path).LockFile))
                {
                    continue;
                }

                files.DeleteDirectory(path);
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                StorageLog.OrphanNotRemoved(log, path, failure.Message);
            }

            _handedOver.TryRemove(path, out _);
        }
    }

    private bool IsLocked(string lockFile)
    {
        if (!files.FileExists(lockFile))
        {
            return false;
        }

        using IDisposable? held = files.TryLock(lockFile);
        return held is null;
    }

    [GeneratedRegex($"^{Prefix}{SnapshotNames.Pattern}$")]
    private static partial Regex Name();
}
