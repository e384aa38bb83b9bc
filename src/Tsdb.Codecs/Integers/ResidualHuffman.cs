using System.Runtime.CompilerServices;
using Tsdb.Codecs.Entropy;

namespace Tsdb.Codecs.Integers;

/// <summary>Residuals as class codes of one of the block's codebooks, segment by segment.</summary>
/// <remarks>
/// <code>
///  codebook u8 | per segment: its start (see SegmentState) | class codes | raw bits
/// </code>
/// Authoritative: docs/formats/chunks.md#huffman. Safe on any bytes; thread-safe.
/// </remarks>
internal static class ResidualHuffman
{
    /// <summary>Writes the segments of a column and returns their length.</summary>
    public static int Write(
        int number,
        Codebook codebook,
        in IntegerHeader header,
        ReadOnlySpan<long> integers,
        ReadOnlySpan<long> residuals,
        ReadOnlySpan<byte> classes,
        Span<byte> destination)
    {
        destination[0] = (byte)number;
        int length = 1;
        SegmentState before = SegmentState.First(header);
        for (int index = 0; index < integers.Length; index += Residuals.SegmentLength)
        {
            int end = Math.Min(index + Residuals.SegmentLength, integers.Length);
            SegmentState state = SegmentState.At(header, integers, index);

            // The length precedes the stream but is known only afterwards, so write the stream after a maximum-size header and move it back.
            Span<byte> stream = destination[(length + SegmentState.MaxLengthBytes)..];
            int streamBytes = ClassStream.Write(codebook, residuals[(index + 1)..end], classes[(index + 1)..end], stream);
            length += state.Write(destination[length..], before, header.Transform, index, streamBytes);
            stream[..streamBytes].CopyTo(destination[length..]);
            length += streamBytes;
            before = state;
        }

        return length;
    }

    /// <summary>Reads the integers and advances the position, skipping segments outside the requested range. Returns false if the bytes are invalid.</summary>
    [SkipLocalsInit]
    public static bool TryRead(
        ReadOnlySpan<byte> source, ref int position, CodebookSet codebooks, in IntegerHeader header, int from, int to, Span<long> integers)
    {
        if ((uint)position >= (uint)source.Length || source[position] >= codebooks.Count)
        {
            return false;
        }

        CodebookTable table = codebooks[source[position++]].Table;
        Span<byte> classBuffer = stackalloc byte[Residuals.SegmentLength + ClassStream.Slack];
        SegmentState state = SegmentState.First(header);
        for (int index = 0; index < integers.Length; index += Residuals.SegmentLength)
        {
            Span<long> segment = integers.Slice(index, Math.Min(Residuals.SegmentLength, integers.Length - index));
            Span<long> rest = segment[1..];
            if (!state.TryRead(source, ref position, header.Transform, index, out int streamBytes))
            {
                return false;
            }

            if (index >= to || index + segment.Length <= from)
            {
                position += streamBytes;
                continue;
            }

            // Peeking past the end of the stream is faster than bounds handling; an overrun is checked afterwards.
            long codeBytes = ClassStream.ReadClasses(table, source[position..], rest.Length, classBuffer);
            ReadOnlySpan<byte> classes = classBuffer[..rest.Length];
            if (codeBytes > streamBytes)
            {
                return false;
            }

            if (header.Transform == Transform.Delta && !ClassStream.HasRawBits(classes))
            {
                segment[0] = state.Start;
                SmallDeltas.Restore(classes, header.Center, state.Start, rest);
            }
            else
            {
                if (codeBytes + ClassStream.ReadIntegers(source[(position + (int)codeBytes)..], classes, rest) > streamBytes)
                {
                    return false;
                }

                Residuals.Restore(header.Transform, header.Center, state.Start, state.Delta, segment);
            }

            position += streamBytes;
        }

        return true;
    }

    /// <summary>Estimates the encoded size of the column in bytes from its code bits and raw bits.</summary>
    public static long EstimateBytes(int count, long bits) => 1 + (bits / 8) + ((count + Residuals.SegmentLength - 1) / Residuals.SegmentLength * 6);
}
