using System.Text.Json.Serialization;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Cluster.Following;

/// <summary>
/// A position mapping: this node has applied a primary's WAL up to <paramref name="Theirs"/>, and everything it received later is in the local WAL after
/// <paramref name="Own"/>. A node's list of mappings is its epoch history, from which two nodes find where their WALs diverge.
/// </summary>
/// <param name="Source">The id of the primary's WAL, which is new for each term.</param>
/// <param name="Theirs">A position in each of the primary's shards.</param>
/// <param name="Own">A position in each local shard; empty after the shard count changed.</param>
internal sealed record WalMapping(string Source, IReadOnlyList<WalPosition> Theirs, IReadOnlyList<WalPosition> Own)
{
    private const int MaxRecent = 64; // one per second under writes, and one per deletion
    private const int MaxTerms = 16;

    /// <summary>The primary's term number; 0 in files of release 0.2.0.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public ulong Term { get; init; }

    /// <summary>True if this node was the primary, so that every position up to the end of the term maps to itself.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsOwn { get; init; }

    /// <summary>A lower bound of the high watermark in that WAL; null if no acknowledged write is known.</summary>
    public IReadOnlyList<WalPosition>? Committed { get; init; }

    /// <summary>Appends a mapping to a history, keeping the recent mappings and the last of each recent term.</summary>
    /// <param name="history">The history.</param>
    /// <param name="mapping">The mapping.</param>
    /// <param name="keepsOldest">Also keeps the oldest mapping of the current term, from which an out-of-sync node can resume.</param>
    public static IReadOnlyList<WalMapping> Add(IReadOnlyList<WalMapping> history, WalMapping mapping, bool keepsOldest = false)
    {
        WalMapping? oldest = keepsOldest ? history.FirstOrDefault(other => other.Source == mapping.Source) : null;
        WalMapping[] termEnds = [.. LastOfEachTerm(history).Where(end => end.Source != mapping.Source).Take(MaxTerms)];
        return [.. history.Where((other, i) => i > history.Count - MaxRecent || termEnds.Contains(other) || other == oldest), mapping];
    }

    /// <summary>Returns true if <see cref="Add"/> may have dropped a whole term from a history.</summary>
    public static bool IsFull(IReadOnlyList<WalMapping> history) => history.Count >= MaxRecent && LastOfEachTerm(history).Count() > MaxTerms;

    /// <summary>Returns the last mapping of each term, newest first.</summary>
    public static IEnumerable<WalMapping> LastOfEachTerm(IReadOnlyList<WalMapping> history) => history.Reverse().DistinctBy(mapping => mapping.Source);

    /// <summary>Returns the last mapping of a WAL; null if this node never applied it.</summary>
    public static WalMapping? FindLast(IReadOnlyList<WalMapping> history, string source) => history.LastOrDefault(mapping => mapping.Source == source);

    /// <summary>Returns the last mapping at or before the given positions in a WAL, or null.</summary>
    public static WalMapping? FindBefore(IReadOnlyList<WalMapping> history, string source, IReadOnlyList<WalPosition> theirs)
    {
        if (FindLast(history, source) is { IsOwn: true } term && term.Theirs.Count == theirs.Count)
        {
            WalPosition[] common = Min(term.Theirs, theirs);
            return term with { Theirs = common, Own = common };
        }

        return history.LastOrDefault(mapping => mapping.Source == source && IsReached(mapping.Theirs, theirs));
    }

    /// <summary>Drops the history after a mapping that <see cref="FindBefore"/> returned.</summary>
    public static IReadOnlyList<WalMapping> Truncate(IReadOnlyList<WalMapping> history, WalMapping last) =>
        [.. history.TakeWhile(mapping => mapping != last && !(mapping.IsOwn && mapping.Source == last.Source)), last];

    /// <summary>Returns true if each position is at or before its counterpart in <paramref name="by"/>.</summary>
    public static bool IsReached(IReadOnlyList<WalPosition> positions, IReadOnlyList<WalPosition> by) =>
        positions.Count == by.Count && positions.Zip(by).All(pair => !(pair.First > pair.Second));

    /// <summary>Returns true if any position implies a record after the corresponding end.</summary>
    public static bool IsBeyond(IReadOnlyList<WalPosition> positions, IReadOnlyList<WalPosition> ends) =>
        positions.Count == ends.Count && positions.Zip(ends).Any(pair => pair.First.IsBeyond(pair.Second));

    /// <summary>Returns the lower position of each shard.</summary>
    public static WalPosition[] Min(IReadOnlyList<WalPosition> one, IReadOnlyList<WalPosition> other) => [.. one.Zip(other, (a, b) => a < b ? a : b)];
}
