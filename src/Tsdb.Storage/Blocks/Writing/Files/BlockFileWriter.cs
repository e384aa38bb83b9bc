using System.Buffers.Binary;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Blocks.Format;

namespace Tsdb.Storage.Blocks.Writing.Files;

/// <summary>Writes and hashes a block file sequentially: header, sections, footer (see <see cref="BlockFileFormat"/>).</summary>
/// <remarks>Owns the file. Used by one thread.</remarks>
internal sealed class BlockFileWriter : IDisposable
{
    // Large enough to amortize the system call. No larger, because Linux caches each write as one unit and maps all of it when a single byte is read.
    private const int BufferBytes = 64 << 10;

    private readonly IWritableFile _file;
    private readonly ulong _magic;
    private readonly MerkleTree _merkle = new();
    private readonly List<SectionEntry> _sections = [];
    private readonly byte[] _buffer = new byte[BufferBytes];
    private int _buffered;
    private long _flushedBytes;

    /// <summary>Creates the file and writes its header.</summary>
    public BlockFileWriter(IFileSystem files, string path, ulong magic, BlockId id)
    {
        _file = files.CreateFile(path);
        _magic = magic;
        Span<byte> header = stackalloc byte[BlockFileFormat.HeaderBytes];
        header.Clear();
        BinaryPrimitives.WriteUInt64LittleEndian(header, magic);
        BinaryPrimitives.WriteUInt32LittleEndian(header[8..], BlockFileFormat.Version);
        id.Write(header[BlockFileFormat.HeaderIdOffset..]);
        uint crc = Castagnoli.Compute(header[..BlockFileFormat.HeaderChecksumOffset]);
        BinaryPrimitives.WriteUInt32LittleEndian(header[BlockFileFormat.HeaderChecksumOffset..], crc);
        Write(header);
    }

    /// <summary>Bytes written so far: the offset of the next one.</summary>
    public long PositionBytes => _flushedBytes + _buffered;

    /// <summary>Appends bytes to the current section.</summary>
    public void Write(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            int taken = Math.Min(bytes.Length, _buffer.Length - _buffered);
            bytes[..taken].CopyTo(_buffer.AsSpan(_buffered));
            _buffered += taken;
            bytes = bytes[taken..];
            if (_buffered == _buffer.Length)
            {
                FlushBuffer();
            }
        }
    }

    /// <summary>Writes a whole section with its checksum.</summary>
    public void WriteSection(SectionType type, ReadOnlySpan<byte> payload, ushort version = BlockFileFormat.SectionVersion)
    {
        Begin(new SectionEntry(type, version, Castagnoli.Compute(payload), 0, payload.Length));
        Write(payload);
    }

    /// <summary>Writes a section with its checksum, from an in-memory prefix and a scratch file.</summary>
    /// <exception cref="LimitExceededException">The section exceeds the maximum length.</exception>
    public void WriteSection(SectionType type, ReadOnlySpan<byte> start, ScratchFile rest, ushort version = BlockFileFormat.SectionVersion)
    {
        long lengthBytes = start.Length + rest.LengthBytes;
        if (lengthBytes > int.MaxValue)
        {
            throw TooLong(type, lengthBytes);
        }

        uint crc = Castagnoli.Compute(start);
        for (var reader = new ScratchReader(rest); reader.Remaining > 0;)
        {
            crc = Castagnoli.Append(crc, reader.ReadSome(int.MaxValue));
        }

        Begin(new SectionEntry(type, version, crc, 0, lengthBytes));
        Write(start);
        for (var reader = new ScratchReader(rest); reader.Remaining > 0;)
        {
            Write(reader.ReadSome(int.MaxValue));
        }
    }

    /// <summary>Creates the exception for a section that exceeds the maximum length.</summary>
    public static LimitExceededException TooLong(SectionType type, long lengthBytes) =>
        new($"The {type} section of a block needs {lengthBytes} bytes", int.MaxValue, "none: too many series for one block");

    /// <summary>Starts the chunks section, which is written incrementally and has no checksum of its own.</summary>
    public void BeginChunks() => Begin(new SectionEntry(SectionType.Chunks, BlockFileFormat.SectionVersion, 0, 0, 0));

    /// <summary>Writes the footer and syncs the file.</summary>
    public FileDigest Finish()
    {
        if (_sections is [{ Type: SectionType.Chunks } chunks])
        {
            _sections[0] = chunks with { LengthBytes = PositionBytes - chunks.OffsetBytes };
        }

        Align();
        WriteFooter();
        FlushBuffer();
        _file.Sync();
        return new FileDigest(PositionBytes, _merkle.Finish());
    }

    /// <summary>Closes the file. It is incomplete unless <see cref="Finish"/> was called.</summary>
    public void Dispose()
    {
        _file.Dispose();
        _merkle.Dispose();
    }

    private void Begin(SectionEntry entry)
    {
        Align();
        entry = entry with { OffsetBytes = PositionBytes + BlockFileFormat.SectionHeaderBytes };
        _sections.Add(entry);
        Span<byte> header = stackalloc byte[BlockFileFormat.SectionHeaderBytes];
        entry.WriteHeader(header);
        Write(header);
    }

    private void Align()
    {
        Span<byte> zeros = stackalloc byte[BlockFileFormat.Alignment];
        zeros.Clear();
        int padding = (int)(-PositionBytes & (BlockFileFormat.Alignment - 1));
        Write(zeros[..padding]);
    }

    private void WriteFooter()
    {
        byte[] footer = new byte[(_sections.Count * BlockFileFormat.FooterEntryBytes) + BlockFileFormat.FooterTailBytes];
        for (int i = 0; i < _sections.Count; i++)
        {
            _sections[i].Write(footer.AsSpan(i * BlockFileFormat.FooterEntryBytes));
        }

        Span<byte> tail = footer.AsSpan()[^BlockFileFormat.FooterTailBytes..];
        BinaryPrimitives.WriteInt32LittleEndian(tail, _sections.Count);
        BinaryPrimitives.WriteInt64LittleEndian(tail[8..], PositionBytes + footer.Length);
        BinaryPrimitives.WriteUInt64LittleEndian(tail[16..], _magic);
        BinaryPrimitives.WriteUInt32LittleEndian(tail[4..], BlockFileFormat.FooterChecksum(footer));
        Write(footer);
    }

    private void FlushBuffer()
    {
        ReadOnlySpan<byte> bytes = _buffer.AsSpan(0, _buffered);
        _file.Write(_flushedBytes, bytes);
        _merkle.Append(bytes);
        _flushedBytes += _buffered;
        _buffered = 0;
    }
}
