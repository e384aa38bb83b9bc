using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Time;

namespace Tsdb.Model.Reading;

/// <summary>Which series, and which of their samples, a reader wants.</summary>
/// <param name="Tenant">The tenant to read.</param>
/// <param name="Matchers">All must match; none means every series.</param>
/// <param name="Range">The samples wanted, both ends included.</param>
public sealed record SeriesSelection(TenantId Tenant, IReadOnlyList<LabelMatcher> Matchers, TimeRange Range)
{
    /// <summary>Selects series of the default tenant.</summary>
    public SeriesSelection(IReadOnlyList<LabelMatcher> matchers, TimeRange range)
        : this(TenantId.Default, matchers, range)
    {
    }

    /// <summary>Limits the selection to the series of these virtual shards, as the storage engine hashes them; null for all.</summary>
    public ShardSet? Shards { get; init; }

    /// <summary>How far back, in nanoseconds, each step looks for one sample; 0 when all samples of the range are wanted.</summary>
    public long ReachNs { get; init; }

    /// <summary>
    /// How far apart, in nanoseconds, the steps of <see cref="ReachNs"/> are, of which the first looks back to the start of the range; 0 when there is one
    /// step, or when they may be anywhere.
    /// </summary>
    public long StepNs { get; init; }

    /// <summary>True to return only raw samples, and nothing for periods in which only rollups remain.</summary>
    public bool AsWritten { get; init; }

    /// <summary>The account that the source charges for lookup memory, or null.</summary>
    public IMemoryAccount? Memory { get; init; }

    /// <summary>
    /// Receives notes such as samples skipped because of corruption. If null, reading corrupt samples throws <see cref="Errors.CorruptionException"/> instead
    /// of returning partial data.
    /// </summary>
    public ReadingNotes? Notes { get; init; }
}
