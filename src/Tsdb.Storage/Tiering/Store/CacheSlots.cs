using Tsdb.Model.Files;

namespace Tsdb.Storage.Tiering.Store;

/// <summary>The slots of the <see cref="ExtentCache"/>, in a file or in memory. One thread at a time may write; reads may be concurrent.</summary>
internal sealed class CacheSlots : IDisposable
{
    private const int MemorySlots = 256;

    private readonly IWritableFile? _writer;
    private readonly IReadableFile? _reader;
    private readonly byte[]?[] _memory = [];

    /// <summary>Creates 16 MiB of slots in memory, each allocated at its first use.</summary>
    public CacheSlots() => _memory = new byte[MemorySlots][];

    /// <summary>Creates slots in a new file.</summary>
    public CacheSlots(IFileSystem files, string path)
    {
        files.DeleteFile(path);
        _writer = files.CreateFile(path);
        try
        {
            _reader = files.OpenForReading(path);
        }
        catch
        {
            _writer.Dispose();
            throw;
        }
    }

    public bool IsOnDisk => _writer is not null;

    /// <summary>The number of slots that exist.</summary>
    public long Capacity => IsOnDisk ? long.MaxValue : MemorySlots;

    public void Write(long slot, ReadOnlySpan<byte> extent)
    {
        if (_writer is null)
        {
            extent.CopyTo(_memory[slot] ??= new byte[TierStore.ExtentBytes]);
        }
        else
        {
            _writer.Write(slot * TierStore.ExtentBytes, extent);
        }
    }

    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="ObjectDisposedException">The file has been closed.</exception>
    public void Read(long slot, int offsetBytes, Span<byte> into)
    {
        if (_reader is null)
        {
            _memory[slot].AsSpan(offsetBytes, into.Length).CopyTo(into);
        }
        else if (_reader.Read((slot * TierStore.ExtentBytes) + offsetBytes, into) < into.Length)
        {
            throw new IOException($"{_reader.Path} was truncated.");
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _reader?.Dispose();
        _writer?.Dispose();
    }
}
