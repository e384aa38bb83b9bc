using System.Collections.Immutable;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Tombstones;

/// <summary>A recorded deletion. Immutable.</summary>
/// <param name="Sequence">Its sequence number: only samples written before it are deleted.</param>
/// <param name="Tenant">The tenant.</param>
/// <param name="Matchers">The series selector; empty matches every series.</param>
/// <param name="Range">The deleted time range.</param>
internal sealed record Tombstone(SequenceNumber Sequence, TenantId Tenant, IReadOnlyList<LabelMatcher> Matchers, TimeRange Range)
{
    /// <summary>Limits the deletion to the series of these virtual shards; null for all.</summary>
    public ShardSet? Shards { get; init; }

    /// <summary>Returns the tombstones after a sequence number, without going through the earlier ones.</summary>
    /// <param name="all">Tombstones in sequence order.</param>
    /// <param name="last">The last number to omit.</param>
    public static Tombstone[] After(ImmutableArray<Tombstone> all, SequenceNumber last)
    {
        int first = all.Length;
        while (first > 0 && all[first - 1].Sequence > last)
        {
            first--;
        }

        return [.. all.AsSpan()[first..]];
    }

    /// <summary>The deleted series and times, with labels as stored.</summary>
    public SeriesSelection ToSelection() => new(Matchers, Range) { Shards = Shards };

    /// <summary>Returns true if the deletion applies to a series.</summary>
    public bool Matches(ReadOnlySpan<byte> canonicalLabels) =>
        SeriesSelector.Matches(Matchers, canonicalLabels) && ShardFilter.Includes(Shards, canonicalLabels);
}
