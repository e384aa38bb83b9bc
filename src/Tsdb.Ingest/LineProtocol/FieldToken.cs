using System.Runtime.CompilerServices;
using Tsdb.Model.Schema;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>How long a resolved field may be cached. The catalog must learn the periods of a field that has changed its type.</summary>
internal enum FieldLifetime : byte
{
    Always,
    ThisHour,
    ThisLine,
}

/// <summary>The key position and value of one field. Positions are offsets into the text being read.</summary>
internal struct FieldToken
{
    private const ulong WideInteger = OpaqueValue.WideInteger;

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

    /// <summary>True if the series is cached, or the field is skipped.</summary>
    public bool IsResolved;

    /// <summary>True if the series has no <see cref="SchemaNames.FieldLabel"/>; valid only while the field is being resolved.</summary>
    public bool OwnsMetricName;

    /// <summary>True if relabeling has dropped or renamed the field, so that it is not registered; valid like <see cref="OwnsMetricName"/>.</summary>
    public bool IsUnlisted;

    /// <summary>For which timestamps the catalog need not see the field again; valid like <see cref="OwnsMetricName"/>.</summary>
    public FieldLifetime Lifetime;

    /// <summary>Why the field was rejected; valid only immediately after a failed parse.</summary>
    public LineFault Fault;

    /// <summary>True for an integer that a double may not hold exactly.</summary>
    public readonly bool IsRounded => Kind == FieldKind.Integer ? Bits + WideInteger > 2 * WideInteger : Kind == FieldKind.Unsigned && Bits > WideInteger;

    /// <summary>The position of a string's content as written.</summary>
    public readonly TextRange Content => new((int)(Bits >> 32), (int)(uint)Bits);

    /// <summary>Returns the key as written.</summary>
    public readonly ReadOnlySpan<byte> KeyIn(ReadOnlySpan<byte> text) => text.Slice(KeyStart, KeyLength);

    /// <summary>Converts a number or boolean to a double; <paramref name="isWide"/> is true for an integer that needs an exact copy.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public readonly double ToSampleValue(out bool isWide)
    {
        isWide = false;
        if (Kind == FieldKind.Float)
        {
            return BitConverter.UInt64BitsToDouble(Bits);
        }

        if (Kind == FieldKind.Integer)
        {
            isWide = Bits + (WideInteger - 1) >= (2 * WideInteger) - 1;
            return (long)Bits;
        }

        isWide = Bits >= WideInteger;
        return Bits;
    }
}
