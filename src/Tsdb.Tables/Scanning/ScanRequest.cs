using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;

namespace Tsdb.Tables.Scanning;

/// <summary>Returns true if it has dealt with a stored run from its description, so that the run is neither decoded nor returned.</summary>
/// <param name="series">The series.</param>
/// <param name="column">The index of the field.</param>
/// <param name="run">The run.</param>
/// <param name="plainType">The type of its values if it has statistics that describe them; otherwise none.</param>
internal delegate bool RunShortcut(SourceSeries series, int column, in ColumnRun run, FieldType plainType);

/// <summary>One pass over the rows of a <see cref="SeriesScan"/>.</summary>
internal sealed record ScanRequest(TimeRange Range)
{
    /// <summary>True to return each field by itself, without its nulls. Fields are then joined only if a condition needs that.</summary>
    public bool IsByColumn { get; init; }

    /// <summary>Returns false once no more is needed of a field of a series. Whole rows are read while one of their fields is wanted.</summary>
    public Func<SourceSeries, int, bool> IsWanted { get; init; } = static (_, _) => true;

    /// <summary>A hint that <see cref="IsWanted"/> is often false for all series, which their labels alone then show.</summary>
    public bool MayWantNothing { get; init; }

    /// <summary>A hint that only the series of these groups are wanted.</summary>
    public IReadOnlyList<Group>? Groups { get; init; }

    /// <summary>Set if only these tags are needed. Series that agree in them may then be returned as one, whose batches are in no order.</summary>
    public IReadOnlyList<string>? Tags { get; init; }

    /// <summary>True if the caller wants all rows, and returns nothing before it has them. The scan may then use the query's workers.</summary>
    public bool IsDrained { get; init; }

    /// <summary>True if the range is known to have no rows that storage has packed.</summary>
    public bool IsBySeries { get; init; }

    /// <summary>Set if only these rows of each series are needed; others may lack fields. Requires <see cref="SeriesScan.ReadsEnds"/>.</summary>
    public SampleEnds? Ends { get; init; }

    /// <summary>May be called if fields are not joined.</summary>
    public RunShortcut? Shortcut { get; init; }

    /// <summary>Set if the <see cref="Shortcut"/> takes no longer run than this. Where most are longer, workers may decode them all instead.</summary>
    public long? MaxShortcutNs { get; init; }

    /// <summary>Like <see cref="Shortcut"/>, for a run of whole rows. Requires a scan without a condition.</summary>
    public Func<SourceSeries, ColumnRun, bool>? RowShortcut { get; init; }

    /// <summary>Returns the <see cref="SeriesSelection.SummaryStepNs"/> of a field, if the shortcut takes every plain run within such a window.</summary>
    public Func<int, long> SummaryStepNs { get; init; } = static _ => 0;

    /// <summary>Set if the range is a slice, which the caller can shorten. What the scan holds then counts toward it.</summary>
    public Allowance? Allowance { get; init; }
}
