using Tsdb.Model.Files;
using Tsdb.Storage.Files;

namespace Tsdb.Cluster.Following;

/// <summary>Decides whether a full resync fits on a node's disks. Not thread-safe.</summary>
/// <param name="files">The file system.</param>
/// <param name="directory">The data directory.</param>
/// <param name="time">The clock.</param>
internal sealed class ResyncSpace(IFileSystem files, DataDirectory directory, TimeProvider time)
{
    private const long MiB = 1 << 20;
    private const long PauseSecondsPerMiB = 10;
    private const long MaxPauseSeconds = 3600;
    private const string Remedy = "Enlarge the disk or free space there, and it resumes";

    private Failure? _failure;

    private string Volume => files.AreOnDifferentVolumes(directory.Blocks, directory.Path) ? directory.Blocks : directory.Path;

    private long FreeBytes => new[] { Volume, directory.Path }.Distinct().Sum(path => files.SpaceOf(path)?.FreeBytes ?? 0);

    /// <summary>Returns why the primary's data should not be copied now; null if it may fit.</summary>
    /// <param name="sourceBytes">The size of the primary's blocks.</param>
    public string? FindObstacle(long sourceBytes)
    {
        if (FindLack(Volume, sourceBytes, "a copy of the primary's data") is { } lack)
        {
            return lack;
        }

        // The free space does not show a quota, so a copy is repeated eventually even if nothing seems to have changed.
        return _failure is { } last && FreeBytes < last.FreeBytes + MiB && sourceBytes > last.SourceBytes - MiB
            && time.GetElapsedTime(last.At).TotalSeconds < Math.Min(MaxPauseSeconds, PauseSecondsPerMiB * last.WrittenBytes / MiB)
            ? $"it needs more than {Math.Max(sourceBytes, last.WrittenBytes) / MiB} MiB of free disk space, and the last copy failed: {last.Reason}. {Remedy}."
            : null;
    }

    /// <summary>Returns why the previous data cannot be copied to <c>cluster/former</c>; null if it fits.</summary>
    public string? FindObstacleToKeeping(long bytes) => FindLack(directory.Cluster, bytes, "the data that it replaces");

    /// <summary>Records that a copy filled the disk. Call once it is deleted.</summary>
    public void RecordFailure(long sourceBytes, long writtenBytes, string reason) =>
        _failure = new Failure(time.GetTimestamp(), sourceBytes, writtenBytes, FreeBytes, reason.TrimEnd('.'));

    private string? FindLack(string path, long bytes, string purpose)
    {
        long neededBytes = bytes + (bytes / 16); // for parity, state files and the WAL
        return files.SpaceOf(path) is (long freeBytes, > 0) && freeBytes < neededBytes
            ? $"it needs {(neededBytes / MiB) + 1} MiB of free disk space in {path} for {purpose}, and has {freeBytes / MiB} MiB. {Remedy}."
            : null;
    }

    private sealed record Failure(long At, long SourceBytes, long WrittenBytes, long FreeBytes, string Reason);
}
