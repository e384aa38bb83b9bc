namespace Tsdb.Model.Files;

/// <summary>A file open for writing. Not thread-safe. The opener disposes it; disposal does not fsync.</summary>
internal interface IWritableFile : IDisposable
{
    /// <summary>The file's path.</summary>
    string Path { get; }

    /// <summary>The file's length in bytes.</summary>
    long LengthBytes { get; }

    /// <summary>False if the path no longer refers to this file: it was deleted, moved, replaced or hidden by a mount.</summary>
    bool IsInPlace => true;

    /// <summary>Writes all of <paramref name="bytes"/> at an offset, extending the file if needed.</summary>
    void Write(long offsetBytes, ReadOnlySpan<byte> bytes);

    /// <summary>Truncates or zero-extends the file to a length.</summary>
    void SetLength(long lengthBytes);

    /// <summary>
    /// Preallocates and zero-extends the file to a length if the file system supports it; otherwise does nothing. A later fsync then need not persist a length
    /// change.
    /// </summary>
    void Reserve(long lengthBytes);

    /// <summary>Disables copy-on-write for the file, so that overwrites need no additional disk space. Does nothing if unnecessary or unsupported.</summary>
    /// <returns>False if the file must be empty for the change to apply.</returns>
    bool TryKeepPlace() => true;

    /// <summary>Makes everything written so far, and the file's length, survive a crash (fdatasync).</summary>
    void Sync();
}
