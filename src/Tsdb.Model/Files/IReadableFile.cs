namespace Tsdb.Model.Files;

/// <summary>A file open for reading. Safe for concurrent use; the opener disposes it.</summary>
internal interface IReadableFile : IDisposable
{
    /// <summary>The file's path.</summary>
    string Path { get; }

    /// <summary>The file's length in bytes when it was opened.</summary>
    long LengthBytes { get; }

    /// <summary>Reads into the span from an offset and returns the number of bytes read, which is short only at the end of the file.</summary>
    /// <exception cref="UnreadableException">A byte is unreadable; the span holds the preceding bytes.</exception>
    int Read(long offsetBytes, Span<byte> destination);

    /// <summary>Maps the whole file into memory. The file must not be truncated while mapped. Dispose the mapping before the file.</summary>
    IMappedFile Map();
}
