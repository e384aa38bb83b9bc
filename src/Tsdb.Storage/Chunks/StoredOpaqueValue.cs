using System.Buffers.Binary;
using Tsdb.Model.Collections;

namespace Tsdb.Storage.Chunks;

/// <summary>An opaque value in native memory: its length (u32), then its bytes. Samples store its address in place of a double value.</summary>
internal static unsafe class StoredOpaqueValue
{
    private const int HeaderBytes = sizeof(uint);

    /// <summary>The memory that an opaque value takes.</summary>
    public static int SizeOf(ReadOnlySpan<byte> encoded) => HeaderBytes + encoded.Length;

    /// <summary>Copies an opaque value to an address.</summary>
    /// <returns>The address, in the form of a double.</returns>
    public static double Write(byte* address, ReadOnlySpan<byte> encoded)
    {
        BinaryPrimitives.WriteInt32LittleEndian(new Span<byte>(address, HeaderBytes), encoded.Length);
        encoded.CopyTo(new Span<byte>(address + HeaderBytes, encoded.Length));
        return BitConverter.UInt64BitsToDouble((ulong)address);
    }

    /// <summary>Prefetches the start of an opaque value, because those of a series are scattered in memory.</summary>
    public static void Prefetch(double address)
    {
        byte* encoded = (byte*)BitConverter.DoubleToUInt64Bits(address);
        CpuCache.Prefetch(encoded);
        CpuCache.Prefetch(encoded + CpuCache.LineBytes);
    }

    /// <summary>The opaque value at an address; valid for as long as the memory is held.</summary>
    /// <param name="address">The address returned by <see cref="Write"/>.</param>
    public static ReadOnlySpan<byte> At(double address)
    {
        byte* encoded = (byte*)BitConverter.DoubleToUInt64Bits(address);
        return new ReadOnlySpan<byte>(encoded + HeaderBytes, BinaryPrimitives.ReadInt32LittleEndian(new ReadOnlySpan<byte>(encoded, HeaderBytes)));
    }
}
