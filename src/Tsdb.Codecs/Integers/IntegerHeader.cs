using Tsdb.Codecs.Bits;

namespace Tsdb.Codecs.Integers;

/// <summary>The parameters that reconstruct a column's integers from its residuals.</summary>
/// <remarks>
/// <code>
///  flags u8 | base zig-zag | [divisor varint] | center zig-zag
///  flags: bits 0-3 caller-defined | bits 4-5 transform | bit 6 has a divisor | bit 7 caller-defined
///  integer = base + divisor * k;  k of the first is 0, the others follow from their residuals (see Residuals)
/// </code>
/// Authoritative: docs/formats/chunks.md#sealed-columns.
/// </remarks>
internal readonly record struct IntegerHeader(long Base, long Divisor, Transform Transform, long Center)
{
    /// <summary>The flag bits reserved for the caller.</summary>
    public const byte CallerFlags = 0x8F;

    private const int TransformShift = 4;
    private const byte HasDivisor = 0x40;

    /// <summary>Writes the header and returns its length.</summary>
    public int Write(Span<byte> destination, byte callerFlags)
    {
        bool hasDivisor = Divisor != 1;
        destination[0] = (byte)(callerFlags | ((int)Transform << TransformShift) | (hasDivisor ? HasDivisor : 0));
        int length = 1 + Varint.WriteZigZag(destination[1..], Base);
        length += hasDivisor ? Varint.Write(destination[length..], (ulong)Divisor) : 0;
        return length + Varint.WriteZigZag(destination[length..], Center);
    }

    /// <summary>Reads a header and advances the position; returns false if it is truncated.</summary>
    public static bool TryRead(ReadOnlySpan<byte> source, ref int position, out IntegerHeader header, out byte callerFlags)
    {
        header = default;
        callerFlags = 0;
        if ((uint)position >= (uint)source.Length)
        {
            return false;
        }

        byte flags = source[position++];
        callerFlags = (byte)(flags & CallerFlags);
        ulong divisor = 1;
        if (!Varint.TryReadZigZag(source, ref position, out long first)
            || ((flags & HasDivisor) != 0 && !Varint.TryRead(source, ref position, out divisor))
            || !Varint.TryReadZigZag(source, ref position, out long center))
        {
            return false;
        }

        header = new IntegerHeader(first, (long)divisor, (Transform)((flags >> TransformShift) & 3), center);
        return true;
    }
}
