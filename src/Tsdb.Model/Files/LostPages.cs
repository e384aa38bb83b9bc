using System.Runtime.InteropServices;

namespace Tsdb.Model.Files;

/// <summary>A process-wide count of mapped pages that failed to load from disk and now read as zeros. Safe for concurrent use.</summary>
/// <remarks>
/// A page can be lost long after it was verified, because the OS evicts it under memory pressure and reloads it. Code that relies on verified mapped bytes must
/// record the count before verifying, and verify again if the count has changed after reading.
/// </remarks>
internal static unsafe class LostPages
{
    /// <summary>
    /// The counter's address, for code that cannot call a method. The native memory is never freed. Incremented before the zeros become readable.
    /// </summary>
    public static long* Counter { get; } = (long*)NativeMemory.AllocZeroed(sizeof(long));

    /// <summary>The number of lost pages so far. Includes every lost page whose zeros were read before this call.</summary>
    public static long Count
    {
        get
        {
            Volatile.ReadBarrier();
            return Volatile.Read(ref *Counter);
        }
    }
}
