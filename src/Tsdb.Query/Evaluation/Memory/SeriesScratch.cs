namespace Tsdb.Query.Evaluation.Memory;

/// <summary>A scratch array that is reused across series and grows as needed. Charged to the query until it ends. Not thread-safe.</summary>
internal sealed class SeriesScratch<T>
    where T : unmanaged
{
    /// <summary>The array. Only the requested items are meaningful.</summary>
    public T[] Items { get; private set; } = [];

    /// <summary>Returns a span of uninitialized items. Earlier contents are preserved unless the array has to grow.</summary>
    public unsafe Span<T> Of(int count, QueryBudget budget)
    {
        if (Items.Length < count)
        {
            int length = Math.Max(count, Items.Length * 2);
            budget.Take(0, (long)length * sizeof(T));
            Items = GC.AllocateUninitializedArray<T>(length);
        }

        return Items.AsSpan(0, count);
    }
}
