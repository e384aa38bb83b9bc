using Tsdb.Model.Files;

namespace Tsdb.Testing.Files;

/// <summary>A readable file with unreadable pages.</summary>
internal sealed class BadSectorReadableFile(BadSectorFileSystem files, IReadableFile inner) : IReadableFile
{
    public string Path => inner.Path;

    public long LengthBytes => inner.LengthBytes;

    public int Read(long offsetBytes, Span<byte> destination)
    {
        long endBytes = Math.Min(LengthBytes, offsetBytes + destination.Length);
        if (files.FindLost(Path, offsetBytes, endBytes) is not { } lost)
        {
            return inner.Read(offsetBytes, destination);
        }

        long lostBytes = Math.Max(offsetBytes, lost * BadSectorFileSystem.PageBytes);
        inner.Read(offsetBytes, destination[..(int)(lostBytes - offsetBytes)]);
        throw new UnreadableException(Path, lostBytes, new IOException("Input/output error", 5));
    }

    public IMappedFile Map() => files.Map(Path, inner);

    public void Dispose() => inner.Dispose();
}
