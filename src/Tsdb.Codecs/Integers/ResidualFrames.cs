namespace Tsdb.Codecs.Integers;

/// <summary>Residuals in bit-packed frames of 128, segment by segment. Used when they are too wide or too uniform for entropy coding to help.</summary>
/// <remarks>
/// <code>
///  per segment: its start (see SegmentState) | frames
///  see ResidualFrame
/// </code>
/// Authoritative: docs/formats/chunks.md#frames. Safe on any bytes; thread-safe.
/// </remarks>
internal static class ResidualFrames
{
    /// <summary>Writes the segments of a column and returns their length.</summary>
    public static int Write(in IntegerHeader header, ReadOnlySpan<long> integers, ReadOnlySpan<long> residuals, Span<byte> destination)
    {
        int length = 0;
        SegmentState before = SegmentState.First(header);
        for (int index = 0; index < integers.Length; index += Residuals.SegmentLength)
        {
            int end = Math.Min(index + Residuals.SegmentLength, integers.Length);
            SegmentState state = SegmentState.At(header, integers, index);
            Span<byte> frames = destination[(length + SegmentState.MaxLengthBytes)..];
            int frameBytes = WriteFrames(residuals[(index + 1)..end], frames);
            length += state.Write(destination[length..], before, header.Transform, index, frameBytes);
            frames[..frameBytes].CopyTo(destination[length..]);
            length += frameBytes;
            before = state;
        }

        return length;
    }

    /// <summary>Estimates the encoded size of the column in bytes.</summary>
    public static long EstimateBytes(ReadOnlySpan<long> residuals)
    {
        long bytes = residuals.Length / Residuals.SegmentLength * 6;
        for (int i = 0; i < residuals.Length; i += ResidualFrame.Length)
        {
            bytes += ResidualFrame.EstimateBytes(residuals.Slice(i, Math.Min(ResidualFrame.Length, residuals.Length - i)));
        }

        return bytes;
    }

    /// <summary>Reads the integers and advances the position, skipping segments outside the requested range. Returns false if the bytes are invalid.</summary>
    public static bool TryRead(ReadOnlySpan<byte> source, ref int position, in IntegerHeader header, int from, int to, Span<long> integers)
    {
        SegmentState state = SegmentState.First(header);
        for (int index = 0; index < integers.Length; index += Residuals.SegmentLength)
        {
            Span<long> segment = integers.Slice(index, Math.Min(Residuals.SegmentLength, integers.Length - index));
            if (!state.TryRead(source, ref position, header.Transform, index, out int frameBytes))
            {
                return false;
            }

            ReadOnlySpan<byte> frames = source.Slice(position, frameBytes);
            position += frameBytes;
            if (index >= to || index + segment.Length <= from)
            {
                continue;
            }

            if (!TryReadFrames(frames, segment[1..]))
            {
                return false;
            }

            Residuals.Restore(header.Transform, header.Center, state.Start, state.Delta, segment);
        }

        return true;
    }

    private static int WriteFrames(ReadOnlySpan<long> residuals, Span<byte> destination)
    {
        int length = 0;
        for (int i = 0; i < residuals.Length; i += ResidualFrame.Length)
        {
            length += ResidualFrame.Write(residuals.Slice(i, Math.Min(ResidualFrame.Length, residuals.Length - i)), destination[length..]);
        }

        return length;
    }

    private static bool TryReadFrames(ReadOnlySpan<byte> source, Span<long> residuals)
    {
        int position = 0;
        for (int i = 0; i < residuals.Length; i += ResidualFrame.Length)
        {
            if (!ResidualFrame.TryRead(source, ref position, residuals.Slice(i, Math.Min(ResidualFrame.Length, residuals.Length - i))))
            {
                return false;
            }
        }

        return true;
    }
}
