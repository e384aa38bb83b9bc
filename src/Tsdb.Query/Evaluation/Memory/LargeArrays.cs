namespace Tsdb.Query.Evaluation.Memory;

/// <summary>Provides the arrays that queries read samples into. They are pooled unless they are tiny or large. Safe for concurrent use.</summary>
/// <remarks>A pooled large array would outlive its query without being charged to any budget.</remarks>
internal static class LargeArrays
{
    /// <summary>Rents an uninitialized array of at least the given length.</summary>
    public static T[] Rent<T>(int length)
        where T : unmanaged =>
        IsPooled<T>(length) ? FreeArrays<T>.Shared.Rent(length) : GC.AllocateUninitializedArray<T>(length);

    public static void Return<T>(T[] array)
        where T : unmanaged
    {
        if (IsPooled<T>(array.Length))
        {
            FreeArrays<T>.Shared.Return(array);
        }
    }

    private static bool IsPooled<T>(int length)
        where T : unmanaged => length is >= FreeArrays<T>.MinLength and <= FreeArrays<T>.MaxLength;
}
