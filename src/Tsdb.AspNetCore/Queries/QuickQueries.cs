namespace Tsdb.AspNetCore.Queries;

/// <summary>
/// Remembers a few thousand queries that take less time than a handoff to another thread and back. Dashboards repeat the same queries. Safe for concurrent use.
/// </summary>
/// <remarks>A direct-mapped table: a collision only evicts a query, which then runs on a dedicated thread.</remarks>
internal sealed class QuickQueries
{
    /// <summary>The duration below which a query is considered quick.</summary>
    public static readonly TimeSpan MaxDuration = TimeSpan.FromMilliseconds(2);

    /// <summary>
    /// The time limit of an inline query, after which it restarts on a dedicated thread. Other requests wait for the thread that it occupies.
    /// </summary>
    public static readonly TimeSpan InlineTimeout = TimeSpan.FromMilliseconds(20);

    private const int SlotCount = 4096;

    private readonly int[] _quick = new int[SlotCount]; // by hash: the hash itself when the query is quick, else 0

    /// <summary>Returns true if the query was quick last time, with the same range length and step.</summary>
    public bool Contains(QueryDescription query)
    {
        int hash = HashOf(query);
        return Volatile.Read(ref _quick[SlotOf(hash)]) == hash;
    }

    /// <summary>Records the duration of a query.</summary>
    public void Record(QueryDescription query, TimeSpan duration)
    {
        int hash = HashOf(query);
        ref int slot = ref _quick[SlotOf(hash)];
        if (duration < MaxDuration && query.IsRestartable)
        {
            Volatile.Write(ref slot, hash);
        }
        else if (Volatile.Read(ref slot) == hash)
        {
            Volatile.Write(ref slot, 0);
        }
    }

    private static int SlotOf(int hash) => hash & (SlotCount - 1);

    private static int HashOf(QueryDescription query)
    {
        (long startMs, long endMs, long stepMs) = query.Range.GetValueOrDefault();
        return HashCode.Combine(query.Tenant, query.Shape ?? query.Text.GetHashCode(StringComparison.Ordinal), endMs - startMs, stepMs) | SlotCount; // never 0
    }
}
