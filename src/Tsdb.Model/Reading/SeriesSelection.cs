using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Time;

namespace Tsdb.Model.Reading;

/// <summary>Specifies the series and time range to read.</summary>
/// <param name="Tenant">The tenant to read.</param>
/// <param name="Matchers">All must match. An empty list selects every series.</param>
/// <param name="Range">The time range, inclusive.</param>
internal sealed record SeriesSelection(TenantId Tenant, IReadOnlyList<LabelMatcher> Matchers, TimeRange Range)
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

    /// <summary>True if only the latest float sample or field value of each series in the range is needed. The source may then omit the earlier ones.</summary>
    public bool LatestOnly { get; init; }

    /// <summary>True to return only raw samples, and nothing for periods in which only rollups remain.</summary>
    public bool AsWritten { get; init; }

    /// <summary>
    /// True if only the labels of the series are read. The storage engine then returns exactly the series that have a sample in the range, without their
    /// samples. A list of labels then has only those of such series too. Another source may ignore this.
    /// </summary>
    public bool LabelsOnly { get; init; }

    /// <summary>
    /// When label values are listed, or series with <see cref="LabelsOnly"/>, the source may omit all but this many first results in sort order. At least 1.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">Set below 1.</exception>
    public int Limit
    {
        get;
        init
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(value, 1);
            field = value;
        }
    } = int.MaxValue;

    /// <summary>
    /// Called regularly while labels are listed, or series with <see cref="LabelsOnly"/>, and while a read waits for a storage tier. It may wait, or throw to
    /// stop the work.
    /// </summary>
    public Action<CancellationToken>? GiveWay { get; init; }

    /// <summary>The account that the source charges for lookup memory, or null.</summary>
    public IMemoryAccount? Memory { get; init; }

    /// <summary>Receives each change, in bytes, of the buffers that a cursor fills from shard groups while its reader pauses; or null.</summary>
    internal Action<long>? OnReadAhead { get; init; }

    /// <summary>
    /// Receives notes such as samples skipped because of corruption. If null, reading corrupt samples throws <see cref="Errors.CorruptionException"/> instead
    /// of returning partial data.
    /// </summary>
    public ReadingNotes? Notes { get; init; }

    /// <summary>Set to read as of a moment, without the later writes and deletions.</summary>
    internal IReadPoint? ReadPoint { get; init; }

    /// <summary>True if <see cref="LatestOnly"/> also applies to histograms.</summary>
    internal bool LatestHistogramOnly { get; init; }

    /// <summary>Set if only these samples of each series are needed. The source may return more, but leaves no gap between those that it returns.</summary>
    internal SampleEnds? Ends { get; init; }

    /// <summary>Set if only the samples with these values are needed. The source may return others. Never combined with the ends or with summaries.</summary>
    internal ValueFilter? ValueFilter { get; init; }

    /// <summary>
    /// Positive if the floats are only counted, summed and compared within windows at the multiples of this step; <see cref="long.MaxValue"/> for one window.
    /// The source may then return <see cref="ColumnRun.IsSummary">summaries</see>: each within one window, and of at most 2^21 magnitudes below 2^53.
    /// </summary>
    internal long SummaryStepNs { get; init; }

    /// <summary>True to allow only summaries of <see cref="ColumnRun.AreSmallIntegers">small integers</see>, whose sums are exact.</summary>
    internal bool SummarizesOnlyIntegers { get; init; }

    /// <summary>True to select from the tenant's typed namespace. Set by the source of that namespace for the layers below it, and ignored elsewhere.</summary>
    internal bool IsTyped { get; init; }

    /// <summary>True to also select the series that a shortened retention hides during its grace period, so that a deletion finds them.</summary>
    internal bool IncludesRetained { get; init; }

    /// <summary>Set if the cursor, its forks and other cursors with the same instance read the fields of rows side by side, on one thread.</summary>
    internal RecentTimestamps? RecentTimestamps { get; init; }

    /// <summary>A hint that the reader can use <see cref="ColumnRun.Summary"/>.</summary>
    internal bool WantsSummaries { get; init; }
}
