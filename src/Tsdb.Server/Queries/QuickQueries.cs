namespace Tsdb.Server.Queries;

/// <summary>
/// Remembers queries that were evaluated in less time than it takes to hand one to another thread and back, a few thousand of them. A dashboard asks the
/// same ones over and over. Safe for concurrent use.
/// </summary>
/// <remarks>
/// A place holds what was learnt last of the queries that share it: a query that shares its place with a slow one is only not known as quick.
/// </remarks>
internal sealed class QuickQueries
{
    /// <summary>What is quick.</summary>
    public static readonly TimeSpan Longest = TimeSpan.FromMilliseconds(1);

    /// <summary>How long one of them may take after all before it is begun anew on a thread of its own: others wait for the thread it is on.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(20);

    private const int Places = 4096;

    private readonly int[] _quick = new int[Places]; // by hash: the hash itself when the query is quick, else 0

    /// <summary>True when the query was quick the last time, over a range of the same length and steps.</summary>
    public bool Contains(QueryDescription query)
    {
        int hash = HashOf(query);
        return Volatile.Read(ref _quick[PlaceOf(hash)]) == hash;
    }

    /// <summary>Learns how long a query took.</summary>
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
