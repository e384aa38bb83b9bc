using Tsdb.Model.Files;
using Tsdb.Storage.Files;
using Tsdb.Storage.Records;
using Tsdb.Storage.StateFiles;

namespace Tsdb.Cluster.Following;

/// <summary>
/// Replaces the database in a data directory with a received snapshot. Resumable after a crash at any point: the set of existing directories records the
/// progress.
/// </summary>
/// <param name="files">The file system.</param>
/// <param name="directory">The data directory, which must not be open.</param>
internal sealed class SnapshotInstaller(IFileSystem files, DataDirectory directory)
{
    private const string Manifest = "MANIFEST";

    /// <summary>The previous data, if it is kept until the next full resync. It is a valid data directory.</summary>
    public string Former => directory.Former;

    /// <summary>The size of the previous data that can be kept only by copying it from another volume.</summary>
    public long BytesToKeep => !files.DirectoryExists(Incoming) ? 0 : OwnEntries.Of(files, directory)
        .Select(name => Path.Combine(directory.Path, name)).Where(path => files.AreOnDifferentVolumes(path, directory.Cluster)).Sum(files.SizeOf);

    private string Incoming => directory.Incoming;

    private string Installing => directory.Installing;

    /// <summary>Deletes a snapshot that was not received completely.</summary>
    public void Discard()
    {
        files.DeleteDirectory(directory.IncomingBlocks);
        files.DeleteDirectory(Incoming);
    }

    /// <summary>Installs a complete snapshot.</summary>
    public void Install(bool keepsFormer = true)
    {
        if (files.DirectoryExists(Incoming))
        {
            RemovePrevious(keepsFormer);
            InventoryFiles.Change(files, directory.Path, inventory => inventory.Only(IsNodeLocal)); // the server may have saved its tenants meanwhile
            files.Rename(Incoming, Installing);
            files.SyncDirectory(directory.Cluster);
        }

        if (files.DirectoryExists(Installing))
        {
            MoveAll([.. files.ListOrEmpty(directory.IncomingBlocks)], directory.IncomingBlocks, directory.Blocks);
            files.DeleteDirectory(directory.IncomingBlocks);

            // The MANIFEST makes the data directory valid, so it is moved last.
            string[] names = OwnEntries.Of(files, new DataDirectory(Installing));
            MoveAll([.. names.Where(name => name != Manifest)], Installing, directory.Path);
            MoveAll([.. names.Where(name => name == Manifest)], Installing, directory.Path);
            files.DeleteDirectory(Installing);
        }
    }

    private static bool IsNodeLocal(string name) => StateFileTable.Find(name)?.IsNodeLocal == true;

    private void RemovePrevious(bool keepsFormer)
    {
        string[] names = [.. OwnEntries.Of(files, directory).Where(name => !IsNodeLocal(name))];
        if (names.Contains(Manifest) || !keepsFormer)
        {
            OwnEntries.Delete(files, new DataDirectory(Former)); // of the previous full resync; release 0.4.0 also moved other files there
        }

        if (keepsFormer)
        {
            MoveToFormer(names);
        }
        else
        {
            Delete(names);
        }
    }

    private void Delete(string[] names)
    {
        InventoryFiles.Change(files, directory.Path, inventory => inventory.Only(IsNodeLocal));
        foreach (IGrouping<string, string> parent in names.OrderBy(name => name != Manifest).GroupBy(name => Path.GetDirectoryName(name)!))
        {
            foreach (string name in parent)
            {
                files.DeleteEntry(Path.Combine(directory.Path, name));
            }

            files.SyncDirectory(Path.Combine(directory.Path, parent.Key));
        }
    }

    private void MoveToFormer(string[] names)
    {
        files.CreatePrivateDirectory(Former);
        files.SyncDirectory(directory.Cluster);
        if (!files.FileExists(Path.Combine(Former, InventoryFiles.Name)) && InventoryFiles.TryRead(files, directory.Path) is { } known)
        {
            InventoryFiles.Write(files, Former, known.Only(name => !IsNodeLocal(name)).Encode());
        }

        InventoryFiles.Change(files, directory.Path, inventory => inventory.Only(IsNodeLocal));
        MoveAll([.. names.Where(name => name == Manifest)], directory.Path, Former);
        MoveAll([.. names.Where(name => name != Manifest)], directory.Path, Former);
    }

    private void MoveAll(string[] names, string from, string to)
    {
        foreach (IGrouping<string, string> parent in names.GroupBy(name => Path.GetDirectoryName(name)!))
        {
            files.CreateDirectory(Path.Combine(to, parent.Key));
            files.SyncDirectory(to);
            foreach (string name in parent)
            {
                files.Move(Path.Combine(from, name), Path.Combine(to, name));
            }

            files.SyncDirectory(Path.Combine(to, parent.Key));
            files.SyncDirectory(Path.Combine(from, parent.Key));
        }
    }
}
