namespace Tsdb.Query.Evaluation.Memory;

/// <summary>Provides the arrays that queries read samples into. Small arrays are pooled; large ones are allocated each time. Safe for concurrent use.</summary>
/// <remarks>A pooled large array would outlive its query without being charged to any budget.</remarks>
internal static class LargeArrays
{
    /// <summary>Rents an uninitialized array of at least the given length.</summary>
    public static T[] Rent<T>(int length)
        where T : unmanaged =>
        length <= FreeArrays<T>.MaxLength ? FreeArrays<T>.Shared.Rent(length) : GC.AllocateUninitializedArray<T>(length);

    public static void Return<T>(T[] array)
        where T : unmanaged
    {
        if (array.Length <= FreeArrays<T>.MaxLength)
        {
            FreeArrays<T>.Shared.Return(array);
        }
    }
}
