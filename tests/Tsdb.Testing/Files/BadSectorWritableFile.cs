using Tsdb.Model.Files;

namespace Tsdb.Testing.Files;

/// <summary>
/// A writable file with unreadable pages. Overwriting a whole bad page repairs it; a partial write fails, because the OS must read the rest of the page.
/// </summary>
internal sealed class BadSectorWritableFile(BadSectorFileSystem files, IWritableFile inner) : IWritableFile
{
    public string Path => inner.Path;

    public long LengthBytes => inner.LengthBytes;

    public void Write(long offsetBytes, ReadOnlySpan<byte> bytes)
    {
        long endBytes = offsetBytes + bytes.Length;
        while (files.FindLost(Path, offsetBytes, endBytes) is { } lost)
        {
            if (lost * BadSectorFileSystem.PageBytes < offsetBytes || (lost + 1) * BadSectorFileSystem.PageBytes > endBytes)
            {
                throw ErrorAt(lost);
            }

            files.Restore(Path, lost);
        }

        inner.Write(offsetBytes, bytes);
    }

    public void SetLength(long lengthBytes)
    {
        if (lengthBytes % BadSectorFileSystem.PageBytes != 0 && files.FindLost(Path, lengthBytes, lengthBytes + 1) is { } lost)
        {
            throw ErrorAt(lost);
        }

        inner.SetLength(lengthBytes);
    }

    public void Reserve(long lengthBytes) => inner.Reserve(lengthBytes);

    public void Sync() => inner.Sync();

    public void Dispose() => inner.Dispose();

    private UnreadableException ErrorAt(long page) => new(Path, page * BadSectorFileSystem.PageBytes, new IOException("Input/output error", 5));
}
