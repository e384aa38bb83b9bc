using System.Numerics;
using System.Runtime.CompilerServices;

namespace Tsdb.AspNetCore.Json;

/// <summary>A predefined Huffman code for DEFLATE (RFC 1951) that suits query results: a digit takes 4 bits, half as many as in the standard code.</summary>
/// <remarks>Each entry holds its bits in transmission order, shifted left by 8, and their count in the low byte.</remarks>
internal static class DeflateCode
{
    public const int MaxLiteralBits = 12;
    public const int MinMatch = 4;
    public const int MaxMatch = 256;
    public const int MaxDistance = 32 << 10;

    private const int EndSymbol = 256;
    private const int SymbolCount = 286;
    private const int DistanceSymbolCount = 30;
    private const int RepeatSymbol = 16;

    // Both codes must be complete: the sum of 2^-length over the symbols is exactly 1.
    private static readonly int[] SymbolLengths = [.. Enumerable.Range(0, SymbolCount).Select(LengthOf)];
    private static readonly int[] DistanceLengths = [.. Enumerable.Range(0, DistanceSymbolCount).Select(static symbol => symbol is 8 or 9 ? 4 : 5)];
    private static readonly uint[] Distances = Assign(DistanceLengths);

    /// <summary>The entries of the byte values, followed by those of the other symbols.</summary>
    public static uint[] Symbols { get; } = Assign(SymbolLengths);

    /// <summary>The entries of the match lengths, including their extra bits.</summary>
    public static uint[] Matches { get; } = [.. Enumerable.Range(0, MaxMatch + 1).Select(static length => length < MinMatch ? 0 : Match(length))];

    /// <summary>The entries that start a block and describe this code.</summary>
    public static uint[] BlockHeader { get; } = Describe([.. SymbolLengths, .. DistanceLengths]);

    /// <summary>The entries that end the block, and then the stream with an empty final block in the standard code.</summary>
    public static uint[] End { get; } = [Symbols[EndSymbol], Entry(0b011, 3), Entry(0, 7)];

    /// <summary>The entry of a distance, including its extra bits.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static uint Distance(int distance)
    {
        int rest = distance - 1;
        int extraBits = BitOperations.Log2((uint)rest | 2) - 1;
        return WithExtra(Distances[(2 * extraBits) + (rest >> extraBits)], rest, extraBits);
    }

    private static int LengthOf(int symbol) => symbol switch
    {
        >= '0' and <= '9' => 4,
        '"' or ',' or '.' or (>= 265 and <= 268) => 6, // matches of 11 to 18 bytes cover the start of a point
        (>= 'a' and <= 'z') or '_' or '-' or ':' or '/' or (>= 258 and <= 272) => 8,
        >= EndSymbol => 9,
        (>= 'A' and <= 'Z') or '[' or ']' or '{' or '}' or ' ' or '=' or '+' => 10,
        _ => MaxLiteralBits,
    };

    private static uint Match(int length)
    {
        int rest = length - 3;
        int extraBits = BitOperations.Log2((uint)rest | 4) - 2;
        return WithExtra(Symbols[EndSymbol + 1 + (4 * extraBits) + (rest >> extraBits)], rest, extraBits);
    }

    private static uint Entry(int bits, int count) => (uint)((bits << 8) | count);

    private static uint WithExtra(uint entry, int extra, int count) => (entry | (uint)((extra & ((1 << count) - 1)) << (8 + (byte)entry))) + (uint)count;

    // The canonical code of section 3.2.2.
    private static uint[] Assign(int[] lengths)
    {
        uint[] entries = new uint[lengths.Length];
        for (int length = 1, code = 0; length <= MaxLiteralBits; length++, code <<= 1)
        {
            for (int symbol = 0; symbol < lengths.Length; symbol++)
            {
                entries[symbol] = lengths[symbol] == length ? Entry(Reverse(code++, length), length) : entries[symbol];
            }
        }

        return entries;
    }

    private static int Reverse(int code, int length) => length == 0 ? 0 : ((code & 1) << (length - 1)) | Reverse(code >> 1, length - 1);

    // Section 3.2.7. There are 7 distinct lengths, which with the repeat symbol form a complete code of 3 bits.
    private static uint[] Describe(int[] lengths)
    {
        int[] order = [16, 17, 18, 0, 8, 7, 9, 6, 10, 5, 11, 4, 12, 3, 13, 2, 14, 1, 15];
        int[] codeLengths = [.. Enumerable.Range(0, order.Length).Select(symbol => symbol == RepeatSymbol || lengths.Contains(symbol) ? 3 : 0)];
        uint[] code = Assign(codeLengths);
        List<uint> header = [Entry(0b100, 3), Entry(SymbolCount - 257, 5), Entry(DistanceSymbolCount - 1, 5), Entry(order.Length - 4, 4)];
        header.AddRange(order.Select(symbol => Entry(codeLengths[symbol], 3)));
        for (int i = 0; i < lengths.Length;)
        {
            int repeats = i == 0 ? 0 : lengths.Skip(i).Take(6).TakeWhile(length => length == lengths[i - 1]).Count();
            header.Add(repeats >= 3 ? WithExtra(code[RepeatSymbol], repeats - 3, 2) : code[lengths[i]]);
            i += repeats >= 3 ? repeats : 1;
        }

        return [.. header];
    }
}
