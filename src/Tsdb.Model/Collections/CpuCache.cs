using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics.X86;

namespace Tsdb.Model.Collections;

/// <summary>Prefetches memory, so that the cache misses of a batch of lookups overlap. Does nothing on CPUs without the instruction.</summary>
/// <remarks>A prefetch never faults, so the address may be null, past the end of an array, or in an object that the garbage collector has just moved.</remarks>
internal static unsafe class CpuCache
{
    public const int LineBytes = 64;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Prefetch(void* address)
    {
        if (Sse.IsSupported)
        {
            Sse.Prefetch0(address);
        }
    }

    /// <summary>Prefetches the cache line at an offset from an item.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Prefetch<T>(ref readonly T item, int offsetBytes = 0) => Prefetch((byte*)Unsafe.AsPointer(in item) + offsetBytes);
}
