using System.Buffers.Binary;
using Tsdb.Codecs.Bits;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;

namespace Tsdb.Storage.Blocks.Writing.Files;

/// <summary>A write-once buffer that spills from memory to a file. The file is never fsynced; in-memory page checksums detect corruption on read.</summary>
/// <remarks>Used by one thread. Integers are little-endian.</remarks>
/// <param name="files">The file system.</param>
/// <param name="path">Where the file is created if one is needed.</param>
internal sealed class ScratchFile(IFileSystem files, string path) : IDisposable
{
    /// <summary>The unit of checksumming and reading.</summary>
    public const int PageBytes = 4 << 10;

    private const int MaxBufferBytes = 128 << 10;

    private readonly List<uint> _checksums = []; // of the pages in the file
    private byte[] _buffer = []; // the bytes that follow those in the file
    private int _buffered;
    private long _fileBytes;
    private IWritableFile? _writer; // created when the buffer first fills
    private IReadableFile? _reader;

    /// <summary>Bytes written.</summary>
    public long LengthBytes => _fileBytes + _buffered;

    /// <summary>Appends bytes.</summary>
    public void Write(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            if (_buffered == _buffer.Length)
            {
                GrowOrSpill();
            }

            int taken = Math.Min(bytes.Length, _buffer.Length - _buffered);
            bytes[..taken].CopyTo(_buffer.AsSpan(_buffered));
            _buffered += taken;
            bytes = bytes[taken..];
        }
    }

    /// <summary>Appends a varint.</summary>
    public void WriteVarint(ulong value)
    {
        if (_buffer.Length - _buffered >= Varint.MaxLength)
        {
            _buffered += Varint.Write(_buffer.AsSpan(_buffered), value);
            return;
        }

        Span<byte> bytes = stackalloc byte[Varint.MaxLength];
        Write(bytes[..Varint.Write(bytes, value)]);
    }

    /// <summary>Appends 4 bytes.</summary>
    public void WriteUInt32(uint value)
    {
        Span<byte> bytes = stackalloc byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32LittleEndian(bytes, value);
        Write(bytes);
    }

    /// <summary>Appends 8 bytes.</summary>
    public void WriteUInt64(ulong value)
    {
        Span<byte> bytes = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, value);
        Write(bytes);
    }

    /// <summary>Reads consecutive pages into the destination. No writes are allowed afterward.</summary>
    /// <param name="page">The first page.</param>
    /// <param name="destination">A buffer whose length is a multiple of the page size.</param>
    /// <returns>Bytes read: fewer only at the end.</returns>
    /// <exception cref="CorruptionException">A page is corrupt.</exception>
    public int ReadPages(long page, Span<byte> destination)
    {
        long offsetBytes = page * PageBytes;
        int count = (int)Math.Min(destination.Length, LengthBytes - offsetBytes);
        int ofFile = (int)Math.Clamp(_fileBytes - offsetBytes, 0, count);
        if (ofFile > 0)
        {
            _reader ??= files.OpenForReading(path);
            int read = _reader.Read(offsetBytes, destination[..ofFile]);
            for (int start = 0; start < ofFile; start += PageBytes)
            {
                if (read < ofFile || Castagnoli.Compute(destination.Slice(start, PageBytes)) != _checksums[(int)(page + (start / PageBytes))])
                {
                    throw new CorruptionException(path, offsetBytes + start, "the data read back differs from the data just written");
                }
            }
        }

        if (count > ofFile)
        {
            _buffer.AsSpan((int)(offsetBytes + ofFile - _fileBytes), count - ofFile).CopyTo(destination[ofFile..]);
        }

        return count;
    }

    /// <summary>Deletes the file.</summary>
    public void Delete()
    {
        Dispose();
        if (_writer is not null)
        {
            files.DeleteFile(path);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _reader?.Dispose();
        _writer?.Dispose();
        _buffer = [];
    }

    private void GrowOrSpill()
    {
        if (_buffer.Length < MaxBufferBytes)
        {
            Array.Resize(ref _buffer, Math.Max(PageBytes, _buffer.Length * 2));
            return;
        }

        _writer ??= files.CreateFile(path);
        _writer.Write(_fileBytes, _buffer);
        for (int start = 0; start < _buffer.Length; start += PageBytes)
        {
            _checksums.Add(Castagnoli.Compute(_buffer.AsSpan(start, PageBytes)));
        }

        _fileBytes += _buffered;
        _buffered = 0;
    }
}
