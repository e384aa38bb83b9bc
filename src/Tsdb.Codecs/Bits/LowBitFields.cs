using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace Tsdb.Codecs.Bits;

/// <summary>Reads contiguous zig-zag fields of one width, least significant bit first, with SIMD. Safe on any bytes; thread-safe.</summary>
/// <remarks>A group of 8 fields takes whole bytes, as many as a field has bits. So all groups of a width have the same layout.</remarks>
internal static class LowBitFields
{
    private const int MaxWidth = 56; // a field then fits in a word at any bit position
    private const int GroupLength = 8;
    private const int SlackBytes = 16; // a load starts within its group, and may reach beyond it

    private static readonly (Quad Low, Quad High)[] Layouts =
        [.. Enumerable.Range(0, MaxWidth + 1).Select(width => (new Quad(0, width), new Quad(4 * width, width)))];

    /// <summary>Reads the whole groups of one frame and returns the number of integers; 0 if the CPU lacks AVX2 or the fields are too wide.</summary>
    [SkipLocalsInit]
    public static int Read(ReadOnlySpan<byte> packed, int width, Span<long> integers)
    {
        if (!Avx2.IsSupported || width > MaxWidth)
        {
            return 0;
        }

        int groups = integers.Length / GroupLength;
        int loadedBytes = (groups * width) + SlackBytes;
        scoped ReadOnlySpan<byte> source = packed;
        if (packed.Length < loadedBytes)
        {
            Span<byte> padded = stackalloc byte[loadedBytes];
            packed.CopyTo(padded);
            source = padded;
        }

        // Both spans hold all groups, so the loop needs no bounds checks.
        ref byte group = ref MemoryMarshal.GetReference(source);
        ref long target = ref MemoryMarshal.GetReference(integers);
        ref readonly (Quad Low, Quad High) layout = ref Layouts[width];
        var mask = Vector256.Create((1ul << width) - 1);
        for (nuint i = 0; i < (nuint)groups * GroupLength; i += GroupLength)
        {
            ZigZag.Decode(layout.Low.Load(ref group) & mask).StoreUnsafe(ref target, i);
            ZigZag.Decode(layout.High.Load(ref group) & mask).StoreUnsafe(ref target, i + 4);
            group = ref Unsafe.Add(ref group, width);
        }

        return groups * GroupLength;
    }

    /// <summary>The location of 4 fields in a group. Each pair is loaded as 16 bytes, from which a shuffle takes a word for each field.</summary>
    private readonly struct Quad
    {
        private readonly Vector256<byte> _words;
        private readonly Vector256<ulong> _shifts;
        private readonly nuint _firstPair;
        private readonly nuint _secondPair;

        public Quad(int firstBit, int width)
        {
            Vector256<ulong> bits = Vector256.CreateSequence((ulong)firstBit, (ulong)width);
            Vector256<ulong> bytes = bits >> 3;
            Vector256<ulong> withinPair = bytes - Vector256.Create(bytes[0], bytes[0], bytes[2], bytes[2]);
            (_firstPair, _secondPair) = ((nuint)bytes[0], (nuint)bytes[2]);
            _words = ((withinPair * 0x0101_0101_0101_0101) + Vector256.Create(0x0706_0504_0302_0100ul)).AsByte();
            _shifts = bits & Vector256.Create(7ul);
        }

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public Vector256<ulong> Load(ref byte group)
        {
            var pairs = Vector256.Create(Vector128.LoadUnsafe(ref group, _firstPair), Vector128.LoadUnsafe(ref group, _secondPair));
            return Avx2.ShiftRightLogicalVariable(Avx2.Shuffle(pairs, _words).AsUInt64(), _shifts);
        }
    }
}
