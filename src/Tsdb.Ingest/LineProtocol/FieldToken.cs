using System.Runtime.CompilerServices;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>The key position and value of one field. Positions are offsets into the text being read.</summary>
internal struct FieldToken
{
    /// <summary>Integers beyond ± this may not be exact as doubles.</summary>
    private const ulong MaxExactInteger = 1UL << 53;

    /// <summary>
    /// The value: the bits of a double, a signed or an unsigned integer, 0 or 1, or for a string the offset of its first byte in the upper and
    /// its length in the lower 32 bits, escapes and all.
    /// </summary>
    public ulong Bits;

    /// <summary>Offset of the key as written, escapes and all.</summary>
    public int KeyStart;

    /// <summary>Bytes of the key as written.</summary>
    public int KeyLength;

    /// <summary>What <see cref="Bits"/> holds.</summary>
    public FieldKind Kind;

    /// <summary>The index among the line's samples; undefined for a string.</summary>
    public int SampleIndex;

    /// <summary>True when the sample's series is known.</summary>
    public bool IsResolved;

    /// <summary>Why the field was rejected; valid only immediately after a failed parse.</summary>
    public LineFault Fault;

    /// <summary>Converts the value to a double; <paramref name="isExact"/> is false for an integer that may lose precision.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public readonly double ToSampleValue(out bool isExact)
    {
        isExact = true;
        if (Kind == FieldKind.Float)
        {
            return BitConverter.UInt64BitsToDouble(Bits);
        }

        if (Kind == FieldKind.Integer)
        {
            isExact = Bits + MaxExactInteger <= 2 * MaxExactInteger;
            return (long)Bits;
        }

        isExact = Bits <= MaxExactInteger;
        return Bits;
    }
}
