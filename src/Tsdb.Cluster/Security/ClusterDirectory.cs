using Tsdb.Model.Files;
using Tsdb.Storage.Files;
using Tsdb.Storage.StateFiles;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Cluster.Security;

/// <summary>
/// The subdirectory <c>cluster</c> of a data directory: small text files that only their owner can read. Writes to one file must not be concurrent.
/// </summary>
/// <remarks>Snapshots and backups exclude it, since a copy of the data must not share the node's identity.</remarks>
/// <param name="files">The file system.</param>
/// <param name="dataDirectory">The data directory.</param>
internal sealed class ClusterDirectory(IFileSystem files, string dataDirectory)
{
    /// <summary>The directory's path.</summary>
    public string Path { get; } = System.IO.Path.Combine(dataDirectory, "cluster");

    /// <summary>Returns the path of a file in it.</summary>
    public string PathOf(string name) => System.IO.Path.Combine(Path, name);

    /// <summary>Creates the directory if needed, and locks it; null if another process holds the lock.</summary>
    /// <exception cref="IOException">The file system does not support locking.</exception>
    public IDisposable? TryLock()
    {
        files.CreatePrivateDirectory(dataDirectory);
        files.CreatePrivateDirectory(Path);
        return files.TryLock(PathOf("lock"));
    }

    /// <summary>Reads a file; null if it does not exist.</summary>
    public string? TryRead(string name) => files.TryReadText(PathOf(name));

    /// <summary>Returns false if a file does not match its check file.</summary>
    public bool IsIntact(StateFile file) => new StateFileVerifier(files, dataDirectory).FindDamage(file.Equals).Count == 0;

    /// <summary>Replaces a file atomically and durably.</summary>
    public void Write(string name, string text)
    {
        files.CreatePrivateDirectory(dataDirectory);
        files.CreatePrivateDirectory(Path);
        StateFileTable.Find(StateFile.ClusterPrefix + name)!.Replace(files, dataDirectory, Text.UTF8.GetBytes(text));
        files.SyncDirectory(dataDirectory);
    }
}
