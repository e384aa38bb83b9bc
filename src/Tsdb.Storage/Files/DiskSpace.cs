using Tsdb.Model.Files;

namespace Tsdb.Storage.Files;

/// <summary>The space on a file system that holds part of a data directory.</summary>
/// <param name="Name">The first part that is on it: data, wal or blocks.</param>
/// <param name="FreeBytes">The space that this user can still take.</param>
/// <param name="TotalBytes">Its size.</param>
internal sealed record DiskSpace(string Name, long FreeBytes, long TotalBytes)
{
    /// <summary>Lists those whose size is known, each once.</summary>
    public static IEnumerable<DiskSpace> Of(IFileSystem files, DataDirectory directory)
    {
        HashSet<(string Mount, long TotalBytes)> seen = []; // the mount is known only on Linux
        foreach ((string name, string path) in ((string, string)[])[("data", directory.Path), ("wal", directory.Wal), ("blocks", directory.Blocks)])
        {
            if (files.SpaceOf(path) is (long freeBytes, > 0 and long totalBytes) && seen.Add((files.MountOf(path), totalBytes)))
            {
                yield return new DiskSpace(name, freeBytes, totalBytes);
            }
        }
    }
}
