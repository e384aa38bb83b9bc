using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Blocks.Packs;

/// <summary>Non-negative integers of one bit width, read in place and in any order. Safe for concurrent use.</summary>
/// <remarks>The width u8, the integers from the least significant bit on, and 8 zero bytes, so that any of them is read with one load.</remarks>
internal readonly struct FixedWidthInts
{
    private const int MaxWidth = 31;

    private readonly Section _section;
    private readonly int _offset;
    private readonly int _width;

    /// <summary>Wraps the integers at a cursor, and moves it past them.</summary>
    public FixedWidthInts(Section section, ref SectionCursor cursor, int count)
    {
        (_section, _width, Count) = (section, cursor.ReadCount(MaxWidth), count);
        _offset = cursor.Position;
        cursor.ReadBytes(int.CreateSaturating(LengthOf(count, _width)));
    }

    public int Count { get; }

    public int this[int index]
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get
        {
            _section.Require((uint)index < (uint)Count, _offset, "a number is beyond the end of its list");
            long bit = (long)index * _width;
            return (int)((_section.UInt64At(_offset + (int)(bit >> 3)) >> (int)(bit & 7)) & ((1UL << _width) - 1));
        }
    }

    public static void Write(PayloadBuilder payload, ReadOnlySpan<int> numbers)
    {
        int all = 0;
        foreach (int number in numbers)
        {
            all |= number;
        }

        int width = 32 - BitOperations.LeadingZeroCount((uint)all);
        byte[] bytes = new byte[LengthOf(numbers.Length, width)];
        for (int i = 0; i < numbers.Length; i++)
        {
            long bit = (long)i * width;
            Span<byte> word = bytes.AsSpan((int)(bit >> 3));
            BinaryPrimitives.WriteUInt64LittleEndian(word, word[0] | ((ulong)numbers[i] << (int)(bit & 7)));
        }

        payload.WriteByte((byte)width);
        payload.Write(bytes);
    }

    /// <summary>Returns how many of these ascending integers are below a bound.</summary>
    public int CountBelow(int bound)
    {
        (int low, int high) = (0, Count);
        while (low < high)
        {
            int middle = (low + high) >>> 1;
            (low, high) = this[middle] < bound ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    private static long LengthOf(int count, int width) => ((((long)count * width) + 7) / 8) + sizeof(ulong);
}
