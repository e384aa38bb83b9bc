using Tsdb.Model.Files;
using Tsdb.Storage.Files;
using Tsdb.Storage.Snapshots;

namespace Tsdb.Cluster.Following;

/// <summary>
/// Puts a received copy into the place of what a data folder has. It can be stopped at any moment and begun again: which folders there are says how far it was.
/// </summary>
/// <param name="files">The disk.</param>
/// <param name="folder">The data folder, which nobody has open.</param>
internal sealed class FolderInstaller(IFileSystem files, DataFolder folder)
{
    private const string ClusterName = "cluster";
    private const string Manifest = "MANIFEST";

    // No copy brings these, and without its tokens the server would let anybody in at its next start.
    private static readonly string[] OfThisServer = [ClusterName, FolderContent.TokensName, "USAGE"];

    private readonly string _cluster = Path.Combine(folder.Path, ClusterName);

    /// <summary>Where the copy is received. Once it is whole, <see cref="Install"/> takes it from here.</summary>
    public string Incoming => Path.Combine(_cluster, "incoming");

    /// <summary>Where what the folder had before is kept, until the next copy: a data folder that can be opened.</summary>
    public string Former => Path.Combine(_cluster, "former");

    private string Installing => Path.Combine(_cluster, "installing");

    /// <summary>Installs the copy.</summary>
    public void Install()
    {
        if (files.DirectoryExists(Incoming))
        {
            SetAside();
            files.Rename(Incoming, Installing);
            files.SyncDirectory(_cluster);
        }

        if (files.DirectoryExists(Installing))
        {
            // The MANIFEST makes it a data folder, so it comes last.
            foreach (string name in files.List(Installing).OrderBy(name => name == Manifest))
            {
                files.Rename(Path.Combine(Installing, name), Path.Combine(folder.Path, name));
                files.SyncDirectory(folder.Path);
            }

            files.DeleteDirectory(Installing);
        }
    }

    private void SetAside()
    {
        string[] names = [.. files.List(folder.Path).Where(name => !OfThisServer.Contains(name) && name != Path.GetFileName(folder.LockFile))];
        if (names.Contains(Manifest))
        {
            files.DeleteDirectory(Former); // of the copy before this one
        }

        files.CreatePrivateDirectory(Former);
        foreach (string name in names.OrderBy(name => name != Manifest))
        {
            files.Rename(Path.Combine(folder.Path, name), Path.Combine(Former, name));
        }

        files.SyncDirectory(Former);
        files.SyncDirectory(folder.Path);
    }
}
