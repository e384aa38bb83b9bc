using System.Buffers.Binary;
using Tsdb.Codecs.Bits;

namespace Tsdb.Storage.Blocks.Writing.Files;

/// <summary>Reads a range of a scratch file sequentially. Not thread-safe, but several readers on one thread may share a file.</summary>
internal sealed class ScratchReader
{
    private const int MaxPages = 4; // pages per read

    private readonly ScratchFile _file;
    private readonly long _endBytes;
    private byte[] _buffer;
    private int _position;
    private int _count; // bytes in the buffer; may extend past the range
    private long _nextBytes; // file offset of the first byte after the buffer

    /// <summary>Creates a reader for a range.</summary>
    /// <param name="file">The file, completely written.</param>
    /// <param name="startBytes">The start offset.</param>
    /// <param name="endBytes">The end offset, exclusive.</param>
    public ScratchReader(ScratchFile file, long startBytes, long endBytes)
    {
        _file = file;
        _endBytes = endBytes;
        _position = (int)(startBytes % ScratchFile.PageBytes);
        _nextBytes = startBytes - _position;
        _buffer = new byte[Math.Clamp((endBytes - _nextBytes + ScratchFile.PageBytes - 1) / ScratchFile.PageBytes, 1, MaxPages) * ScratchFile.PageBytes];
        if (startBytes < endBytes)
        {
            _count = Fill(0);
        }
    }

    /// <summary>Creates a reader for the whole file.</summary>
    public ScratchReader(ScratchFile file)
        : this(file, 0, file.LengthBytes)
    {
    }

    /// <summary>Bytes left.</summary>
    public long Remaining => _endBytes - _nextBytes + _count - _position;

    /// <summary>Reads bytes, valid until the next call.</summary>
    public ReadOnlySpan<byte> Read(int count)
    {
        if (_count - _position < count)
        {
            Require(count);
        }

        _position += count;
        return _buffer.AsSpan(_position - count, count);
    }

    /// <summary>Returns buffered bytes up to a limit, refilling only if the buffer is empty. Valid until the next call.</summary>
    public ReadOnlySpan<byte> ReadSome(long maxBytes)
    {
        if (_position == _count)
        {
            Require(1);
        }

        return Read((int)Math.Min(Math.Min(maxBytes, Remaining), _count - _position));
    }

    /// <summary>Reads a varint.</summary>
    public ulong ReadVarint()
    {
        if (_count - _position < Varint.MaxLength)
        {
            Require((int)Math.Min(Varint.MaxLength, Remaining));
        }

        return Varint.TryRead(_buffer.AsSpan(0, _count), ref _position, out ulong value) ? value : throw Ended();
    }

    /// <summary>Reads a varint of a number below 2³¹.</summary>
    public int ReadCount() => checked((int)ReadVarint());

    /// <summary>Reads 4 bytes.</summary>
    public uint ReadUInt32() => BinaryPrimitives.ReadUInt32LittleEndian(Read(sizeof(uint)));

    /// <summary>Reads 8 bytes.</summary>
    public ulong ReadUInt64() => BinaryPrimitives.ReadUInt64LittleEndian(Read(sizeof(ulong)));

    private static InvalidOperationException Ended() => new("BUG: unexpected end of a scratch file.");

    private void Require(int count)
    {
        int left = _count - _position;
        if (count > Remaining)
        {
            throw Ended();
        }

        _buffer.AsSpan(_position, left).CopyTo(_buffer);
        int pages = (count - left + ScratchFile.PageBytes - 1) / ScratchFile.PageBytes;
        if (left + (pages * ScratchFile.PageBytes) > _buffer.Length)
        {
            Array.Resize(ref _buffer, left + (pages * ScratchFile.PageBytes));
        }

        _position = 0;
        _count = left;
        _count += Fill(left);
    }

    private int Fill(int from)
    {
        int capacity = (_buffer.Length - from) / ScratchFile.PageBytes * ScratchFile.PageBytes;
        int read = _file.ReadPages(_nextBytes / ScratchFile.PageBytes, _buffer.AsSpan(from, capacity));
        _nextBytes += read;
        return read;
    }
}
