using Tsdb.Cluster.Security;
using Tsdb.Model.Files;
using Tsdb.Storage.Files;

namespace Tsdb.Cluster.Membership;

/// <summary>A data folder whose server left its cluster: a single server's from then on, whatever its command line says.</summary>
public static class FormerMember
{
    private const string FileName = "left";
    private const string KeptData = "former"; // a data folder that was set aside when the server joined

    /// <summary>Says whether the server of a data folder left its cluster. The certificates and votes that it had there are deleted.</summary>
    public static bool Is(IFileSystem files, string dataDirectory)
    {
        ArgumentNullException.ThrowIfNull(files);
        var folder = new ClusterFolder(files, dataDirectory);
        if (folder.TryRead(FileName) is null)
        {
            return false;
        }

        foreach (string path in files.List(folder.Path).Where(name => name is not (FileName or KeptData)).Select(folder.PathOf))
        {
            if (files.DirectoryExists(path))
            {
                files.DeleteDirectory(path);
            }
            else
            {
                files.DeleteFile(path);
            }
        }

        if (new DataFolder(dataDirectory).DirectoryIdFile is var id && files.FileExists(id))
        {
            files.DeleteFile(id);
        }

        return true;
    }

    /// <summary>Notes that the server has left.</summary>
    internal static void Mark(ClusterFolder folder) =>
        folder.Write(FileName, "This server left its cluster. Delete the folder that this file is in to let it begin or join another one.\n");
}
