using System.Runtime.Intrinsics;

namespace Tsdb.Codecs.Bits;

/// <summary>Zig-zag encoding, which maps signed integers of small magnitude to small unsigned ones: 0, -1, 1, -2 become 0, 1, 2, 3.</summary>
internal static class ZigZag
{
    /// <summary>The unsigned form of <paramref name="value"/>; every 64-bit integer has one.</summary>
    public static ulong Encode(long value) => (ulong)((value << 1) ^ (value >> 63));

    /// <summary>The integer whose unsigned form is <paramref name="value"/>.</summary>
    public static long Decode(ulong value) => (long)(value >> 1) ^ -(long)(value & 1);

    /// <summary>The integers whose unsigned forms are <paramref name="values"/>.</summary>
    public static Vector256<long> Decode(Vector256<ulong> values) => (values >> 1).AsInt64() ^ -(values & Vector256<ulong>.One).AsInt64();
}
