namespace Tsdb.Server.Queries;

/// <summary>
/// Remembers a few thousand queries that take less time than a handoff to another thread and back. Dashboards repeat the same queries. Safe for concurrent use.
/// </summary>
/// <remarks>A direct-mapped table: a collision only evicts a query, which then runs on a dedicated thread.</remarks>
internal sealed class QuickQueries
{
    /// <summary>The duration below which a query is considered quick.</summary>
    public static readonly TimeSpan Longest = TimeSpan.FromMilliseconds(1);

    /// <summary>
    /// The time limit of an inline query, after which it restarts on a dedicated thread. Other requests wait for the thread that it occupies.
    /// </summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(20);

    private const int Places = 4096;

    private readonly int[] _quick = new int[Places]; // by hash: the hash itself when the query is quick, else 0

    /// <summary>Returns true if the query was quick last time, with the same range length and step.</summary>
    public bool Contains(QueryDescription query)
    {
        int hash = HashOf(query);
        return Volatile.Read(ref _quick[PlaceOf(hash)]) == hash;
    }

    /// <summary>Records the duration of a query.</summary>
    public void Learn(QueryDescription query, TimeSpan took)
    {
        int hash = HashOf(query);
        ref int place = ref _quick[PlaceOf(hash)];
        if (took < Longest && query.Range is not null)
        {
            Volatile.Write(ref place, hash);
        }
        else if (Volatile.Read(ref place) == hash)
        {
            Volatile.Write(ref place, 0);
        }
    }

    private static int PlaceOf(int hash) => hash & (Places - 1);

    private static int HashOf(QueryDescription query)
    {
        (long startMs, long endMs, long stepMs) = query.Range.GetValueOrDefault();
        return HashCode.Combine(query.Tenant, query.Text, endMs - startMs, stepMs) | Places; // never 0
    }
}
