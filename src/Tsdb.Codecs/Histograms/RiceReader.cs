using System.Numerics;
using System.Runtime.CompilerServices;
using Tsdb.Codecs.Bits;

namespace Tsdb.Codecs.Histograms;

/// <summary>Reads consecutive Rice codes, several per 64-bit load. Bits past the end read as 0.</summary>
/// <param name="bytes">The bits, the lowest of each byte first.</param>
/// <param name="position">The position of the first number.</param>
internal ref struct RiceReader(ReadOnlySpan<byte> bytes, long position)
{
    /// <summary>The escape prefix: this many ones precede a raw 64-bit number.</summary>
    public const int EscapeOnes = 32;

    private readonly ReadOnlySpan<byte> _bytes = bytes;
    private ulong _word; // the buffered bits; the unused high bits are 0
    private int _left;

    /// <summary>The position of the next number.</summary>
    public long Position { readonly get; private set; } = position;

    /// <summary>Reads the next number.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ulong Next(int parameter)
    {
        int ones = BitOperations.TrailingZeroCount(~_word);
        int length = ones + 1 + parameter;
        if (length > _left || ones >= EscapeOnes)
        {
            return NextFromAnotherWord(parameter);
        }

        ulong low = (_word >> (ones + 1)) & ((1ul << parameter) - 1);
        _word >>= length;
        _left -= length;
        Position += length;
        return ((ulong)ones << parameter) | low;
    }

    private ulong NextFromAnotherWord(int parameter)
    {
        _word = LowBitReader.Peek(_bytes, Position) & ((1ul << LowBitReader.PeekBits) - 1);
        _left = LowBitReader.PeekBits;
        int ones = BitOperations.TrailingZeroCount(~_word);
        if (ones + 1 + parameter <= _left && ones < EscapeOnes)
        {
            return Next(parameter);
        }

        _left = 0;
        int length = ones >= EscapeOnes ? 64 : parameter;
        Position += ones >= EscapeOnes ? EscapeOnes : ones + 1;
        ulong low = LowBitReader.Read(_bytes, Position, length);
        Position += length;
        return ones >= EscapeOnes ? low : ((ulong)ones << parameter) | low;
    }
}
