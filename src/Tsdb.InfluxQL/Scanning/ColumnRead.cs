using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;

namespace Tsdb.InfluxQL.Scanning;

/// <summary>Returns true if it has dealt with a run of samples from its description, so that the run is neither decoded nor passed to the sink.</summary>
/// <param name="series">The series.</param>
/// <param name="run">The run; a string is a run of its own.</param>
/// <param name="plainType">The type of its values if it has statistics that describe them; otherwise none.</param>
internal delegate bool RunShortcut(SourceSeries series, in ColumnRun run, FieldType plainType);

/// <summary>A read of one column. A table may ignore all but the variable, the wanted series and the sink.</summary>
/// <param name="Variable">The variable.</param>
/// <param name="Range">The range.</param>
/// <param name="Sink">Receives the points, one series after another.</param>
internal sealed record ColumnRead(Variable Variable, TimeRange Range, RunSink Sink)
{
    /// <summary>Returns false for a series to skip. Called before the runs of each series.</summary>
    public Func<SourceSeries, bool> IsWanted { get; init; } = static _ => true;

    /// <summary>True to pass only the last point of each series.</summary>
    public bool LatestOnly { get; init; }

    /// <summary>Set if only these points of each series are needed. More may be passed, and a series may be passed in two parts.</summary>
    public SampleEnds? Ends { get; init; }

    /// <summary>Set if only the points with these values are needed.</summary>
    public ValueFilter? Values { get; init; }

    public RunShortcut? Shortcut { get; init; }

    /// <summary>The <see cref="SeriesSelection.SummaryStepNs"/>, if the shortcut takes every run of plain values within such a window.</summary>
    public long SummaryStepNs { get; init; }
}
