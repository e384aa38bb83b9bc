using Tsdb.Model.Files;

namespace Tsdb.Storage.Files;

/// <summary>A writable file in a locked data directory. Writes fail once its path no longer refers to it. Not thread-safe.</summary>
/// <param name="directory">The directory.</param>
/// <param name="file">The file; ownership is transferred.</param>
internal sealed class LockedDirectoryFile(LockedDirectory directory, IWritableFile file) : IWritableFile
{
    /// <inheritdoc/>
    public string Path => file.Path;

    /// <inheritdoc/>
    public long LengthBytes => file.LengthBytes;

    /// <inheritdoc/>
    public bool IsInPlace => file.IsInPlace;

    /// <inheritdoc/>
    public void Write(long offsetBytes, ReadOnlySpan<byte> bytes)
    {
        file.Write(offsetBytes, bytes);

        // Check on every write, because some writes are acknowledged without an fsync.
        if (!file.IsInPlace)
        {
            directory.ThrowIfGone(); // prefer the more informative error
            throw new DirectoryMissingException(Path);
        }
    }

    /// <inheritdoc/>
    public void SetLength(long lengthBytes)
    {
        directory.ThrowIfGone(); // never truncate in a directory that was moved away
        file.SetLength(lengthBytes);
    }

    /// <inheritdoc/>
    public void Reserve(long lengthBytes) => file.Reserve(lengthBytes);

    /// <inheritdoc/>
    public bool TryKeepPlace() => file.TryKeepPlace();

    /// <inheritdoc/>
    public void Sync()
    {
        file.Sync();
        directory.ThrowIfGone(); // during a slow fsync, another process may have locked a new directory
    }

    /// <inheritdoc/>
    public void Dispose() => file.Dispose();
}
