using Tsdb.Model.Files;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Files;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.StateFiles;

/// <summary>Tells a database's entries from the other files in its directory, which are never moved or deleted.</summary>
internal static class OwnEntries
{
    /// <summary>Lists the state files, blocks, WAL shards and quarantined entries, as relative paths. Their parents may be mount points.</summary>
    public static string[] Of(IFileSystem files, DataDirectory directory) =>
    [
        .. files.ListOrEmpty(directory.Path).Where(IsStateFile),
        .. Within(files, directory.Blocks, name => BlockNames.IsBlockIn(files, directory.Blocks, name)),
        .. Within(files, directory.Wal, DataDirectory.IsWalShard),
        .. Within(files, directory.Quarantine, IsQuarantined),
    ];

    /// <summary>Lists what a cluster node has in addition, except for its former data.</summary>
    public static string[] OfNode(IFileSystem files, DataDirectory directory) =>
    [
        .. Within(files, directory.Cluster, name => name == DataDirectory.ReserveName || IsStateFile(StateFile.ClusterPrefix + name)),
        .. Within(files, directory.Blocks, name => name == DataDirectory.ReserveName),
        .. Within(files, directory.Wal, name => name == DataDirectory.ReserveName),
        .. new[] { directory.Incoming, directory.IncomingBlocks, directory.Installing }
            .Where(files.DirectoryExists).Select(path => Path.GetRelativePath(directory.Path, path)),
    ];

    /// <summary>Lists the state files that count against the size limit. The cache of the storage tier has its own limit.</summary>
    public static IEnumerable<string> StateOf(IFileSystem files, DataDirectory directory) => files.ListOrEmpty(directory.Path)
        .Where(name => IsStateFile(name) && name != Path.GetFileName(directory.TierCache))
        .Concat(OfNode(files, directory));

    /// <summary>Takes the access of other accounts from a database's entries. The directory itself may be shared, and stays as it is.</summary>
    public static void CloseToOthers(IFileSystem files, DataDirectory directory)
    {
        if (!Array.Exists([directory.Path, directory.Blocks, directory.Wal], files.IsOpenToOthers))
        {
            return;
        }

        foreach (string name in Of(files, directory).Concat(OfNode(files, directory)))
        {
            files.CloseToOthers(Path.Combine(directory.Path, name));
        }

        files.CloseToOthers(directory.Snapshots);
    }

    /// <summary>Deletes a database, and those of its directories that hold nothing else.</summary>
    public static void Delete(IFileSystem files, DataDirectory directory)
    {
        foreach (string name in Of(files, directory))
        {
            files.DeleteEntry(Path.Combine(directory.Path, name));
        }

        foreach (string path in (string[])[directory.Blocks, directory.Wal, directory.Quarantine, directory.Path])
        {
            if (files.DirectoryExists(path) && files.List(path).Count == 0)
            {
                files.DeleteDirectory(path);
            }
        }
    }

    /// <summary>Returns true for the name of a block or a <see cref="QuarantinedCopy"/>.</summary>
    public static bool IsQuarantined(string name) => BlockNames.IsBlock(name)
        || (name.LastIndexOf('-') is > 0 and int dash && uint.TryParse(name.AsSpan(dash + 1), out _) && name[..dash] is var original
            && (original == QuarantinedCopy.Losses || IsStateFile(original) || IsStateFile(StateFile.ClusterPrefix + original)));

    private static IEnumerable<string> Within(IFileSystem files, string parent, Func<string, bool> isOwn) =>
        files.ListOrEmpty(parent).Where(isOwn).Select(name => Path.Combine(Path.GetFileName(parent), name));

    // The table has a pattern for each of these extensions, which any program may use.
    private static bool IsStateFile(string name) => Path.GetExtension(name) is CheckFile.Extension or ".reserve" or ".tmp"
        ? IsStateFile(name[..name.LastIndexOf('.')])
        : StateFileTable.Find(name) is not null || (name.Split('-') is ["WAL", var shard] && DataDirectory.IsWalShard(shard));
}
