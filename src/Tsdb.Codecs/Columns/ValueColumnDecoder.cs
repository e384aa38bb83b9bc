using System.Runtime.InteropServices;
using Tsdb.Codecs.Decimals;
using Tsdb.Codecs.Entropy;
using Tsdb.Codecs.Integers;

namespace Tsdb.Codecs.Columns;

/// <summary>Decodes the values <see cref="ValueColumnEncoder"/> encoded. Safe on any bytes; thread-safe.</summary>
internal static class ValueColumnDecoder
{
    /// <summary>Decodes as many values as the span holds, which must be as many as were encoded.</summary>
    /// <param name="codec">The chunk's codec byte, which may be unknown to this version.</param>
    /// <param name="payload">The entire payload of the chunk.</param>
    /// <param name="codebooks">The codebooks of its block.</param>
    /// <param name="values">Receives the values.</param>
    /// <returns>
    /// False if the bytes are not a valid column or the codec is not a sealed-column codec; the values are then undefined. Corruption that decodes to different
    /// values is detected by the checksum, not here.
    /// </returns>
    public static bool TryDecode(ChunkCodec codec, ReadOnlySpan<byte> payload, CodebookSet codebooks, Span<double> values) =>
        TryDecode(codec, payload, codebooks, 0, values.Length, values);

    /// <summary>Decodes a range of values. If the codec is segmented, decodes only the segments that contain the range.</summary>
    /// <param name="codec">The chunk's codec byte, which may be unknown to this version.</param>
    /// <param name="payload">The entire payload of the chunk.</param>
    /// <param name="codebooks">The codebooks of its block.</param>
    /// <param name="from">The index of the first value.</param>
    /// <param name="to">The end index, exclusive.</param>
    /// <param name="values">Sized for the whole column; receives the requested values at their indexes. Other elements are undefined.</param>
    /// <returns>False if the bytes are not a valid column or the codec is not a sealed-column codec.</returns>
    public static bool TryDecode(ChunkCodec codec, ReadOnlySpan<byte> payload, CodebookSet codebooks, int from, int to, Span<double> values)
    {
        ArgumentNullException.ThrowIfNull(codebooks);
        ArgumentOutOfRangeException.ThrowIfGreaterThan((uint)to, (uint)values.Length, nameof(to));
        ArgumentOutOfRangeException.ThrowIfGreaterThan((uint)from, (uint)to, nameof(from));
        int position = 0;
        if (values.IsEmpty || !IntegerHeader.TryRead(payload, ref position, out IntegerHeader header, out byte flags))
        {
            return false;
        }

        // Decode the integers in place, which saves one pass over memory that would not fit in the L1 cache.
        Span<long> integers = MemoryMarshal.Cast<double, long>(values);
        int exponent = flags & ValueColumnEncoder.ExponentMask;
        if ((codec == ChunkCodec.DecimalHuffman && exponent == DecimalScale.Bits)
            || (codec == ChunkCodec.SplitDoubles && exponent != DecimalScale.Bits)
            || !IntegerColumnDecoder.TryRead(codec, payload, ref position, codebooks, header, from, to, integers))
        {
            return false;
        }

        DecimalScale.ToValues(integers[from..to], header.Base, header.Divisor, exponent, values[from..to]);
        return (flags & ValueColumnEncoder.HasExceptions) == 0 || ValueExceptions.TryApply(payload, ref position, values);
    }
}
