using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Tsdb.Model.Files;

namespace Tsdb.Storage.Blocks.Format;

/// <summary>
/// A block's <c>parity.dat</c>, used to restore lost or corrupt pages of its other files. Part of the file formats (docs/formats/blocks.md#parity).
/// </summary>
/// <remarks>
/// <code>
///  magic u64 | version u32 | parity pages u32 | lengths of chunks.dat, index.dat, meta.json u64 each
///  | CRC-32C u32 of each of their pages | parity pages | CRC-32C of all preceding bytes u32
/// </code>
/// Pages are 4 KiB; the last page of a file is zero-padded. With n parity pages, parity page p is the XOR of pages p, p + n, p + 2n …, so any
/// run of up to n adjacent pages can be restored.
/// </remarks>
/// <param name="lengthsBytes">The lengths of the other files.</param>
/// <param name="parityPages">The number of parity pages.</param>
internal sealed class ParityFile(long[] lengthsBytes, int parityPages)
{
    /// <summary>The page size: the smallest unit that a disk loses.</summary>
    public const int PageBytes = 4096;

    private const ulong Magic = 0x59545250_42445354; // "TSDBPRTY"
    private const uint Version = 1;
    private const int LengthsOffset = 16;
    private const int HeaderBytes = LengthsOffset + (3 * sizeof(long)); // a length for each file
    private const int MaxParityPages = 16; // adjacent lost pages that can be restored
    private const int PagesPerParityPage = 64;      // data pages per parity page; limits overhead for small blocks

    private readonly byte[] _parity = new byte[parityPages * PageBytes];

    /// <summary>The other files, in the order of their pages.</summary>
    public static IReadOnlyList<string> Covered { get; } = [BlockNames.Chunks, BlockNames.Index, BlockNames.Meta];

    /// <summary>Their lengths.</summary>
    public IReadOnlyList<long> LengthsBytes => lengthsBytes;

    /// <summary>The checksum of each page.</summary>
    public uint[] Checksums { get; } = new uint[lengthsBytes.Sum(PagesOf)];

    /// <summary>Creates empty parity for files of the given lengths.</summary>
    public static ParityFile Of(params long[] lengthsBytes) =>
        new(lengthsBytes, (int)Math.Clamp(lengthsBytes.Sum(PagesOf) / PagesPerParityPage, 1, MaxParityPages));

    /// <summary>
    /// Returns a page's parity buffer. After adding all pages it holds the parity; after adding all but one to stored parity, the missing page.
    /// </summary>
    public Span<byte> ParityOf(int page) => _parity.AsSpan(GroupOf(page) * PageBytes, PageBytes);

    /// <summary>Returns a page's group. Pages in a group share a parity page.</summary>
    public int GroupOf(int page) => page % parityPages;

    /// <summary>XORs a page into its parity. Adding it twice removes it.</summary>
    public void Add(int page, ReadOnlySpan<byte> bytes)
    {
        Span<ulong> parity = MemoryMarshal.Cast<byte, ulong>(ParityOf(page));
        ReadOnlySpan<ulong> words = MemoryMarshal.Cast<byte, ulong>(bytes);
        for (int i = 0; i < parity.Length; i++)
        {
            parity[i] ^= words[i];
        }
    }

    /// <summary>Computes the checksums and parity of a block's other files.</summary>
    public void Build(IFileSystem files, string directory) => Visit(files, directory, (page, bytes) =>
    {
        Checksums[page] = Castagnoli.Compute(bytes);
        Add(page, bytes);
    });

    /// <summary>The file's bytes.</summary>
    public byte[] Encode()
    {
        byte[] bytes = new byte[LengthOf(Checksums.Length, parityPages)];
        BinaryPrimitives.WriteUInt64LittleEndian(bytes, Magic);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(8), Version);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(12), parityPages);
        for (int i = 0; i < lengthsBytes.Length; i++)
        {
            BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(LengthsOffset + (i * sizeof(long))), lengthsBytes[i]);
        }

        for (int page = 0; page < Checksums.Length; page++)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(HeaderBytes + (page * sizeof(uint))), Checksums[page]);
        }

        _parity.CopyTo(bytes.AsSpan(HeaderBytes + (Checksums.Length * sizeof(uint))));
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(bytes.Length - sizeof(uint)), Castagnoli.Compute(bytes.AsSpan(0, bytes.Length - sizeof(uint))));
        return bytes;
    }

    /// <summary>Decodes the file; null if it is corrupt or of a newer version.</summary>
    public static ParityFile? TryDecode(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < HeaderBytes + sizeof(uint)
            || BinaryPrimitives.ReadUInt32LittleEndian(bytes[^sizeof(uint)..]) != Castagnoli.Compute(bytes[..^sizeof(uint)])
            || BinaryPrimitives.ReadUInt64LittleEndian(bytes) != Magic
            || BinaryPrimitives.ReadUInt32LittleEndian(bytes[8..]) != Version)
        {
            return null;
        }

        long[] lengthsBytes = new long[Covered.Count];
        for (int i = 0; i < lengthsBytes.Length; i++)
        {
            lengthsBytes[i] = BinaryPrimitives.ReadInt64LittleEndian(bytes[(LengthsOffset + (i * sizeof(long)))..]);
        }

        var file = new ParityFile(lengthsBytes, BinaryPrimitives.ReadInt32LittleEndian(bytes[12..]));
        for (int page = 0; page < file.Checksums.Length; page++)
        {
            file.Checksums[page] = BinaryPrimitives.ReadUInt32LittleEndian(bytes[(HeaderBytes + (page * sizeof(uint)))..]);
        }

        bytes.Slice(HeaderBytes + (file.Checksums.Length * sizeof(uint)), file._parity.Length).CopyTo(file._parity);
        return file;
    }

    /// <summary>Reads the other files of a block page by page.</summary>
    /// <param name="files">The file system.</param>
    /// <param name="directory">The block's directory.</param>
    /// <param name="visit">Called with each page and its number. Unreadable ranges have invalid content.</param>
    public void Visit(IFileSystem files, string directory, Action<int, ReadOnlySpan<byte>> visit)
    {
        byte[] piece = new byte[256 * PageBytes];
        int page = 0;
        for (int i = 0; i < lengthsBytes.Length; i++)
        {
            using IReadableFile? file = TryOpen(files, Path.Combine(directory, Covered[i]));
            for (long offsetBytes = 0; offsetBytes < lengthsBytes[i]; offsetBytes += piece.Length)
            {
                int length = (int)Math.Min(piece.Length, lengthsBytes[i] - offsetBytes);
                int read = file?.ReadAround(offsetBytes, piece.AsSpan(0, length)) ?? 0;
                piece.AsSpan(read).Clear();
                for (int start = 0; start < length; start += PageBytes)
                {
                    visit(page++, piece.AsSpan(start, PageBytes));
                }
            }
        }
    }

    private static IReadableFile? TryOpen(IFileSystem files, string path)
    {
        try
        {
            return files.OpenForReading(path);
        }
        catch (IOException error) when (error is UnreadableException or FileNotFoundException)
        {
            return null; // every page of it is lost
        }
    }

    private static long PagesOf(long lengthBytes) => (lengthBytes + PageBytes - 1) / PageBytes;

    private static long LengthOf(int pages, int parityPages) => HeaderBytes + ((long)pages * sizeof(uint)) + ((long)parityPages * PageBytes) + sizeof(uint);
}
