namespace Tsdb.Model.Files;

/// <summary>The disk reported a read error for part of a file; other parts may be readable. Identifies the file and offset.</summary>
/// <remarks>Readers that verify checksums use <see cref="DamagedFiles"/> to treat unreadable bytes as ordinary corruption.</remarks>
internal sealed class UnreadableException : IOException
{
    /// <summary>Reports bytes that cannot be read.</summary>
    /// <param name="path">The file.</param>
    /// <param name="offsetBytes">The offset of the first unreadable byte.</param>
    /// <param name="cause">The underlying I/O error.</param>
    public UnreadableException(string path, long offsetBytes, IOException cause)
        : base($"{path} cannot be read at byte {offsetBytes}: the disk reported an I/O error", cause)
    {
        Path = path;
        OffsetBytes = offsetBytes;
        HResult = cause.HResult;
    }

    /// <summary>The file.</summary>
    public string Path { get; }

    /// <summary>The first byte that cannot be read.</summary>
    public long OffsetBytes { get; }
}
