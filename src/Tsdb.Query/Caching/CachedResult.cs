using Tsdb.Model.Labels;
using Tsdb.Model.Time;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Results;

namespace Tsdb.Query.Caching;

/// <summary>A copy of a range query's result, and what is needed to tell which of its steps are still valid. Immutable.</summary>
internal sealed class CachedResult
{
    private const int BytesPerEntry = 512;
    private const int BytesPerSeries = 96; // its label set, without the labels, and its element in the array
    private const long MaxTimeMs = long.MaxValue / Timestamps.NsPerMillisecond; // windows beyond it are clamped, and so are not where their reach says

    private readonly StepGrid _grid;
    private readonly long _beforeMs;

    /// <summary>Copies a result.</summary>
    /// <param name="result">The complete result.</param>
    /// <param name="grid">Its steps.</param>
    /// <param name="reach">The samples that each step depends on.</param>
    /// <param name="mark">The source's mark from before the first sample was read.</param>
    public CachedResult(QueryResult result, StepGrid grid, StepReach reach, long mark)
    {
        (_grid, Reach, Mark) = (grid, reach, mark);
        _beforeMs = Math.Max(reach.BeforeMs, grid.Step.Ms - reach.AfterMs); // samples between two windows can still cause an annotation
        Annotations = AnnotationsOf(result);
        Series = new (LabelSet, KeptColumn)[result.Series.Count];
        double[] memory = GC.AllocateUninitializedArray<double>(result.Series.Sum(static series => series.Column.Length));
        int start = 0;
        for (int i = 0; i < Series.Length; i++)
        {
            KeptColumn column = result.Series[i].Column;
            column.Memory.AsSpan(column.Start, column.Length).CopyTo(memory.AsSpan(start));
            Series[i] = (result.Series[i].Labels, column with { Memory = memory, Start = start });
            start += column.Length;
        }
    }

    /// <summary>The series, sorted by labels.</summary>
    public (LabelSet Labels, KeptColumn Column)[] Series { get; }

    /// <summary>The warnings and infos. Which steps raised them is unknown.</summary>
    public string[] Annotations { get; }

    /// <summary>The samples that each step depends on.</summary>
    public StepReach Reach { get; }

    /// <summary>The result reflects every change up to this mark of the source.</summary>
    public long Mark { get; }

    /// <summary>The warnings and infos of a result.</summary>
    public static string[] AnnotationsOf(QueryResult result) => [.. result.Warnings, .. result.Infos];

    /// <summary>The memory that a copy of a result would hold.</summary>
    public static long BytesOf(QueryResult result, string query)
    {
        long bytes = BytesPerEntry + (sizeof(char) * (query.Length + AnnotationsOf(result).Sum(static text => (long)text.Length)));
        foreach (ResultSeries series in result.Series)
        {
            bytes += BytesPerSeries + series.Labels.Canonical.Length + ((long)series.Column.Length * sizeof(double)) + SeriesColumn.BytesOf(series.Histograms);
        }

        return bytes;
    }

    /// <summary>Returns true if all samples that the steps depend on have representable timestamps.</summary>
    public static bool IsInRange(StepGrid grid, StepReach reach) =>
        Int128.Abs(grid.Start.Ms) + Int128.Abs(grid.End.Ms - (Int128)grid.Start.Ms) + Int128.Abs(reach.BeforeMs) + Int128.Abs(reach.AfterMs) < MaxTimeMs;

    /// <summary>The index in this result of the first step of a grid with the same key; may be out of range.</summary>
    public long IndexOf(StepGrid grid) => (grid.Start.Ms - _grid.Start.Ms) / _grid.Step.Ms;

    /// <summary>The steps of a grid that depend on samples in a range; the end is exclusive.</summary>
    public (int First, int End) StepsThatRead(TimeRange range, StepGrid grid)
    {
        long earliestMs = (range.MinTimeNs / Timestamps.NsPerMillisecond) - 1 - Reach.AfterMs; // 1 ms more on each side covers rounding
        long latestMs = (range.MaxTimeNs / Timestamps.NsPerMillisecond) + 1 + _beforeMs;
        return (StepsBefore(earliestMs), StepsBefore(latestMs + 1));

        int StepsBefore(long timeMs) => timeMs <= grid.Start.Ms ? 0 : (int)Math.Min(grid.Count, ((timeMs - grid.Start.Ms - 1) / grid.Step.Ms) + 1);
    }

    /// <summary>The longest run of a grid's steps that this result has and that no change affects; the end is exclusive.</summary>
    /// <param name="grid">The steps of a query with the same key.</param>
    /// <param name="first">The first step to consider.</param>
    /// <param name="changes">The changes since <see cref="Mark"/>, ascending.</param>
    public (int First, int End) ValidSteps(StepGrid grid, int first, List<TimeRange> changes)
    {
        int end = (int)Math.Clamp(_grid.Count - IndexOf(grid), 0, grid.Count);
        first = (int)Math.Clamp(-IndexOf(grid), first, grid.Count);
        (int First, int End) longest = default;
        foreach (TimeRange change in changes)
        {
            (int First, int End) invalid = StepsThatRead(change, grid);
            Consider(Math.Min(invalid.First, end));
            first = Math.Max(first, invalid.End);
        }

        Consider(end);
        return longest;

        void Consider(int runEnd) => longest = runEnd - first > longest.End - longest.First ? (first, runEnd) : longest;
    }
}
