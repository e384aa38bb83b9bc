using System.IO.Hashing;
using System.Numerics;
using Tsdb.Import.Lines;

namespace Tsdb.Import.Columnar.Decoding;

/// <summary>Reads the pages of one column in one row group (docs/decisions/0114). Used once.</summary>
/// <param name="chunk">Where they are.</param>
/// <param name="column">Their column.</param>
/// <param name="convert">Converts the bytes of a value, which <see cref="PageValues"/> describes.</param>
/// <param name="memory">Is charged for the pages.</param>
internal sealed class ChunkReader<T>(ChunkLocation chunk, LeafColumn column, Func<ReadOnlySpan<byte>, T> convert, PassMemory memory)
{
    private const int DecodingBytes = 64; // of each value of a page

    private T[]? _dictionary;
    private int _count;
    private long _pageBytes;

    /// <summary>The values. A null or an empty map has an element too, which is the default.</summary>
    public T?[] Values { get; } = new T?[chunk.ValueCount];

    /// <summary>For a repeated column, the index of the first value of each row.</summary>
    public List<int> RowStarts { get; } = [];

    /// <summary>Reads all values.</summary>
    /// <exception cref="FormatException">A page is corrupt.</exception>
    /// <exception cref="EndOfStreamException">A page is not within the file.</exception>
    /// <exception cref="NotSupportedException">A page has an unknown codec or encoding.</exception>
    public void Read(Stream file, CancellationToken cancellationToken)
    {
        using var input = new BinaryReader(file, System.Text.Encoding.UTF8, leaveOpen: true);
        for (file.Position = chunk.OffsetBytes; _count < Values.Length;)
        {
            cancellationToken.ThrowIfCancellationRequested();
            ThriftStruct header = ReadHeader(input);
            int sizeBytes = header.Count(2);
            memory.Borrow(_pageBytes = (long)sizeBytes + header.Count(3));
            byte[] stored = ReadStored(file, lengthBytes: header.Count(3), checksum: header.OptionalInt32(4));
            switch ((PageType)header.Int32(1))
            {
                case PageType.DICTIONARY_PAGE:
                    ReadDictionary(header.Struct(7), new PageCursor(PageCodecs.Decompress(chunk.Codec, stored, sizeBytes)));
                    break;
                case PageType.DATA_PAGE:
                    ReadVersion1(header.Struct(5), new PageCursor(PageCodecs.Decompress(chunk.Codec, stored, sizeBytes)));
                    break;
                case PageType.DATA_PAGE_V2:
                    ReadVersion2(header.Struct(8), new PageCursor(stored), sizeBytes);
                    break;
                case var other:
                    throw new NotSupportedException($"a page of the type {other}");
            }
        }
    }

    private static byte[] ReadStored(Stream file, int lengthBytes, int? checksum)
    {
        PageCodecs.CheckSize(lengthBytes);
        byte[] stored = lengthBytes <= file.Length - file.Position ? new byte[lengthBytes] : throw new EndOfStreamException();
        file.ReadExactly(stored);
        return checksum is null || checksum == unchecked((int)Crc32.HashToUInt32(stored))
            ? stored
            : throw new FormatException("the checksum of a page does not match");
    }

    // A column whose levels can only be 0 stores none.
    private static ReadOnlyMemory<byte> TakeLevels(PageCursor page, int maxLevel, PageEncoding encoding) => (maxLevel, encoding) switch
    {
        (0, _) => default,
        (_, PageEncoding.RLE) => page.TakePrefixed(),
        _ => throw new NotSupportedException($"levels in the encoding {encoding}"),
    };

    private static long[] ReadLevels(ReadOnlyMemory<byte> runs, int maxLevel, int count)
    {
        long[] levels = maxLevel == 0 ? new long[count] : PackedIntegers.ReadRuns(runs, BitOperations.Log2((uint)maxLevel) + 1, count);
        return levels.AsSpan().ContainsAnyExceptInRange(0, maxLevel) ? throw new FormatException("a level exceeds that of the schema") : levels;
    }

    private ThriftStruct ReadHeader(BinaryReader input)
    {
        using PassMemory.Pass pass = memory.Begin();
        return ThriftStruct.Read(input, memory);
    }

    private void ReadDictionary(ThriftStruct header, PageCursor page)
    {
        var encoding = (PageEncoding)header.Int32(2);
        if (_dictionary is not null)
        {
            throw new FormatException("it has two dictionaries in a row group");
        }

        memory.Borrow(_pageBytes + ((long)DecodingBytes * header.Count(1)));
        _dictionary = encoding is PageEncoding.PLAIN or PageEncoding.PLAIN_DICTIONARY
            ? Decode(page, PageEncoding.PLAIN, count: header.Count(1))
            : throw new NotSupportedException($"a dictionary in the encoding {encoding}");
    }

    private void ReadVersion1(ThriftStruct header, PageCursor page)
    {
        ReadOnlyMemory<byte> repetitions = TakeLevels(page, column.MaxRepetition, (PageEncoding)header.Int32(4));
        ReadOnlyMemory<byte> definitions = TakeLevels(page, column.MaxDefinition, (PageEncoding)header.Int32(3));
        Append(count: header.Count(1), repetitions, definitions, page, (PageEncoding)header.Int32(2));
    }

    // Version 2 compresses only the values, and only if its writer finds that worthwhile.
    private void ReadVersion2(ThriftStruct header, PageCursor stored, int sizeBytes)
    {
        ReadOnlyMemory<byte> repetitions = stored.Take(lengthBytes: header.Count(6));
        ReadOnlyMemory<byte> definitions = stored.Take(lengthBytes: header.Count(5));
        int valueBytes = sizeBytes - repetitions.Length - definitions.Length;

        // Arrow before 3.0 cleared is_compressed in compressed pages, which their sizes reveal.
        bool isPlain = header.IsFalse(7) && valueBytes == stored.Rest.Length;
        PageCursor page = isPlain ? stored : new PageCursor(PageCodecs.Decompress(chunk.Codec, stored.Rest, valueBytes));
        Append(count: header.Count(1), repetitions, definitions, page, (PageEncoding)header.Int32(4));
    }

    private void Append(int count, ReadOnlyMemory<byte> repetitions, ReadOnlyMemory<byte> definitions, PageCursor page, PageEncoding encoding)
    {
        if (count > Values.Length - _count)
        {
            throw new FormatException("its pages have more values than the footer states");
        }

        memory.Borrow(_pageBytes + ((long)DecodingBytes * count));
        if (column.MaxRepetition > 0)
        {
            long[] depths = ReadLevels(repetitions, column.MaxRepetition, count);
            RowStarts.AddRange(Enumerable.Range(_count, count).Where(index => depths[index - _count] == 0));
        }

        // A page stores only the values that are not null.
        long[] levels = ReadLevels(definitions, column.MaxDefinition, count);
        int storedCount = levels.AsSpan().Count(column.MaxDefinition);
        T[] stored = encoding is PageEncoding.RLE_DICTIONARY or PageEncoding.PLAIN_DICTIONARY ? LookUp(page, storedCount) : Decode(page, encoding, storedCount);
        int next = 0;
        foreach (long level in levels)
        {
            Values[_count++] = level == column.MaxDefinition ? stored[next++] : default;
        }
    }

    private T[] Decode(PageCursor page, PageEncoding encoding, int count) =>
        Array.ConvertAll(PageValues.Read(page, encoding, column, count, memory), value => convert(value.Span));

    private T[] LookUp(PageCursor page, int count)
    {
        if (count == 0)
        {
            return [];
        }

        T[] entries = _dictionary ?? throw new FormatException("its dictionary is missing");
        int widthBits = page.ReadByte();
        return Array.ConvertAll(
            PackedIntegers.ReadRuns(page.Rest, widthBits, count),
            index => index >= 0 && index < entries.Length ? entries[index] : throw new FormatException("an index is not in its dictionary"));
    }
}
