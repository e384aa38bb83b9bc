using System.Buffers.Binary;
using Tsdb.Import.Lines;
using Bytes = System.ReadOnlyMemory<byte>;

namespace Tsdb.Import.Columnar.Decoding;

/// <summary>Decodes the values of a page to the bytes that each has in the encoding PLAIN, without its length. A Boolean is one byte.</summary>
internal static class PageValues
{
    private static readonly Bytes[] Booleans = [new byte[] { 0 }, new byte[] { 1 }];

    /// <summary>Decodes any encoding but dictionary indexes.</summary>
    /// <exception cref="FormatException">The page is corrupt.</exception>
    /// <exception cref="NotSupportedException">The encoding is unknown, or not defined for the type.</exception>
    public static Bytes[] Read(PageCursor page, PageEncoding encoding, LeafColumn column, int count, PassMemory memory)
    {
        Bytes[] values = (encoding, column.Type) switch
        {
            _ when count == 0 => [], // a page of nulls may lack even the header of its encoding
            (PageEncoding.PLAIN, StoredType.BOOLEAN) => ReadBits(page, count),
            (PageEncoding.PLAIN, StoredType.BYTE_ARRAY) => ReadPrefixed(page, count),
            (PageEncoding.PLAIN, _) => Split(page.Take((long)count * column.WidthBytes), count),
            (PageEncoding.RLE, StoredType.BOOLEAN) => ToBooleans(PackedIntegers.ReadRuns(page.TakePrefixed(), widthBits: 1, count)),
            (PageEncoding.DELTA_BINARY_PACKED, StoredType.INT32 or StoredType.INT64) => ReadDeltas(page, column.WidthBytes, count),
            (PageEncoding.DELTA_LENGTH_BYTE_ARRAY, StoredType.BYTE_ARRAY) => ReadByLengths(page, count),
            (PageEncoding.DELTA_BYTE_ARRAY, StoredType.BYTE_ARRAY or StoredType.FIXED_LEN_BYTE_ARRAY) => ReadSuffixes(page, count, memory),
            (PageEncoding.BYTE_STREAM_SPLIT, not (StoredType.BOOLEAN or StoredType.BYTE_ARRAY)) => ReadStreams(page, column.WidthBytes, count),
            _ => throw new NotSupportedException($"the encoding {encoding} for the type {column.Type}"),
        };
        return column.Type != StoredType.FIXED_LEN_BYTE_ARRAY || Array.TrueForAll(values, value => value.Length == column.WidthBytes)
            ? values
            : throw new FormatException($"a value does not have {column.WidthBytes} bytes");
    }

    private static Bytes[] ReadBits(PageCursor page, int count)
    {
        page.Require(count / 8);
        long[] bits = new long[count];
        PackedIntegers.Unpack(page, widthBits: 1, bits);
        return ToBooleans(bits);
    }

    private static Bytes[] ToBooleans(long[] bits) =>
        Array.ConvertAll(bits, bit => bit <= 1 ? Booleans[bit] : throw new FormatException($"a Boolean is {bit}"));

    private static Bytes[] ReadPrefixed(PageCursor page, int count)
    {
        page.Require((long)count * sizeof(int));
        var values = new Bytes[count];
        for (int i = 0; i < count; i++)
        {
            values[i] = page.TakePrefixed();
        }

        return values;
    }

    private static Bytes[] ReadDeltas(PageCursor page, int widthBytes, int count)
    {
        long[] numbers = PackedIntegers.ReadDeltas(page, count);
        byte[] bytes = new byte[count * sizeof(long)];
        var values = new Bytes[count];
        for (int i = 0; i < count; i++)
        {
            BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(i * sizeof(long)), numbers[i]);
            values[i] = bytes.AsMemory(i * sizeof(long), widthBytes);
        }

        return values;
    }

    private static Bytes[] ReadByLengths(PageCursor page, int count) =>
        Array.ConvertAll(PackedIntegers.ReadDeltas(page, count), length => page.Take(unchecked((int)length)));

    // Each value is the start of the one before it, and a suffix.
    private static Bytes[] ReadSuffixes(PageCursor page, int count, PassMemory memory)
    {
        long[] sharedLengths = PackedIntegers.ReadDeltas(page, count);
        Bytes[] values = ReadByLengths(page, count);
        Bytes previous = Bytes.Empty;
        long totalBytes = 0;
        for (int i = 0; i < count; i++)
        {
            int shared = unchecked((int)sharedLengths[i]);
            if (shared < 0 || shared > previous.Length)
            {
                throw new FormatException("a prefix is longer than the value before it");
            }

            totalBytes += shared + values[i].Length;
            PageCodecs.CheckSize(totalBytes);
            memory.Borrow(totalBytes);
            previous = values[i] = (byte[])[.. previous.Span[..shared], .. values[i].Span];
        }

        return values;
    }

    // The page has the first byte of every value, then the second byte of every value, and so on.
    private static Bytes[] ReadStreams(PageCursor page, int widthBytes, int count)
    {
        ReadOnlySpan<byte> streams = page.Take((long)count * widthBytes).Span;
        if (!page.Rest.IsEmpty)
        {
            throw new FormatException("the byte streams of a page are longer than its values");
        }

        byte[] bytes = new byte[streams.Length];
        for (int stream = 0; stream < widthBytes; stream++)
        {
            for (int i = 0; i < count; i++)
            {
                bytes[(i * widthBytes) + stream] = streams[(stream * count) + i];
            }
        }

        return Split(bytes, count);
    }

    private static Bytes[] Split(Bytes bytes, int count)
    {
        int widthBytes = bytes.Length / count;
        var values = new Bytes[count];
        for (int i = 0; i < count; i++)
        {
            values[i] = bytes.Slice(i * widthBytes, widthBytes);
        }

        return values;
    }
}
