using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Files;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Recovery;
using Tsdb.Storage.StateFiles;

namespace Tsdb.Tool.Backups;

/// <summary>
/// The marker file <c>RESTORE</c>. It names the backup being restored, so that an interrupted restore can resume and never overwrites other data.
/// </summary>
/// <param name="files">The disk.</param>
/// <param name="directory">The target directory.</param>
internal sealed class RestoreMarker(IFileSystem files, string directory)
{
    private readonly string _path = new DataDirectory(directory).RestoreMarker;
    private readonly string _tempPath = new DataDirectory(directory).RestoreMarker + ".tmp";

    /// <summary>Marks a directory, creating it if needed, or accepts one with an interrupted restore of the same backup.</summary>
    /// <exception cref="DataFolderException">The directory has files of a database.</exception>
    public void Begin(string backup)
    {
        files.CreatePrivateDirectory(directory);
        files.SyncAncestors(directory);
        files.DeleteFile(_tempPath);
        if (files.FileExists(_path) && Read() == backup)
        {
            return;
        }

        PrometheusDirectory.Reject(files, directory);
        var target = new DataDirectory(directory);
        if (OwnEntries.Of(files, target).Concat(OwnEntries.OfNode(files, target)).FirstOrDefault() is { } entry)
        {
            string content = files.FileExists(_path) ? $"contains an incomplete restore of another backup, {Read()}" : $"is not empty (it has {entry})";
            throw new DataFolderException(
                directory, $"{directory} {content}: restore requires a directory without a database. Choose another one, or empty it.");
        }

        using (IWritableFile file = files.CreateFile(_tempPath))
        {
            file.Write(0, System.Text.Encoding.UTF8.GetBytes(backup));
            file.Sync();
        }

        files.Rename(_tempPath, _path);
        files.SyncDirectory(directory);
    }

    /// <summary>True if the restore completed but was interrupted before it removed the marker.</summary>
    public bool IsRestoreComplete => files.FileExists(Path.Combine(directory, ManifestFile.Name));

    /// <summary>Removes the marker.</summary>
    public void End()
    {
        files.DeleteFile(_path);
        files.SyncDirectory(directory);
    }

    private string Read()
    {
        using IReadableFile file = files.OpenForReading(_path);
        byte[] bytes = new byte[Math.Min(file.LengthBytes, 1024)];
        return System.Text.Encoding.UTF8.GetString(bytes, 0, file.Read(0, bytes));
    }
}
