using Tsdb.Codecs.Bits;

namespace Tsdb.Codecs.Integers;

/// <summary>The decoder state at the start of a segment. A segment consists of this state and the residuals of its remaining integers.</summary>
/// <remarks>
/// <code>
///  residual length varint | [start minus the previous segment's, zig-zag] | [preceding delta minus the previous segment's, zig-zag]
///  the first segment omits both optional fields; the last field is present only for delta of delta
/// </code>
/// Authoritative: docs/formats/chunks.md#segments.
/// </remarks>
internal struct SegmentState
{
    /// <summary>The maximum size that <see cref="Write"/> produces.</summary>
    public const int MaxLengthBytes = 3 * Varint.MaxLength;

    /// <summary>The first integer of the segment; 0 in the first.</summary>
    public long Start;

    /// <summary>The difference before the first integer; the center in the first segment.</summary>
    public long Delta;

    /// <summary>The state of a column's first segment.</summary>
    public static SegmentState First(in IntegerHeader header) => new() { Start = 0, Delta = header.Center };

    /// <summary>The state of the segment that starts at an index.</summary>
    public static SegmentState At(in IntegerHeader header, ReadOnlySpan<long> integers, int index) =>
        index == 0 ? First(header) : new() { Start = integers[index], Delta = integers[index] - integers[index - 1] };

    /// <summary>Writes the state relative to the previous segment's and returns the length.</summary>
    public readonly int Write(Span<byte> destination, in SegmentState before, Transform transform, int index, int residualBytes)
    {
        int length = Varint.Write(destination, (uint)residualBytes);
        if (index > 0)
        {
            length += Varint.WriteZigZag(destination[length..], Start - before.Start);
            length += transform == Transform.DeltaOfDelta ? Varint.WriteZigZag(destination[length..], Delta - before.Delta) : 0;
        }

        return length;
    }

    /// <summary>Advances from the previous segment's state to the segment at an index; returns false if the bytes are truncated.</summary>
    public bool TryRead(ReadOnlySpan<byte> source, ref int position, Transform transform, int index, out int residualBytes)
    {
        if (!Varint.TryReadCount(source, ref position, source.Length, out residualBytes))
        {
            return false;
        }

        long start = 0;
        long delta = 0;
        if (index > 0
            && (!Varint.TryReadZigZag(source, ref position, out start)
                || (transform == Transform.DeltaOfDelta && !Varint.TryReadZigZag(source, ref position, out delta))))
        {
            return false;
        }

        Start += start;
        Delta += delta;
        return residualBytes <= source.Length - position;
    }
}
