namespace Tsdb.Import.Lines;

/// <summary>Keeps bytes for another pass: a few in memory, and more in a temporary file. Not thread-safe.</summary>
/// <param name="createFile">Creates that file, which is deleted when it is closed.</param>
internal sealed class Spool(Func<Stream> createFile) : IDisposable
{
    private const int MaxMemoryBytes = 1 << 20;

    private bool _isFile;

    /// <summary>The bytes. A write may replace the stream.</summary>
    public Stream Bytes { get; private set; } = new MemoryStream();

    public void Write(ReadOnlySpan<byte> bytes)
    {
        if (!_isFile && Bytes.Length + bytes.Length > MaxMemoryBytes)
        {
            var memory = (MemoryStream)Bytes;
            (Bytes, _isFile) = (createFile(), true);
            memory.WriteTo(Bytes);
        }

        Bytes.Write(bytes);
    }

    public void Dispose() => Bytes.Dispose();
}
