using System.Buffers.Binary;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;

namespace Tsdb.Storage.Blocks.Format;

/// <summary>
/// Validates the header, footer and sections of a block file (see <see cref="BlockFileFormat"/>). <see cref="BlockFile"/> runs all checks; run individually,
/// they show which parts of a corrupt file are intact.
/// </summary>
/// <remarks>Borrowed from the mapping. Safe for concurrent use.</remarks>
internal sealed unsafe class BlockFrame
{
    private const int PieceBytes = 4 << 20; // a sequential scan releases pages after this many bytes

    private readonly IMappedFile _map;
    private readonly byte* _data;

    /// <summary>Wraps a mapped file without validating it.</summary>
    /// <param name="map">The file's bytes; the caller keeps them mapped while the frame is used.</param>
    /// <param name="path">The file, for messages.</param>
    public BlockFrame(IMappedFile map, string path)
    {
        _map = map;
        _data = map.Pointer;
        LengthBytes = map.LengthBytes;
        Path = path;
    }

    /// <summary>The file's path.</summary>
    public string Path { get; }

    /// <summary>The file's length.</summary>
    public long LengthBytes { get; }

    /// <summary>Returns a bounds-checked pointer to a range of the file.</summary>
    public byte* PointerTo(long offsetBytes, long lengthBytes) => Holds(offsetBytes, lengthBytes)
        ? _data + offsetBytes
        : throw new CorruptionException(Path, offsetBytes, $"a range of {lengthBytes} bytes extends past the end of the file ({LengthBytes} bytes)");

    /// <summary>Returns a bounds-checked range of the file, at most 2 GiB long.</summary>
    public ReadOnlySpan<byte> BytesAt(long offsetBytes, long lengthBytes) => lengthBytes <= int.MaxValue
        ? new ReadOnlySpan<byte>(PointerTo(offsetBytes, lengthBytes), (int)lengthBytes)
        : throw Corruption(offsetBytes, "a range exceeds 2 GiB");

    /// <summary>Rehashes the whole file, for scrubbing.</summary>
    public FileDigest Digest()
    {
        using var merkle = new MerkleTree();
        for (long offset = 0; offset < LengthBytes; offset += PieceBytes)
        {
            merkle.Append(BytesAt(offset, Math.Min(PieceBytes, LengthBytes - offset)));
            _map.ReleasePages();
        }

        return new FileDigest(LengthBytes, merkle.Finish());
    }

    /// <summary>Checks the header: magic, checksum, version, block.</summary>
    /// <param name="magic">The expected magic number.</param>
    /// <param name="id">The block it must belong to.</param>
    /// <exception cref="CorruptionException">The header is corrupt.</exception>
    /// <exception cref="DataFolderException">The file is of a newer version.</exception>
    public void CheckHeader(ulong magic, BlockId id)
    {
        ReadOnlySpan<byte> header = BytesAt(0, BlockFileFormat.HeaderBytes);
        if (BinaryPrimitives.ReadUInt64LittleEndian(header) != magic)
        {
            throw Corruption(0, "the magic number is invalid");
        }

        uint crc = Castagnoli.Compute(header[..BlockFileFormat.HeaderChecksumOffset]);
        if (BinaryPrimitives.ReadUInt32LittleEndian(header[BlockFileFormat.HeaderChecksumOffset..]) != crc)
        {
            throw Corruption(0, "the header's checksum does not match");
        }

        uint version = BinaryPrimitives.ReadUInt32LittleEndian(header[8..]);
        if (version > BlockFileFormat.Version)
        {
            throw new DataFolderException(Path, $"{Path} has format version {version}; this release reads up to version {BlockFileFormat.Version}.");
        }

        if (BlockId.Read(header[BlockFileFormat.HeaderIdOffset..]) != id)
        {
            throw Corruption(BlockFileFormat.HeaderIdOffset, $"it belongs to block {BlockId.Read(header[BlockFileFormat.HeaderIdOffset..])}, not to {id}");
        }
    }

    /// <summary>Checks the footer and reads the sections it lists; they are not checked.</summary>
    /// <exception cref="CorruptionException">The footer is corrupt.</exception>
    public SectionEntry[] ReadFooter(ulong magic)
    {
        long tailOffset = LengthBytes - BlockFileFormat.FooterTailBytes;
        ReadOnlySpan<byte> tail = BytesAt(tailOffset, BlockFileFormat.FooterTailBytes);
        int count = BinaryPrimitives.ReadInt32LittleEndian(tail);
        if (BinaryPrimitives.ReadUInt64LittleEndian(tail[16..]) != magic || count is < 0 or > BlockFileFormat.MaxSections)
        {
            throw Corruption(tailOffset, "the footer is missing");
        }

        int footerLength = (count * BlockFileFormat.FooterEntryBytes) + BlockFileFormat.FooterTailBytes;
        ReadOnlySpan<byte> footer = BytesAt(LengthBytes - footerLength, footerLength);
        if (BinaryPrimitives.ReadUInt32LittleEndian(tail[4..]) != BlockFileFormat.FooterChecksum(footer)
            || BinaryPrimitives.ReadInt64LittleEndian(tail[8..]) != LengthBytes)
        {
            throw Corruption(tailOffset, "the footer's checksum does not match");
        }

        var sections = new SectionEntry[count];
        for (int i = 0; i < count; i++)
        {
            sections[i] = SectionEntry.Read(footer[(i * BlockFileFormat.FooterEntryBytes)..]);
        }

        return sections;
    }

    /// <summary>Validates a section's bounds, header and checksum, if it has one.</summary>
    /// <exception cref="CorruptionException">The section is corrupt.</exception>
    /// <exception cref="DataFolderException">The section cannot be read, as it is of a newer version.</exception>
    public void CheckSection(SectionEntry entry)
    {
        long headerOffset = entry.OffsetBytes - BlockFileFormat.SectionHeaderBytes;
        if (headerOffset < BlockFileFormat.HeaderBytes || !Holds(entry.OffsetBytes, entry.LengthBytes))
        {
            throw Corruption(LengthBytes, $"the footer places section {entry.Type} outside the file");
        }

        Span<byte> expected = stackalloc byte[BlockFileFormat.SectionHeaderBytes];
        entry.WriteHeader(expected);
        if (!BytesAt(headerOffset, BlockFileFormat.SectionHeaderBytes).SequenceEqual(expected))
        {
            throw Corruption(headerOffset, $"the header of section {entry.Type} differs from the footer");
        }

        bool isKnown = Enum.IsDefined(entry.Type);
        if (entry.Type < SectionType.FirstOptional && (!isKnown || entry.Version > BlockFileFormat.VersionOf(entry.Type, BlockMeta.CurrentFormatVersion)))
        {
            throw new DataFolderException(Path, $"{Path} contains section {entry.Type} of version {entry.Version}, which this release cannot read.");
        }

        if (entry.Type != SectionType.Chunks && ChecksumOf(entry) != entry.Checksum)
        {
            throw Corruption(entry.OffsetBytes, $"the checksum of section {entry.Type} does not match");
        }
    }

    private uint ChecksumOf(SectionEntry entry)
    {
        uint crc = 0;
        for (long done = 0; done < entry.LengthBytes; done += PieceBytes)
        {
            crc = Castagnoli.Append(crc, BytesAt(entry.OffsetBytes + done, Math.Min(PieceBytes, entry.LengthBytes - done)));
            if (entry.LengthBytes > PieceBytes)
            {
                _map.ReleasePages();
            }
        }

        return crc;
    }

    private bool Holds(long offsetBytes, long lengthBytes) =>
        offsetBytes >= 0 && lengthBytes >= 0 && offsetBytes <= LengthBytes && lengthBytes <= LengthBytes - offsetBytes;

    private CorruptionException Corruption(long offsetBytes, string detail) => new(Path, offsetBytes, detail);
}
