namespace Tsdb.Testing.Files;

/// <summary>A handle or mapping of an in-memory file, registered with the file until disposed. Guarded by the file system's lock.</summary>
internal sealed class MemoryFileHandle : IDisposable
{
    private readonly InMemoryFileSystem _files;

    /// <summary>Opens a file. The caller holds the file system's lock.</summary>
    /// <param name="files">The file system.</param>
    /// <param name="file">The file.</param>
    /// <param name="directory">The directory of the entry that the file is opened through; null if the entry was deleted.</param>
    /// <param name="kind">The access mode.</param>
    public MemoryFileHandle(InMemoryFileSystem files, MemoryFile file, MemoryDirectory? directory, Use kind)
    {
        _files = files;
        File = file;
        Directory = directory;
        Kind = kind;
        file.Handles.Add(this);
    }

    /// <summary>The access mode of a handle.</summary>
    public enum Use
    {
        /// <summary>Reading or writing; other handles may read, write and delete the file.</summary>
        Shared,

        /// <summary>A memory mapping.</summary>
        Mapped,

        /// <summary>An exclusive lock.</summary>
        Exclusive,
    }

    /// <summary>The file that this handle refers to.</summary>
    public MemoryFile File { get; }

    /// <summary>The directory of the entry that the file was opened through; null once the entry is deleted.</summary>
    public MemoryDirectory? Directory { get; set; }

    /// <summary>The access mode that the file was opened with.</summary>
    public Use Kind { get; }

    /// <summary>Creates a mapping of the file, which may outlive this handle.</summary>
    public MemoryFileHandle Map() => new(_files, File, Directory, Use.Mapped);

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (_files.Gate)
        {
            File.Handles.Remove(this);
        }
    }
}
