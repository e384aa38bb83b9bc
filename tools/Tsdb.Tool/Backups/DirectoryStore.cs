using Tsdb.Model.Files;

namespace Tsdb.Tool.Backups;

/// <summary>A backup store in a directory, which should be on another disk or machine. Safe for concurrent use.</summary>
/// <remarks>The first write locks the directory until the store is disposed, so that no other process deletes parts that this backup relies on.</remarks>
/// <param name="files">The disk.</param>
/// <param name="rootPath">The directory; created on the first write.</param>
internal sealed class DirectoryStore(IFileSystem files, string rootPath) : IBackupStore
{
    private const string TempExtension = ".tmp";

    private readonly Lock _gate = new();
    private IDisposable? _lock; // guarded by _gate; held from the first change on

    /// <inheritdoc/>
    public string Address => rootPath;

    /// <inheritdoc/>
    public Task<IReadOnlyList<StoredObject>> ListAsync(string directory, CancellationToken cancellationToken) => Try(directory, "read", path =>
        (IReadOnlyList<StoredObject>)[.. NamesIn(path).Where(name => !IsTemporary(name)).Select(name => new StoredObject(name, DateTimeOffset.MinValue))]);

    /// <inheritdoc/>
    public Task WriteAsync(string name, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken) => Try(name, "written", path =>
    {
        cancellationToken.ThrowIfCancellationRequested();
        PrepareForWrites();
        string directory = Path.GetDirectoryName(path)!;
        if (!files.DirectoryExists(directory))
        {
            files.CreateDirectory(directory);
            files.SyncDirectory(rootPath);
        }

        using (IWritableFile file = files.CreateFile(path + TempExtension))
        {
            file.Write(0, bytes.Span);
            file.Sync();
        }

        files.Rename(path + TempExtension, path);
        files.SyncDirectory(directory);
        return true;
    });

    /// <inheritdoc/>
    public Task<StoredBytes> ReadAsync(string name, CancellationToken cancellationToken) => Try(name, "read", path =>
    {
        using IReadableFile file = files.OpenForReading(path);
        var bytes = new StoredBytes(checked((int)file.LengthBytes));
        return file.Read(0, bytes.Memory.Span) == bytes.Memory.Length ? bytes : throw new IOException($"{path} was truncated while being read.");
    });

    /// <inheritdoc/>
    public Task DeleteAsync(string name, CancellationToken cancellationToken) => Try(name, "deleted", path =>
    {
        PrepareForWrites();
        files.DeleteFile(path);
        return true;
    });

    /// <inheritdoc/>
    public void Dispose() => _lock?.Dispose();

    private static bool IsTemporary(string name) => name.EndsWith(TempExtension, StringComparison.Ordinal);

    private void PrepareForWrites()
    {
        lock (_gate)
        {
            if (_lock is not null)
            {
                return;
            }

            files.CreateDirectory(rootPath);
            _lock = AcquireLock();
            string[] directories = [BackupCatalog.PartsDirectory, BackupCatalog.Directory, BackupMarkers.Directory];
            foreach (string directory in directories.Select(name => Path.Combine(rootPath, name)))
            {
                foreach (string leftover in NamesIn(directory).Where(IsTemporary))
                {
                    files.DeleteFile(Path.Combine(directory, leftover));
                }
            }
        }
    }

    // Many network shares have no locks, so the user must prevent concurrent backups. At worst, a part that both were writing is lost.
    private IDisposable AcquireLock()
    {
        try
        {
            return files.TryLock(Path.Combine(rootPath, "LOCK"))
                ?? throw new BackupStoreException($"Another backup to {rootPath} is in progress: retry when it has finished.");
        }
        catch (IOException failure) when (failure is not BackupStoreException)
        {
            return new NoLock();
        }
    }

    private IReadOnlyList<string> NamesIn(string directory) => files.DirectoryExists(directory) ? files.List(directory) : [];

    // File I/O is synchronous; callers get concurrency by using several threads.
    private Task<T> Try<T>(string name, string operation, Func<string, T> action)
    {
        string path = Path.Combine(rootPath, name.Replace('/', Path.DirectorySeparatorChar));
        try
        {
            return Task.FromResult(action(path));
        }
        catch (Exception failure) when (failure is (IOException or UnauthorizedAccessException) and not BackupStoreException)
        {
            string hint = failure is IOException error && files.IsDiskFull(error)
                ? "The disk is full: free up space, then run the command again to resume."
                : failure.Message;
            throw new BackupStoreException($"{path} could not be {operation}. {hint}", failure);
        }
    }

    private sealed class NoLock : IDisposable
    {
        public void Dispose()
        {
            // No lock was taken, so there is none to release.
        }
    }
}
