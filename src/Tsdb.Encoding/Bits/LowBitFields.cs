using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace Tsdb.Encoding.Bits;

/// <summary>Reads contiguous fixed-width fields, least significant bit first, 4 at a time with SIMD. Requires <see cref="CanRead"/>.</summary>
internal readonly struct LowBitFields
{
    /// <summary>The number of fields read at a time.</summary>
    public const int Count = 4;

    // At the maximum width, one 64-bit load yields 2 fields.
    private const int MaxWidth = LowBitReader.PeekBits / 2;

    private readonly Vector256<ulong> _shifts;
    private readonly Vector256<ulong> _mask;
    private readonly int _width;
    private readonly bool _isWide;

    /// <summary>Prepares to read fields of a width for which <see cref="CanRead"/> is true.</summary>
    public LowBitFields(int width)
    {
        _width = width;
        _isWide = width * Count > LowBitReader.PeekBits;
        var bits = (ulong)width;
        _shifts = _isWide ? Vector256.Create(0, bits, 0, bits) : Vector256.Create(0, bits, 2 * bits, 3 * bits);
        _mask = Vector256.Create((1ul << width) - 1);
    }

    /// <summary>Returns true if the CPU supports SIMD reads of fields of this width.</summary>
    public static bool CanRead(int width) => Avx2.IsSupported && width <= MaxWidth;

    /// <summary>The fields starting at <paramref name="index"/>; fields past the end are 0.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public Vector256<ulong> At(ReadOnlySpan<byte> packed, int index)
    {
        long position = (long)index * _width;
        ulong first = LowBitReader.Peek(packed, position);
        Vector256<ulong> words = _isWide
            ? Vector256.Create(Vector128.Create(first), Vector128.Create(LowBitReader.Peek(packed, position + (2 * _width))))
            : Vector256.Create(first);
        return Avx2.ShiftRightLogicalVariable(words, _shifts) & _mask;
    }
}
