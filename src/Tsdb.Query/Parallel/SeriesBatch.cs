using System.Runtime.ExceptionServices;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Evaluation.Memory;
using Tsdb.Query.Results;

namespace Tsdb.Query.Parallel;

/// <summary>Carries evaluated series from a worker to the query thread. Reused; owned by one thread at a time.</summary>
internal sealed class SeriesBatch
{
    private readonly List<EvaluatedSeries> _series = []; // those beyond _count are spare
    private readonly QueryBudget _budget;
    private readonly ColumnPool _pool;
    private readonly int _steps;
    private long _histogramBytes; // counted against the budget
    private int _next;

    /// <summary>Creates an empty batch whose columns are charged to the budget.</summary>
    public SeriesBatch(QueryBudget budget, int steps)
    {
        _budget = budget;
        _pool = new ColumnPool(budget);
        _steps = steps;
    }

    /// <summary>The current batch index; -1 before first use.</summary>
    public int Index { get; private set; } = -1;

    /// <summary>True when it is evaluated. Guarded by the exchange.</summary>
    public bool IsReady { get; set; }

    public int Count { get; private set; }

    /// <summary>The exception that ended evaluation, or null.</summary>
    public ExceptionDispatchInfo? Failure { get; set; }

    public QueryStatistics Statistics { get; } = new();

    public AnnotationCollector Annotations { get; } = new();

    /// <summary>Reassigns this instance to a new, unevaluated batch.</summary>
    public void Assign(int index)
    {
        Index = index;
        IsReady = false;
    }

    /// <summary>Empties the batch.</summary>
    public void Clear()
    {
        Count = 0;
        _next = 0;
        Failure = null;
        ReleaseHistograms();
    }

    /// <summary>A series for the evaluation to fill; <see cref="Keep"/> makes it part of the batch.</summary>
    public EvaluatedSeries Spare()
    {
        if (Count == _series.Count)
        {
            _series.Add(EvaluatedSeries.Rent(_pool, _steps));
        }

        return _series[Count];
    }

    /// <summary>Makes the spare series part of the batch.</summary>
    public void Keep()
    {
        if (_series[Count].Column.HistogramBytes is > 0 and var bytes)
        {
            _budget.Take(0, bytes);
            _histogramBytes += bytes;
        }

        Count++;
    }

    /// <summary>Copies out the next series; false when there are no more.</summary>
    public bool TryTake(EvaluatedSeries series)
    {
        if (_next == Count)
        {
            return false;
        }

        series.CopyFrom(_series[_next++]);
        return true;
    }

    /// <summary>Returns the columns to the pool.</summary>
    public void Return()
    {
        _series.ForEach(series => series.Return(_pool));
        _series.Clear();
        _pool.Clear();
        ReleaseHistograms();
    }

    private void ReleaseHistograms()
    {
        if (_histogramBytes > 0)
        {
            _budget.Give(0, _histogramBytes);
            _histogramBytes = 0;
        }
    }
}
