using Tsdb.Model.Files;

namespace Tsdb.Testing.Files;

/// <summary>
/// A file system with unreadable pages. As on Linux, reading one fails, and a mapped one reads as zeros and is counted. Overwriting a whole page repairs it.
/// Thread-safe.
/// </summary>
internal sealed class BadSectorFileSystem(IFileSystem inner) : IFileSystem
{
    /// <summary>The size of a page, which becomes unreadable as a unit.</summary>
    public const int PageBytes = 4096;

    private readonly Lock _gate = new();
    private readonly HashSet<(string Path, long Page)> _lost = []; // guarded by _gate
    private readonly List<BadSectorMapping> _mappings = []; // guarded by _gate

    /// <summary>Makes the page at a file offset unreadable, including in existing mappings.</summary>
    public void Lose(string path, long offsetBytes)
    {
        lock (_gate)
        {
            _lost.Add((path, offsetBytes / PageBytes));
            _mappings.FindAll(mapping => mapping.Path == path).ForEach(mapping => mapping.Lose(offsetBytes / PageBytes));
        }
    }

    /// <inheritdoc/>
    public void CreateDirectory(string path) => inner.CreateDirectory(path);

    /// <inheritdoc/>
    public bool DirectoryExists(string path) => inner.DirectoryExists(path);

    /// <inheritdoc/>
    public bool FileExists(string path) => inner.FileExists(path);

    /// <inheritdoc/>
    public IReadOnlyList<string> List(string directory) => inner.List(directory);

    /// <inheritdoc/>
    public IWritableFile CreateFile(string path)
    {
        IWritableFile file = inner.CreateFile(path);
        ClearLostPages(path);
        return new BadSectorWritableFile(this, file);
    }

    /// <inheritdoc/>
    public IWritableFile OpenForWriting(string path) => new BadSectorWritableFile(this, inner.OpenForWriting(path));

    /// <inheritdoc/>
    public IReadableFile OpenForReading(string path) => new BadSectorReadableFile(this, inner.OpenForReading(path));

    /// <inheritdoc/>
    public bool TryLink(string path, string newPath)
    {
        bool isLinked = inner.TryLink(path, newPath);
        lock (_gate)
        {
            _lost.UnionWith([.. _lost.Where(page => isLinked && page.Path == path).Select(page => (newPath, page.Page))]);
        }

        return isLinked;
    }

    /// <inheritdoc/>
    public void Rename(string from, string to)
    {
        inner.Rename(from, to);
        lock (_gate)
        {
            _lost.RemoveWhere(page => page.Path == to);
            (string Path, long Page)[] moved = [.. _lost.Where(page => page.Path == from || page.Path.StartsWith(from + '/', StringComparison.Ordinal))];
            _lost.ExceptWith(moved);
            _lost.UnionWith(moved.Select(page => (to + page.Path[from.Length..], page.Page)));
        }
    }

    /// <inheritdoc/>
    public void DeleteFile(string path)
    {
        inner.DeleteFile(path);
        ClearLostPages(path);
    }

    /// <inheritdoc/>
    public void DeleteDirectory(string path) => inner.DeleteDirectory(path);

    /// <inheritdoc/>
    public void SyncDirectory(string path) => inner.SyncDirectory(path);

    /// <inheritdoc/>
    public IDisposable? TryLock(string path) =>
        FindLost(path, 0, 1) is null ? inner.TryLock(path) : throw new UnreadableException(path, 0, new IOException("Input/output error", 5));

    /// <inheritdoc/>
    public bool IsDiskFull(IOException error) => inner.IsDiskFull(error);

    /// <summary>Returns the first unreadable page in a byte range, or null if there is none.</summary>
    internal long? FindLost(string path, long offsetBytes, long endBytes)
    {
        lock (_gate)
        {
            for (long page = offsetBytes / PageBytes; page * PageBytes < endBytes; page++)
            {
                if (_lost.Contains((path, page)))
                {
                    return page;
                }
            }

            return null;
        }
    }

    internal void Restore(string path, long page)
    {
        lock (_gate)
        {
            _lost.Remove((path, page));
        }
    }

    internal IMappedFile Map(string path, IReadableFile file)
    {
        lock (_gate)
        {
            var mapping = new BadSectorMapping(path, file.Map(), closed => Remove(closed));
            foreach ((string _, long page) in _lost.Where(page => page.Path == path))
            {
                mapping.Lose(page);
            }

            _mappings.Add(mapping);
            return mapping;
        }
    }

    private void Remove(BadSectorMapping mapping)
    {
        lock (_gate)
        {
            _mappings.Remove(mapping);
        }
    }

    private void ClearLostPages(string path)
    {
        lock (_gate)
        {
            _lost.RemoveWhere(page => page.Path == path);
        }
    }
}
