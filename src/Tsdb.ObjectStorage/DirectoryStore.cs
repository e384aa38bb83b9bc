using Tsdb.Model.Files;
using Tsdb.Model.Objects;

namespace Tsdb.ObjectStorage;

/// <summary>An object store in a directory, which several machines may share. Safe for concurrent use.</summary>
/// <remarks>An interrupted write leaves an object whose name ends in <see cref="TempExtension"/>. File I/O blocks the caller's thread.</remarks>
/// <param name="files">The disk.</param>
/// <param name="rootPath">The directory; created on the first write.</param>
internal sealed class DirectoryStore(IFileSystem files, string rootPath) : IObjectStore
{
    /// <summary>Ends the name of an object while it is being written.</summary>
    public const string TempExtension = ".tmp";

    /// <inheritdoc/>
    public string Address => rootPath;

    /// <inheritdoc/>
    public Task<IReadOnlyList<StoredObject>> ListAsync(string directory, CancellationToken cancellationToken) => Try(
        directory, "read", path => (IReadOnlyList<StoredObject>)[.. ObjectsIn(path, prefix: "").OrderBy(found => found.Name, StringComparer.Ordinal)]);

    /// <inheritdoc/>
    public Task WriteAsync(string name, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken) => Try(name, "written", path =>
    {
        cancellationToken.ThrowIfCancellationRequested();
        string directory = Path.GetDirectoryName(path)!;
        CreateDurably(directory);
        files.CloseToOthers(Path.Combine(rootPath, name.Split('/')[0])); // its older objects may be readable by all. The root may be shared
        files.DeleteFile(path + TempExtension);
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
    public Task<Stream> OpenAsync(string name, int offsetBytes, int lengthBytes, CancellationToken cancellationToken) =>
        Try<Stream>(name, "read", path => new FileRangeStream(files.OpenForReading(path), offsetBytes, lengthBytes));

    /// <inheritdoc/>
    public Task DeleteAsync(string name, CancellationToken cancellationToken) => Try(name, "deleted", path =>
    {
        string directory = Path.GetDirectoryName(path)!;
        if (files.DirectoryExists(directory))
        {
            files.DeleteFile(path);

            // Another writer may be about to add an object to a top-level directory.
            if (name.AsSpan().Count('/') > 1 && files.List(directory).Count == 0)
            {
                files.DeleteDirectory(directory);
            }
        }

        return true;
    });

    /// <inheritdoc/>
    public void Dispose()
    {
        // No file stays open between calls.
    }

    /// <summary>Describes the failure of an operation on a path.</summary>
    public ObjectStoreException Describe(string path, string operation, Exception failure) => new(
        $"{path} could not be {operation}. "
            + (failure is IOException error && files.IsDiskFull(error) ? "The disk is full: free up space, then try again to resume." : failure.Message),
        failure)
    {
        IsMissing = failure is FileNotFoundException or DirectoryNotFoundException,
        IsRefused = failure is UnauthorizedAccessException || failure.InnerException is UnauthorizedAccessException,
    };

    private void CreateDurably(string directory)
    {
        List<string> parentsOfNew = [];
        for (string path = directory; !files.DirectoryExists(path); path = parentsOfNew[^1])
        {
            parentsOfNew.Add(Path.GetDirectoryName(path)!);
        }

        if (parentsOfNew.Count > 0)
        {
            files.CreatePrivateDirectory(rootPath);
            files.CreateDirectory(directory);
            parentsOfNew.ForEach(files.SyncDirectory);
        }
    }

    private IEnumerable<StoredObject> ObjectsIn(string directory, string prefix) =>
        from name in files.DirectoryExists(directory) ? files.List(directory) : []
        where name != "lost+found" // of a volume that is mounted here; only root can read it
        let path = Path.Combine(directory, name)
        from found in files.DirectoryExists(path) ? ObjectsIn(path, $"{prefix}{name}/") : [new StoredObject(prefix + name, files.LastWriteTimeOf(path))]
        select found;

    private Task<T> Try<T>(string name, string operation, Func<string, T> action)
    {
        string path = Path.Combine(rootPath, name.Replace('/', Path.DirectorySeparatorChar));
        try
        {
            return Task.FromResult(action(path));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw Describe(path, operation, failure);
        }
    }
}
