using Tsdb.Model.Files;
using Tsdb.Model.Objects;
using Tsdb.ObjectStorage;

namespace Tsdb.Tool.Backups;

/// <summary>A backup store in a directory, which should be on another disk or machine. Safe for concurrent use.</summary>
/// <remarks>
/// The first write locks the directory until the store is disposed, so that no other process deletes parts that this backup relies on. Nothing then needs to
/// be kept for its age, and all objects are listed with the minimum time.
/// </remarks>
/// <param name="files">The disk.</param>
/// <param name="rootPath">The directory; created on the first write.</param>
internal sealed class LockedDirectoryStore(IFileSystem files, string rootPath) : IObjectStore
{
    private readonly DirectoryStore _objects = new(files, rootPath);
    private readonly Lock _gate = new();
    private bool _isPrepared; // guarded by _gate, as is _lock
    private IDisposable? _lock;

    /// <inheritdoc/>
    public string Address => rootPath;

    /// <inheritdoc/>
    public async Task<IReadOnlyList<StoredObject>> ListAsync(string directory, CancellationToken cancellationToken) =>
    [
        .. from found in await _objects.ListAsync(directory, cancellationToken)
           where !IsTemporary(found.Name)
           select found with { Written = DateTimeOffset.MinValue },
    ];

    /// <inheritdoc/>
    public Task WriteAsync(string name, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken) =>
        Prepared().WriteAsync(name, bytes, cancellationToken);

    /// <inheritdoc/>
    public Task<StoredBytes> ReadAsync(string name, CancellationToken cancellationToken) => _objects.ReadAsync(name, cancellationToken);

    /// <inheritdoc/>
    public Task<Stream> OpenAsync(string name, int offsetBytes, int lengthBytes, CancellationToken cancellationToken) =>
        _objects.OpenAsync(name, offsetBytes, lengthBytes, cancellationToken);

    /// <inheritdoc/>
    public Task DeleteAsync(string name, CancellationToken cancellationToken) => Prepared().DeleteAsync(name, cancellationToken);

    /// <inheritdoc/>
    public void Dispose()
    {
        _lock?.Dispose();
        _objects.Dispose();
    }

    private static bool IsTemporary(string name) => name.EndsWith(DirectoryStore.TempExtension, StringComparison.Ordinal)
        && (BackupCatalog.IsPart(Path.GetFileNameWithoutExtension(name)) || BackupCatalog.IsGenerated(name));

    private DirectoryStore Prepared()
    {
        lock (_gate)
        {
            try
            {
                if (!_isPrepared)
                {
                    files.CreateDirectory(rootPath);
                    _lock ??= TryLock();
                    DeleteLeftovers();
                    _isPrepared = true;
                }

                return _objects;
            }
            catch (Exception failure) when (failure is (IOException or UnauthorizedAccessException) and not ObjectStoreException)
            {
                throw _objects.Describe(rootPath, "written", failure);
            }
        }
    }

    private void DeleteLeftovers()
    {
        string[] directories = [BackupCatalog.PartsDirectory, BackupCatalog.Directory, BackupMarkers.Directory];
        foreach (string directory in directories.Select(name => Path.Combine(rootPath, name)).Where(files.DirectoryExists))
        {
            foreach (string leftover in files.List(directory).Where(IsTemporary))
            {
                files.DeleteFile(Path.Combine(directory, leftover));
            }
        }
    }

    // Many network shares have no locks, so the user must prevent concurrent backups. At worst, a part that both were writing is lost.
    private IDisposable? TryLock()
    {
        try
        {
            return files.TryLock(Path.Combine(rootPath, "LOCK"))
                ?? throw new ObjectStoreException($"Another backup to {rootPath} is in progress: retry when it has finished.");
        }
        catch (IOException failure) when (failure is not ObjectStoreException)
        {
            return null;
        }
    }
}
