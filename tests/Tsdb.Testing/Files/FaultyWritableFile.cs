using Tsdb.Model.Files;

namespace Tsdb.Testing.Files;

/// <summary>A writable file whose calls can be failed by its <see cref="FaultyFileSystem"/>.</summary>
internal sealed class FaultyWritableFile(FaultyFileSystem files, IWritableFile inner) : IWritableFile
{
    public string Path => inner.Path;

    public long LengthBytes => inner.LengthBytes;

    public bool IsInPlace => inner.IsInPlace;

    public void Write(long offsetBytes, ReadOnlySpan<byte> bytes)
    {
        bool stopsHalfWay = files.Enter(
            FileCall.Write, Path, needsSpace: !files.AllowsOverwritesWhenFull || offsetBytes + bytes.Length > inner.LengthBytes);
        inner.Write(offsetBytes, stopsHalfWay ? bytes[..(bytes.Length / 2)] : bytes);
        if (stopsHalfWay)
        {
            throw FaultyFileSystem.InjectedError(FileCall.Write, Path);
        }
    }

    public void SetLength(long lengthBytes)
    {
        files.Enter(FileCall.SetLength, Path, needsSpace: lengthBytes > inner.LengthBytes);
        inner.SetLength(lengthBytes);
    }

    public void Reserve(long lengthBytes)
    {
        files.Enter(FileCall.SetLength, Path, needsSpace: lengthBytes > inner.LengthBytes);
        inner.Reserve(lengthBytes);
    }

    public bool TryKeepPlace() => inner.TryKeepPlace();

    public void Sync()
    {
        files.Enter(FileCall.Sync, Path, needsSpace: false);
        inner.Sync();
    }

    public void Dispose() => inner.Dispose();
}
