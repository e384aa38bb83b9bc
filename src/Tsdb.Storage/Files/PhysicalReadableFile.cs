using Microsoft.Win32.SafeHandles;
using Tsdb.Model.Files;

namespace Tsdb.Storage.Files;

/// <summary>An operating system file open for reading. Safe for concurrent use.</summary>
internal sealed class PhysicalReadableFile : IReadableFile
{
    private readonly SafeFileHandle _handle;

    /// <summary>Takes ownership of an open handle.</summary>
    public PhysicalReadableFile(string path, SafeFileHandle handle)
    {
        Path = path;
        _handle = handle;
        LengthBytes = RandomAccess.GetLength(handle);
    }

    /// <inheritdoc/>
    public string Path { get; }

    /// <inheritdoc/>
    public long LengthBytes { get; }

    /// <inheritdoc/>
    public int Read(long offsetBytes, Span<byte> destination)
    {
        int total = 0;
        while (total < destination.Length)
        {
            int read = ReadOnce(offsetBytes + total, destination[total..]);
            if (read == 0)
            {
                break;
            }

            total += read;
        }

        return total;
    }

    // The system returns a short read before an unreadable page, and reports the error only for a read that starts at that page.
    private int ReadOnce(long offsetBytes, Span<byte> destination)
    {
        try
        {
            return RandomAccess.Read(_handle, destination, offsetBytes);
        }
        catch (IOException error) when (SystemErrors.IsUnreadable(error))
        {
            throw new UnreadableException(Path, offsetBytes, error);
        }
    }

    /// <inheritdoc/>
    public IMappedFile Map() => SystemErrors.Translated(() => new PhysicalMappedFile(_handle, LengthBytes));

    /// <inheritdoc/>
    public void Dispose() => _handle.Dispose();
}
