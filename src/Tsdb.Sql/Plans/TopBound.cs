namespace Tsdb.Sql.Plans;

/// <summary>The first key of the worst row that a top N still holds, as a key of <c>ValueOrder</c>. Its scan may skip worse rows. Thread-safe.</summary>
/// <remarks>It only tightens, and rows that equal it pass. So the result is the same however late a worker sees it.</remarks>
internal sealed class TopBound
{
    private long _worstKey = long.MaxValue;

    /// <summary>The maximum while no row can be ruled out.</summary>
    public long WorstKey => Volatile.Read(ref _worstKey);

    /// <summary>Called by the query's thread.</summary>
    public void Tighten(long worstKey) => Volatile.Write(ref _worstKey, Math.Min(_worstKey, worstKey));
}
