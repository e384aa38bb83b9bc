using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Time;

namespace Tsdb.Model.Reading;

/// <summary>Specifies the series and time range to read.</summary>
/// <param name="Tenant">The tenant to read.</param>
/// <param name="Matchers">All must match. An empty list selects every series.</param>
/// <param name="Range">The time range, inclusive.</param>
public sealed record SeriesSelection(TenantId Tenant, IReadOnlyList<LabelMatcher> Matchers, TimeRange Range)
{
    /// <summary>Selects series of the default tenant.</summary>
    public SeriesSelection(IReadOnlyList<LabelMatcher> matchers, TimeRange range)
        : this(TenantId.Default, matchers, range)
    {
    }

    /// <summary>Limits the selection to the series of these virtual shards, as the storage engine hashes them; null for all.</summary>
    public ShardSet? Shards { get; init; }

    /// <summary>The lookback of each step in nanoseconds, if only one sample per step is needed; 0 to read all samples in the range.</summary>
    public long ReachNs { get; init; }

    /// <summary>
    /// The interval in nanoseconds between the steps that use <see cref="ReachNs"/>. The first step's lookback begins at the start of the range. 0 for a single
    /// step or irregular steps.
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
