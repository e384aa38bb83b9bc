using Tsdb.Model.Time;

namespace Tsdb.Model.Reading;

/// <summary>Iterates over selected series. Not thread-safe. Dispose it to release the blocks and memtables it reads.</summary>
internal interface ISeriesCursor : IDisposable
{
    /// <summary>An upper bound on the number of series, for sizing.</summary>
    int CountEstimate { get; }

    /// <summary>Advances to the next series; returns false at the end.</summary>
    bool MoveNext();

    /// <summary>The current series' <see cref="Labels.CanonicalLabels">canonical labels</see>, valid until the next <see cref="MoveNext"/>.</summary>
    /// <remarks>Built lazily, so queries that need no labels avoid the cost.</remarks>
    ReadOnlySpan<byte> Labels { get; }

    /// <summary>Like <see cref="Labels"/>, but may omit labels that were not requested. Valid until the next call of either.</summary>
    /// <param name="names">The requested names in UTF-8, ascending. The array must not be modified, because the cursor may cache data derived from it.</param>
    ReadOnlySpan<byte> LabelsWith(byte[][] names) => Labels;

    /// <summary>The current series' float samples. The reader starts at the first sample and is reused for every series.</summary>
    IColumnReader Columns { get; }

    /// <summary>
    /// The current series' histogram samples, looked up lazily so that float-only queries avoid the cost. The reader starts at the first sample and is reused
    /// for every series. Sources without histograms need not implement this.
    /// </summary>
    /// <remarks>Floats and histograms are stored separately. If both exist at one timestamp, both are returned and the histogram takes precedence.</remarks>
    IHistogramReader Histograms => NoHistograms.Instance;

    /// <summary>False if <see cref="Histograms"/> is known to be empty for the current series without reading it.</summary>
    bool MayHaveHistograms => true;

    /// <summary>
    /// Opens another cursor over the same snapshot for another thread, positioned before the first series. The caller disposes it. Returns null if the source
    /// does not support forking, which is optional.
    /// </summary>
    ISeriesCursor? Fork() => null;

    /// <summary>
    /// Positions the cursor so that the next <see cref="MoveNext"/> returns the given series. Only for cursors that support <see cref="Fork()"/>, whose
    /// <see cref="CountEstimate"/> is exact.
    /// </summary>
    /// <param name="position">The 0-based series index. The count itself positions the cursor at the end.</param>
    void Seek(int position) => throw new NotSupportedException("This cursor does not support seeking.");

    /// <summary>True if it and its forks read the series efficiently in any order, with <see cref="LabelsAt"/> and <see cref="MoveTo"/>.</summary>
    internal bool HasRandomAccess => false;

    /// <summary>Returns the <see cref="Labels"/> of the series at a position, without looking up its samples.</summary>
    internal ReadOnlySpan<byte> LabelsAt(int position) => throw new NotSupportedException("This cursor has no random access.");

    /// <summary>Makes the series at a position the current one, without preparing those that follow it.</summary>
    /// <param name="position">The position.</param>
    /// <param name="part">Set to read only this part of the selected range. The selection must not be of the ends of series.</param>
    internal void MoveTo(int position, TimeRange? part = null) => throw new NotSupportedException("This cursor has no random access.");

    /// <summary>Adds the bounds and sizes of the chunks of the series at a position, in any order. They may overlap, and reach beyond the range.</summary>
    internal void DescribeChunks(int position, List<(TimeRange Range, int Count)> chunks) =>
        throw new NotSupportedException("This cursor has no random access.");

    /// <summary>Like <see cref="Fork()"/>, with other <see cref="SeriesSelection.RecentTimestamps"/>, so that another thread can read rows.</summary>
    internal ISeriesCursor? Fork(RecentTimestamps? recent) => Fork();
}
