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

    /// <summary>The staging directory for the snapshot. Call <see cref="Install"/> once it is complete.</summary>
    public string Incoming => directory.Incoming;

    /// <summary>The previous data, kept until the next full resync. It is a valid data directory.</summary>
    public string Former => directory.Former;

    private string Installing => directory.Installing;

    public void Install()
    {
        if (files.DirectoryExists(Incoming))
        {
            MoveToFormer();
            InventoryFiles.Change(files, directory.Path, inventory => inventory.Only(IsNodeLocal)); // the server may have saved its tenants meanwhile
            files.Rename(Incoming, Installing);
            files.SyncDirectory(directory.Cluster);
        }

        if (files.DirectoryExists(Installing))
        {
            // The MANIFEST makes the data directory valid, so it is moved last.
            string[] names = OwnEntries.Of(files, new DataDirectory(Installing));
            MoveAll([.. names.Where(name => name != Manifest)], Installing, directory.Path);
            MoveAll([.. names.Where(name => name == Manifest)], Installing, directory.Path);
            files.DeleteDirectory(Installing);
        }
    }

    private static bool IsNodeLocal(string name) => StateFileTable.Find(name)?.IsNodeLocal == true;

    private void MoveToFormer()
    {
        string[] names = [.. OwnEntries.Of(files, directory).Where(name => !IsNodeLocal(name))];
        if (names.Contains(Manifest))
        {
            files.DeleteDirectory(Former); // left by the previous full resync
        }

        files.CreatePrivateDirectory(Former);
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
