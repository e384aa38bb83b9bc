using System.Text.Json.Serialization;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Cluster.Following;

/// <summary>
/// A position mapping: this node has applied a primary's WAL up to <paramref name="Theirs"/>, and everything that it received later is in its own WAL after
/// <paramref name="Own"/>. A node's list of them is its epoch history, from which two nodes find where their WALs diverge.
/// </summary>
/// <param name="Source">The id of the primary's WAL, which is new for each term.</param>
/// <param name="Theirs">A position in each of its shards.</param>
/// <param name="Own">A position in each shard of this node; empty after the shard count changed.</param>
internal sealed record WalMapping(string Source, IReadOnlyList<LogPlace> Theirs, IReadOnlyList<LogPlace> Own)
{
    private const int MaxRecent = 64; // one a second while something is written, and one for each deletion
    private const int MaxTerms = 16;

    /// <summary>The number of that primary's term; 0 in files of release 0.2.0.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public ulong Term { get; init; }

    /// <summary>This node was that primary, so every position up to the end of its term maps to itself.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsOwn { get; init; }

    /// <summary>A lower bound of the high watermark in that WAL; null if no acknowledged write is known.</summary>
    public IReadOnlyList<LogPlace>? Committed { get; init; }

    /// <summary>Appends a mapping to a history, which keeps the recent ones and the last of each recent term.</summary>
    /// <param name="trail">The history.</param>
    /// <param name="mark">The mapping.</param>
    /// <param name="keepsOldest">Also keeps the oldest mapping of its term, from which a node that has been away can continue.</param>
    public static IReadOnlyList<WalMapping> Add(IReadOnlyList<WalMapping> trail, WalMapping mark, bool keepsOldest = false)
    {
        WalMapping? oldest = keepsOldest ? trail.FirstOrDefault(other => other.Source == mark.Source) : null;
        WalMapping[] termEnds = [.. LastOfEachTerm(trail).Where(end => end.Source != mark.Source).Take(MaxTerms)];
        return [.. trail.Where((other, i) => i > trail.Count - MaxRecent || termEnds.Contains(other) || other == oldest), mark];
    }

    /// <summary>Returns true if <see cref="Add"/> may have dropped a whole term from a history.</summary>
    public static bool IsFull(IReadOnlyList<WalMapping> trail) => trail.Count >= MaxRecent && LastOfEachTerm(trail).Count() > MaxTerms;

    /// <summary>The last mapping of each term, the newest first.</summary>
    public static IEnumerable<WalMapping> LastOfEachTerm(IReadOnlyList<WalMapping> trail) => trail.Reverse().DistinctBy(mark => mark.Source);

    /// <summary>The last mapping of a WAL; null if this node never applied it.</summary>
    public static WalMapping? FindLast(IReadOnlyList<WalMapping> trail, string source) => trail.LastOrDefault(mark => mark.Source == source);

    /// <summary>The last mapping at or before some positions in a WAL; null if there is none.</summary>
    public static WalMapping? FindBefore(IReadOnlyList<WalMapping> trail, string source, IReadOnlyList<LogPlace> theirs)
    {
        if (FindLast(trail, source) is { IsOwn: true } term && term.Theirs.Count == theirs.Count)
        {
            LogPlace[] common = Min(term.Theirs, theirs);
            return term with { Theirs = common, Own = common };
        }

        return trail.LastOrDefault(mark => mark.Source == source && IsReached(mark.Theirs, theirs));
    }

    /// <summary>Drops the history after a mapping that <see cref="FindBefore"/> returned.</summary>
    public static IReadOnlyList<WalMapping> Truncate(IReadOnlyList<WalMapping> trail, WalMapping last) =>
        [.. trail.TakeWhile(mark => mark != last && !(mark.IsOwn && mark.Source == last.Source)), last];

    /// <summary>Returns true if no position is after its counterpart.</summary>
    public static bool IsReached(IReadOnlyList<LogPlace> places, IReadOnlyList<LogPlace> by) =>
        places.Count == by.Count && places.Zip(by).All(pair => !(pair.First > pair.Second));

    /// <summary>Returns true if records exist before some positions that lie after some ends. The start of a segment proves no record.</summary>
    public static bool IsBeyond(IReadOnlyList<LogPlace> places, IReadOnlyList<LogPlace> ends) =>
        places.Count == ends.Count && places.Zip(ends).Any(pair => pair.First.OffsetBytes > WalFormat.SegmentHeaderBytes && pair.First > pair.Second);

    /// <summary>The lower position of each shard.</summary>
    public static LogPlace[] Min(IReadOnlyList<LogPlace> one, IReadOnlyList<LogPlace> other) => [.. one.Zip(other, (a, b) => a < b ? a : b)];
}
