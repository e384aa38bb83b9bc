namespace Tsdb.Import.Columnar.Decoding;

/// <summary>Decodes the encodings of integers in <c>Encodings.md</c> of apache/parquet-format. Bits are packed from the least significant one.</summary>
internal static class PackedIntegers
{
    /// <summary>Decodes the hybrid of run-length encoding and bit packing, which holds levels, dictionary indexes and Booleans.</summary>
    /// <remarks>
    /// <code>
    ///  varint (count &lt;&lt; 1)           one value, padded to whole bytes
    ///  varint (count / 8 &lt;&lt; 1 | 1)   count packed values
    /// </code>
    /// </remarks>
    public static long[] ReadRuns(ReadOnlyMemory<byte> runs, int widthBits, int count)
    {
        var input = new PageCursor(runs);
        long[] values = new long[count];
        for (Span<long> rest = values; !rest.IsEmpty;)
        {
            ulong header = input.ReadVarint();
            long length = (long)Math.Min(header >> 1, int.MaxValue);
            bool isPacked = (header & 1) == 1;
            Span<long> run = rest[..(int)Math.Min(isPacked ? 8 * length : length, rest.Length)];
            if (isPacked)
            {
                Unpack(input, widthBits, run);
            }
            else
            {
                // The padding is read too, so that a value that exceeds the width is not mistaken for a valid one.
                long value = 0;
                Unpack(input, (widthBits + 7) / 8 * 8, new Span<long>(ref value));
                run.Fill(value);
            }

            rest = rest[run.Length..];
        }

        return values;
    }

    /// <summary>Decodes DELTA_BINARY_PACKED. Sums wrap around, so the low half of each result is right for a column of 32 bits.</summary>
    /// <remarks>
    /// <code>
    ///  header   varint values per block, varint miniblocks per block, varint count, zigzag first value
    ///  block    zigzag least delta, a byte per miniblock with its width, the miniblocks of packed (delta - least delta)
    /// </code>
    /// </remarks>
    public static long[] ReadDeltas(PageCursor input, int count)
    {
        (int blockLength, int miniblocks, int storedCount) = (input.ReadCount(), input.ReadCount(), input.ReadCount());
        int miniblockLength = miniblocks == 0 ? 0 : blockLength / miniblocks;
        if (miniblockLength == 0 || miniblockLength % 8 != 0 || miniblockLength * miniblocks != blockLength || storedCount != count)
        {
            throw new FormatException("the header of a delta encoding is invalid");
        }

        long[] values = new long[count];
        long previous = values[0] = input.ReadZigZag();
        for (Span<long> rest = values.AsSpan(1); !rest.IsEmpty;)
        {
            long leastDelta = input.ReadZigZag();
            ReadOnlySpan<byte> widths = input.Take(miniblocks).Span;
            for (int i = 0; i < miniblocks && !rest.IsEmpty; i++)
            {
                // The last miniblock is padded to its full length, but some writers omit that at the end of a page.
                var miniblock = new PageCursor(input.Take(Math.Min((long)miniblockLength / 8 * widths[i], input.Rest.Length)));
                Span<long> part = rest[..Math.Min(miniblockLength, rest.Length)];
                Unpack(miniblock, widths[i], part);
                foreach (ref long value in part)
                {
                    previous = value = unchecked(previous + leastDelta + value);
                }

                rest = rest[part.Length..];
            }
        }

        return values;
    }

    /// <summary>Fills <paramref name="values"/> with packed values, and takes the bytes that they occupy.</summary>
    public static void Unpack(PageCursor input, int widthBits, Span<long> values)
    {
        if (widthBits > 64)
        {
            throw new FormatException($"packed values have {widthBits} bits");
        }

        ReadOnlySpan<byte> bytes = input.Take((((long)values.Length * widthBits) + 7) / 8).Span;
        UInt128 mask = (UInt128.One << widthBits) - 1;
        UInt128 pending = 0;
        (int pendingBits, int next) = (0, 0);
        foreach (ref long value in values)
        {
            for (; pendingBits < widthBits; pendingBits += 8)
            {
                pending |= (UInt128)bytes[next++] << pendingBits;
            }

            value = unchecked((long)(pending & mask));
            pending >>= widthBits;
            pendingBits -= widthBits;
        }
    }
}
