using Tsdb.Model.Files;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Files;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.StateFiles;

/// <summary>Tells a database's entries from the other files in its directory, which are never moved or deleted.</summary>
internal static class OwnEntries
{
    /// <summary>Lists the state files, blocks, WAL shards and the quarantine, as relative paths. <c>blocks/</c> and <c>wal/</c> may be mount points.</summary>
    public static string[] Of(IFileSystem files, DataDirectory directory)
    {
        return
        [
            .. files.List(directory.Path).Where(name => IsStateFile(name) || name == Path.GetFileName(directory.Quarantine)),
            .. Within(directory.Blocks, BlockNames.IsBlock),
            .. Within(directory.Wal, DataDirectory.IsWalShard),
        ];

        IEnumerable<string> Within(string parent, Func<string, bool> isOwn) =>
            files.DirectoryExists(parent) ? files.List(parent).Where(isOwn).Select(name => Path.Combine(Path.GetFileName(parent), name)) : [];
    }

    // The table has a pattern for each of these extensions, which any program may use.
    private static bool IsStateFile(string name) => Path.GetExtension(name) is CheckFile.Extension or ".reserve" or ".tmp"
        ? IsStateFile(Path.GetFileNameWithoutExtension(name))
        : StateFileTable.Find(name) is not null || (name.Split('-') is ["WAL", var shard] && DataDirectory.IsWalShard(shard));
}
