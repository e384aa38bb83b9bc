using Microsoft.Extensions.Logging.Abstractions;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage;
using Tsdb.Storage.Files;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Recovery;

namespace Tsdb.Tool.Backups;

/// <summary>A data directory that does not change during the backup: either locked, or a temporary snapshot of one in use.</summary>
internal sealed class BackupSource : IDisposable
{
    private readonly IFileSystem _files;
    private readonly IDisposable _lock;
    private readonly bool _isTemporary;

    private BackupSource(IFileSystem files, string directory, IDisposable directoryLock, bool isTemporary)
    {
        _files = files;
        _lock = directoryLock;
        _isTemporary = isTemporary;
        DirectoryPath = directory;
    }

    public string DirectoryPath { get; }

    /// <summary>Locks a data directory or, if it is in use, requests a snapshot from its server.</summary>
    /// <param name="files">The disk.</param>
    /// <param name="path">The data directory, or a snapshot.</param>
    /// <param name="server">A client of the server that may have it open.</param>
    /// <param name="allowsUnlocked">As <see cref="StorageOptions.AllowUnlockedFolder"/>.</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <exception cref="DataFolderException">It is not a data directory, or it is in use and no snapshot can be created.</exception>
    public static async Task<BackupSource> OpenAsync(
        IFileSystem files, string path, HttpClient server, bool allowsUnlocked, CancellationToken cancellationToken)
    {
        var directory = new DataDirectory(path);
        if (!files.FileExists(Path.Combine(path, ManifestFile.Name)))
        {
            throw new DataFolderException(path, $"{path} is not a data directory: it has no {ManifestFile.Name}.");
        }

        if (DirectoryLock.TryAcquire(files, directory, allowsUnlocked, NullLogger.Instance) is { } ownLock)
        {
            return new BackupSource(files, path, ownLock, isTemporary: false);
        }

        var snapshots = new ServerSnapshots(files, directory, server);
        snapshots.DeleteLeftovers();
        (string snapshot, IDisposable snapshotLock) = await snapshots.CreateAsync(cancellationToken);
        return new BackupSource(files, snapshot, snapshotLock, isTemporary: true);
    }

    /// <summary>Releases the lock and deletes a temporary snapshot.</summary>
    public void Dispose()
    {
        _lock.Dispose();
        if (_isTemporary)
        {
            _files.DeleteDirectory(DirectoryPath);
        }
    }
}
