using System.Runtime.ExceptionServices;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Query.Results;

namespace Tsdb.Query.Parallel;

/// <summary>Carries evaluated series from a worker to the query thread. Reused; owned by one thread at a time.</summary>
/// <remarks>Labels and columns are packed, so that few cache lines move between the cores.</remarks>
/// <param name="budget">Is charged for the columns.</param>
/// <param name="steps">The steps of each series.</param>
/// <param name="capacity">The maximum number of series.</param>
internal sealed class SeriesBatch(QueryBudget budget, int steps, int capacity)
{
    private const int BytesPerSeries = 256; // its entry and typical labels

    private readonly int _columnLength = SeriesColumn.LengthFor(steps);
    private readonly LabelBuffer _labels = new(initialBytes: 0);
    private (int LabelsEnd, bool DropsName, KeptColumn Column)[] _series = []; // allocated for the first series, as is _columns
    private double[] _columns = [];
    private long _histogramBytes; // counted against the budget
    private long _longLabelBytes; // likewise: the most by which labels have exceeded BytesPerSeries
    private int _columnsUsed;
    private int _count;
    private int _next;

    /// <summary>The current batch index; -1 before first use.</summary>
    public int Index { get; private set; } = -1;

    /// <summary>True when it is evaluated. Guarded by the exchange.</summary>
    public bool IsReady { get; set; }

    /// <summary>The exception that ended evaluation, or null.</summary>
    public ExceptionDispatchInfo? Failure { get; set; }

    public QueryStatistics Statistics { get; } = new();

    public AnnotationCollector Annotations { get; } = new();

    private long HeldBytes => BytesOf(capacity, steps) + _longLabelBytes;

    /// <summary>The memory that a number of series take in batches.</summary>
    public static long BytesOf(long seriesCount, int steps) => seriesCount * (BytesPerSeries + ((long)SeriesColumn.LengthFor(steps) * sizeof(double)));

    /// <summary>Reassigns this instance to a new, unevaluated batch.</summary>
    public void Assign(int index)
    {
        Index = index;
        IsReady = false;
    }

    /// <summary>Empties the batch.</summary>
    public void Clear()
    {
        _labels.Clear();
        _series.AsSpan(0, _count).Clear();
        _columnsUsed = 0;
        _count = 0;
        _next = 0;
        Failure = null;
        ReleaseHistograms();
    }

    /// <summary>Copies a series into the batch.</summary>
    public void Add(EvaluatedSeries series)
    {
        if (_series.Length == 0)
        {
            budget.Take((long)capacity * steps, HeldBytes);
            (_series, _columns) = (new (int, bool, KeptColumn)[capacity], LargeArrays.Rent<double>(capacity * _columnLength));
        }

        if (series.Column.Histograms is not null)
        {
            long bytes = series.Column.HistogramBytes;
            budget.Take(0, bytes);
            _histogramBytes += bytes;
        }

        long excess = _labels.Span.Length + series.Labels.Span.Length - ((long)capacity * BytesPerSeries) - _longLabelBytes;
        if (excess > 0)
        {
            budget.Take(0, excess);
            _longLabelBytes += excess;
        }

        _labels.Append(series.Labels.Span);
        var column = KeptColumn.Write(series.Column, series.Column.Presence.Extent, _columns, _columnsUsed);
        _series[_count++] = (_labels.Span.Length, series.DropsName, column);
        _columnsUsed += column.Length;
    }

    /// <summary>Copies out the next series; false when there are no more.</summary>
    public bool TryTake(EvaluatedSeries series)
    {
        if (_next == _count)
        {
            return false;
        }

        (int labelsEnd, series.DropsName, KeptColumn column) = _series[_next];
        series.Labels.Set(_labels.Span[(_next == 0 ? 0 : _series[_next - 1].LabelsEnd)..labelsEnd]);
        column.CopyTo(series.Column);
        _next++;
        return true;
    }

    /// <summary>Releases the memory.</summary>
    public void Return()
    {
        if (_series.Length > 0)
        {
            budget.Give((long)capacity * steps, HeldBytes);
            LargeArrays.Return(_columns);
            (_series, _columns, _longLabelBytes) = ([], [], 0);
        }

        ReleaseHistograms();
    }

    private void ReleaseHistograms()
    {
        if (_histogramBytes > 0)
        {
            budget.Give(0, _histogramBytes);
            _histogramBytes = 0;
        }
    }
}
