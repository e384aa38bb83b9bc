using Tsdb.Model.Files;

namespace Tsdb.Storage.Files;

/// <summary>
/// A file system wrapper for a locked data directory. Changes and fsyncs fail once the directory's path no longer refers to the locked directory. Safe for
/// concurrent use.
/// </summary>
/// <remarks>
/// A directory in use can be deleted, moved, replaced by a restore, unmounted, or hidden by a mount. This is detected through the open LOCK file. The race
/// between check and change is negligible for operator actions.
/// </remarks>
/// <param name="files">The underlying file system.</param>
/// <param name="directoryPath">The data directory.</param>
/// <param name="fileLock">Its lock; ownership is transferred.</param>
internal sealed class LockedDirectory(IFileSystem files, string directoryPath, IDisposable fileLock) : IFileSystem, IDisposable
{
    /// <summary>The underlying file system.</summary>
    public IFileSystem Inner => files;

    /// <summary>True if the path no longer refers to the locked directory.</summary>
    public bool IsGone => fileLock is IFileLock { IsInPlace: false };

    /// <summary>The exception to report if the directory is gone; otherwise null.</summary>
    public DirectoryMissingException? Loss => IsGone ? new DirectoryMissingException(directoryPath) : null;

    /// <summary>Throws if the directory is gone.</summary>
    /// <exception cref="DirectoryMissingException">The directory is gone.</exception>
    public void ThrowIfGone()
    {
        if (Loss is { } loss)
        {
            throw loss;
        }
    }

    /// <inheritdoc/>
    public void CreateDirectory(string path)
    {
        ThrowIfGone();
        files.CreateDirectory(path);
    }

    /// <inheritdoc/>
    public void CreatePrivateDirectory(string path)
    {
        ThrowIfGone();
        files.CreatePrivateDirectory(path);
    }

    /// <inheritdoc/>
    void IFileSystem.CreateDirectoryLike(string path, string model)
    {
        ThrowIfGone();
        files.CreateDirectoryLike(path, model);
    }

    /// <inheritdoc/>
    public bool DirectoryExists(string path) => files.DirectoryExists(path);

    /// <inheritdoc/>
    public bool FileExists(string path) => files.FileExists(path);

    /// <inheritdoc/>
    public IReadOnlyList<string> List(string directory) => files.List(directory);

    /// <inheritdoc/>
    public IWritableFile CreateFile(string path)
    {
        ThrowIfGone();
        return new LockedDirectoryFile(this, files.CreateFile(path));
    }

    /// <inheritdoc/>
    public IWritableFile OpenForWriting(string path)
    {
        ThrowIfGone();
        return new LockedDirectoryFile(this, files.OpenForWriting(path));
    }

    /// <inheritdoc/>
    public IReadableFile OpenForReading(string path) => files.OpenForReading(path);

    /// <inheritdoc/>
    string IFileSystem.FingerprintOf(string directory) => files.FingerprintOf(directory);

    /// <inheritdoc/>
    string IFileSystem.MountOf(string directory) => files.MountOf(directory);

    /// <inheritdoc/>
    bool IFileSystem.IsMountPoint(string directory) => files.IsMountPoint(directory);

    /// <inheritdoc/>
    public bool TryLink(string path, string newPath)
    {
        ThrowIfGone();
        return files.TryLink(path, newPath);
    }

    /// <inheritdoc/>
    public void Rename(string from, string to)
    {
        ThrowIfGone();
        files.Rename(from, to);
    }

    /// <inheritdoc/>
    public void DeleteFile(string path)
    {
        ThrowIfGone();
        files.DeleteFile(path);
    }

    /// <inheritdoc/>
    public void DeleteDirectory(string path)
    {
        ThrowIfGone();
        files.DeleteDirectory(path);
    }

    /// <inheritdoc/>
    public void SyncDirectory(string path)
    {
        files.SyncDirectory(path);
        ThrowIfGone();
    }

    /// <inheritdoc/>
    public IDisposable? TryLock(string path) => files.TryLock(path);

    /// <inheritdoc/>
    public bool IsDiskFull(IOException error) => files.IsDiskFull(error);

    /// <summary>Releases the lock.</summary>
    public void Dispose() => fileLock.Dispose();
}
