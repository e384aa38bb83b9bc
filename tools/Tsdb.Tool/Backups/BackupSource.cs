using Microsoft.Extensions.Logging.Abstractions;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage;
using Tsdb.Storage.Files;
using Tsdb.Storage.Manifests;
using Tsdb.Storage.Recovery;
using Tsdb.Storage.StateFiles;
using Tsdb.Tool.Inspecting;
using Tsdb.Tool.Verifying;

namespace Tsdb.Tool.Backups;

/// <summary>A data directory that does not change during the backup: either locked, or a temporary snapshot of one in use.</summary>
internal sealed class BackupSource : IDisposable
{
    private const int ReadOnlyFileSystem = 30; // EROFS

    private readonly IFileSystem _files;
    private readonly IDisposable? _lock;

    private BackupSource(IFileSystem files, string requested, string directory, IDisposable? directoryLock)
    {
        _files = files;
        _lock = directoryLock;
        RequestedPath = requested;
        DirectoryPath = directory;
    }

    /// <summary>The directory that the user named.</summary>
    public string RequestedPath { get; }

    /// <summary>The directory to copy.</summary>
    public string DirectoryPath { get; }

    /// <summary>True for a snapshot that the server made for this backup.</summary>
    public bool IsTemporary => DirectoryPath != RequestedPath;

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

        if (TryLock(files, directory, allowsUnlocked, out IDisposable? ownLock))
        {
            return new BackupSource(files, path, path, ownLock);
        }

        var snapshots = new ServerSnapshots(files, directory, server);
        (string snapshot, IDisposable snapshotLock) = await snapshots.CreateAsync(cancellationToken);
        return new BackupSource(files, path, snapshot, snapshotLock);
    }

    /// <summary>Finds the corruption that <c>tsdb verify</c> would find. Tiered chunks are compared with their digests when they are first copied.</summary>
    public void Verify(InspectionReport report, CancellationToken cancellationToken)
    {
        // The directory itself, since a snapshot omits some files and writes others from the server's memory.
        var stats = new VerifyStats();
        new DataDirectoryVerifier(_files, new DataDirectory(RequestedPath), report, stats, readsSamples: false) { NamesSkipped = false }
            .Verify(cancellationToken);
        if (IsTemporary && report.IsIntact)
        {
            // Meanwhile the server may have replaced a corrupt file that the snapshot still has. Blocks are compared with their digests as they are copied.
            var snapshot = new DataDirectory(DirectoryPath);
            new WalVerifier(_files, snapshot, report, stats).Verify(Manifest.Read(_files, snapshot.Path), cancellationToken);
            new StateFileVerifier(_files, snapshot.Path).Verify().ForEach(report.AddCorruption);
        }
    }

    /// <summary>Releases the lock and deletes a temporary snapshot.</summary>
    public void Dispose()
    {
        _lock?.Dispose();
        if (IsTemporary)
        {
            ServerSnapshots.TryDelete(_files, DirectoryPath);
        }
    }

    private static bool TryLock(IFileSystem files, DataDirectory directory, bool allowsUnlocked, out IDisposable? held)
    {
        try
        {
            held = DirectoryLock.TryAcquire(files, directory, allowsUnlocked, NullLogger.Instance);
            return held is not null;
        }
        catch (Exception failure) when (IsNotWritable(failure))
        {
            bool wasOpened = files.FileExists(directory.LockFile); // a snapshot has no lock file
            held = wasOpened ? files.TryLockReadOnly(directory.LockFile) : null;
            return held is not null || !wasOpened;
        }
    }

    /// <summary>Returns true if an operation failed for lack of write access.</summary>
    public static bool IsNotWritable(Exception failure) =>
        failure is UnauthorizedAccessException or IOException { HResult: ReadOnlyFileSystem } || (failure.InnerException is { } cause && IsNotWritable(cause));
}
