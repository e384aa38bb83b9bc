using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics.X86;

namespace Tsdb.Ingest.SeriesKeys;

/// <summary>Loads memory into the CPU cache ahead of a sequential reader.</summary>
/// <remarks>A prefetch never faults, so the address may be past the end of an array, or in one that the garbage collector has just moved.</remarks>
internal static class Prefetch
{
    private const int LineBytes = 64;

    /// <summary>Prefetches as many bytes as are being read now, a fixed distance ahead; successive calls thus leave no gaps.</summary>
    /// <param name="current">The bytes being read.</param>
    /// <param name="distanceBytes">The prefetch distance, which also limits the number of bytes prefetched.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static unsafe void Ahead(ReadOnlySpan<byte> current, int distanceBytes)
    {
        if (Sse.IsSupported)
        {
            byte* ahead = (byte*)Unsafe.AsPointer(ref MemoryMarshal.GetReference(current)) + distanceBytes;
            for (byte* end = ahead + Math.Min(current.Length, distanceBytes); ahead < end; ahead += LineBytes)
            {
                Sse.Prefetch0(ahead);
            }
        }
    }
}
