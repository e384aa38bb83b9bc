using Tsdb.Cluster.Security;
using Tsdb.Model.Files;
using Tsdb.Storage.Files;
using Tsdb.Storage.StateFiles;

namespace Tsdb.Cluster.Membership;

/// <summary>Marks the data directory of a node that left its cluster. Such a node runs as a single server regardless of its flags.</summary>
internal static class FormerMember
{
    private const string FileName = "left";

    /// <summary>Returns true if the data directory's node has left its cluster, and if so deletes its certificates and Raft state.</summary>
    public static bool Is(IFileSystem files, string dataDirectory)
    {
        ArgumentNullException.ThrowIfNull(files);
        var folder = new ClusterDirectory(files, dataDirectory);
        if (folder.TryRead(FileName) is null)
        {
            return false;
        }

        foreach (string name in OwnEntries.OfNode(files, new DataDirectory(dataDirectory)).Where(name => Path.GetFileName(name) != FileName))
        {
            files.DeleteEntry(Path.Combine(dataDirectory, name));
        }

        if (new DataDirectory(dataDirectory).DirectoryIdFile is var id && files.FileExists(id))
        {
            files.DeleteFile(id);
        }

        return true;
    }

    /// <summary>Records that this node has left.</summary>
    internal static void Mark(ClusterDirectory folder) =>
        folder.Write(FileName, "This server left its cluster. To found or join another one, delete the directory that contains this file.\n");
}
