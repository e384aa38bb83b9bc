using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Tsdb.Codecs.Bits;

namespace Tsdb.Codecs.Entropy;

/// <summary>Encodes integers as a stream of class codes followed by a stream of raw bits, each padded to a byte.</summary>
/// <remarks>Both streams least significant bit first. Safe on any bytes; thread-safe.</remarks>
internal static class ClassStream
{
    /// <summary>The extra bytes that the class buffer needs, because a lookup stores a whole word.</summary>
    public const int Slack = CodebookTable.MaxClasses;

    // The number of maximum-length codes guaranteed to fit in one peek.
    private const int LookupsPerPeek = LowBitReader.PeekBits / CodeLengths.Max;

    /// <summary>Writes integers with their precomputed classes, which the codebook must cover. Returns the number of bytes written.</summary>
    public static int Write(Codebook codebook, ReadOnlySpan<long> integers, ReadOnlySpan<byte> classes, Span<byte> destination)
    {
        var writer = new LowBitWriter(destination);
        ReadOnlySpan<ushort> codes = codebook.Codes;
        ReadOnlySpan<byte> lengths = codebook.Lengths;
        int i = 0;
        for (; i < classes.Length - 1; i += 2)
        {
            int first = classes[i];
            int second = classes[i + 1];
            writer.Put(codes[first] | ((ulong)codes[second] << lengths[first]), lengths[first] + lengths[second]);
        }

        if (i < classes.Length)
        {
            writer.Put(codes[classes[i]], lengths[classes[i]]);
        }

        int length = writer.Align();
        if (!HasRawBits(classes))
        {
            return length;
        }

        ReadOnlySpan<byte> rawBits = ResidualClasses.RawBits;
        for (i = 0; i < classes.Length; i++)
        {
            writer.PutLong(ZigZag.Encode(integers[i]), rawBits[classes[i]]); // small classes have no raw bits
        }

        return writer.Align();
    }

    /// <summary>
    /// Reads <paramref name="count"/> class codes. The buffer needs <see cref="Slack"/> extra bytes, whose content is undefined afterwards. Returns the bytes
    /// consumed, which exceeds the input length if the stream is truncated.
    /// </summary>
    public static long ReadClasses(CodebookTable table, ReadOnlySpan<byte> bytes, int count, Span<byte> classes)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(classes.Length, count + Slack, nameof(classes));
        ref byte target = ref MemoryMarshal.GetReference(classes);
        ref ulong words = ref MemoryMarshal.GetReference(table.Classes);
        ref ushort steps = ref MemoryMarshal.GetReference(table.Steps);
        long position = 0;
        int done = 0;

        // Indices are masked to the table, and a look-up stores within the slack while done <= count: nothing needs another check.
        while (done <= count - (LookupsPerPeek * CodebookTable.MaxClasses))
        {
            ulong bits = LowBitReader.Peek(bytes, position);
            for (int i = 0; i < LookupsPerPeek; i++)
            {
                nint index = (nint)(bits & (CodebookTable.Size - 1));
                Store(ref Unsafe.Add(ref target, done), Unsafe.Add(ref words, index));
                int step = Unsafe.Add(ref steps, index);
                done += step >> 8;
                bits >>= step & 0xFF;
                position += step & 0xFF;
            }
        }

        while (done <= count - CodebookTable.MaxClasses)
        {
            nint index = (nint)(LowBitReader.Peek(bytes, position) & (CodebookTable.Size - 1));
            Store(ref Unsafe.Add(ref target, done), Unsafe.Add(ref words, index));
            done += Unsafe.Add(ref steps, index) >> 8;
            position += Unsafe.Add(ref steps, index) & 0xFF;
        }

        for (; done < count; done++)
        {
            byte next = (byte)table.Classes[(int)(LowBitReader.Peek(bytes, position) & (CodebookTable.Size - 1))];
            classes[done] = next;
            position += table.Lengths[next];
        }

        return (position + 7) >> 3;
    }

    /// <summary>
    /// Combines classes with their raw bits into integers. Returns the bytes consumed, which exceeds the input length if the stream is truncated.
    /// </summary>
    public static long ReadIntegers(ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> classes, Span<long> integers)
    {
        long position = 0;
        int done = ClassVectors.Join(bytes, classes, ref position, integers);
        JoinEach(bytes, classes[done..], ref position, integers[done..]);
        return (position + 7) >> 3;
    }

    /// <summary>Returns true if any class has raw bits.</summary>
    public static bool HasRawBits(ReadOnlySpan<byte> classes) => classes.ContainsAnyExceptInRange((byte)0, (byte)(ResidualClasses.FirstLarge - 1));

    private static void JoinEach(ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> classes, ref long position, Span<long> integers)
    {
        ref byte rawBits = ref MemoryMarshal.GetReference(ResidualClasses.RawBits);
        ref ulong bases = ref MemoryMarshal.GetReference(ResidualClasses.Bases);
        integers = integers[..classes.Length];
        for (int i = 0; i < classes.Length; i++)
        {
            // The tables have an entry for every byte.
            nint residualClass = classes[i];
            int length = Unsafe.Add(ref rawBits, residualClass);
            integers[i] = ZigZag.Decode(Unsafe.Add(ref bases, residualClass) + LowBitReader.Read(bytes, position, length));
            position += length;
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Store(ref byte target, ulong word) =>
        Unsafe.WriteUnaligned(ref target, BitConverter.IsLittleEndian ? word : BinaryPrimitives.ReverseEndianness(word));
}
