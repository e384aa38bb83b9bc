using Tsdb.Model.Matching;
using Tsdb.Model.Placement;

namespace Tsdb.Storage.Deletion;

/// <summary>The series of a deletion, compared by value, so that they are selected once for all deletions that differ only in their times.</summary>
/// <param name="Matchers">The series selector.</param>
/// <param name="Shards">The virtual shards; null for all.</param>
internal sealed record DeletionTarget(IReadOnlyList<LabelMatcher> Matchers, ShardSet? Shards)
{
    private readonly int _hash = Matchers.Aggregate(0, (hash, matcher) => HashCode.Combine(hash, PartsOf(matcher)));

    /// <inheritdoc/>
    public bool Equals(DeletionTarget? other) =>
        _hash == other?._hash && Equals(Shards, other.Shards) && Matchers.Select(PartsOf).SequenceEqual(other.Matchers.Select(PartsOf));

    /// <inheritdoc/>
    public override int GetHashCode() => _hash;

    private static (int Type, string Name, string Value) PartsOf(LabelMatcher matcher) => ((int)matcher.Type, matcher.Name, matcher.Value);
}
