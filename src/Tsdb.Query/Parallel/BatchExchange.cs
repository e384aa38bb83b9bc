using Tsdb.Query.Evaluation.Memory;

namespace Tsdb.Query.Parallel;

/// <summary>
/// Distributes batches of series to worker threads and returns the evaluated batches to the query thread in series order. The query thread also evaluates
/// batches, so the query progresses even if no pool thread is free.
/// </summary>
/// <remarks>
/// Batches are claimed in order, at most one ring length ahead of the consumer. Results are bit-identical to single-threaded evaluation, because the query
/// thread does all aggregation across series, in order.
/// </remarks>
internal sealed class BatchExchange : IThreadPoolWorkItem, IDisposable
{
    /// <summary>The number of batches that are buffered for each thread.</summary>
    public const int RingPerThread = 4;

    private readonly object _gate = new(); // guards the fields below; pulsed when a batch is ready or a worker exits
    private readonly Stack<SeriesPipeline> _idle = new();
    private readonly PieceRing<SeriesBatch> _ring; // guarded by _gate
    private readonly SeriesPipeline _queryPipeline;
    private readonly Action<IThreadPoolWorkItem> _scheduleWorker;
    private readonly int _seriesCount;
    private readonly int _batchSize;
    private readonly int _batchCount;
    private int _released; // batches consumed by the query thread

    /// <summary>Creates an exchange over pipelines it owns, the first for the query's thread.</summary>
    /// <param name="pipelines">At least one.</param>
    /// <param name="scheduleWorker">Schedules a worker on another thread. The worker may run late, or never if the exchange is already disposed.</param>
    /// <param name="budget">The budget charged for batches.</param>
    /// <param name="steps">The steps of each series.</param>
    /// <param name="seriesCount">The total number of series.</param>
    /// <param name="batchSize">The number of series per batch.</param>
    public BatchExchange(
        IReadOnlyList<SeriesPipeline> pipelines, Action<IThreadPoolWorkItem> scheduleWorker, QueryBudget budget, int steps, int seriesCount, int batchSize)
    {
        _scheduleWorker = scheduleWorker;
        _queryPipeline = pipelines[0];
        for (int i = 1; i < pipelines.Count; i++)
        {
            _idle.Push(pipelines[i]);
        }

        _seriesCount = seriesCount;
        _batchSize = batchSize;
        _batchCount = (seriesCount + batchSize - 1) / batchSize;
        SeriesBatch[] batches = [.. Enumerable.Range(0, RingPerThread * pipelines.Count).Select(_ => new SeriesBatch(budget, steps, batchSize))];
        _ring = new PieceRing<SeriesBatch>(batches, _batchCount);
    }

    /// <summary>Returns the next evaluated batch, or null at the end, and recycles the previous one. Query thread only.</summary>
    public SeriesBatch? Next()
    {
        int wanted = _released;
        SeriesBatch batch = _ring[wanted];
        if (batch.Index == wanted && batch.IsReady)
        {
            wanted++; // the previous batch has been consumed
        }

        while (true)
        {
            int mine;
            lock (_gate)
            {
                _released = wanted;
                _ring.ReleaseUpTo(wanted);
                if (wanted == _batchCount)
                {
                    return null;
                }

                ScheduleWorkers();
                batch = _ring[wanted];
                if (batch.Index == wanted && batch.IsReady)
                {
                    return batch;
                }

                if (!_ring.TryClaim(out mine))
                {
                    Monitor.Wait(_gate);
                    continue;
                }

                _ring[mine].Assign(mine);
            }

            Evaluate(_queryPipeline, _ring[mine]);
        }
    }

    /// <summary>The worker loop: evaluates batches until none can be claimed.</summary>
    public void Execute()
    {
        SeriesPipeline pipeline;
        lock (_gate)
        {
            if (!_ring.TryJoin())
            {
                return;
            }

            pipeline = _idle.Pop();
        }

        while (TryClaim(pipeline, out SeriesBatch? batch))
        {
            Evaluate(pipeline, batch);
        }
    }

    /// <summary>Waits for the workers to stop and releases all resources.</summary>
    public void Dispose()
    {
        lock (_gate)
        {
            while (!_ring.End())
            {
                Monitor.Wait(_gate);
            }
        }

        _queryPipeline.Dispose();
        foreach (SeriesPipeline pipeline in _idle)
        {
            pipeline.Dispose();
        }

        foreach (SeriesBatch batch in _ring.Slots)
        {
            batch.Return();
        }
    }

    private bool TryClaim(SeriesPipeline pipeline, [System.Diagnostics.CodeAnalysis.NotNullWhen(true)] out SeriesBatch? batch)
    {
        lock (_gate)
        {
            batch = _ring.TryClaim(out int index) ? _ring[index] : null;
            batch?.Assign(index);
            if (batch is null)
            {
                _idle.Push(pipeline);
                _ring.Leave();
                Monitor.PulseAll(_gate);
            }
        }

        return batch is not null;
    }

    private void Evaluate(SeriesPipeline pipeline, SeriesBatch batch)
    {
        int first = batch.Index * _batchSize;
        pipeline.Evaluate(batch, first, Math.Min(_batchSize, _seriesCount - first));
        lock (_gate)
        {
            batch.IsReady = true;
            Monitor.PulseAll(_gate);
        }
    }

    // The query thread claims the next batch itself, so a worker is useful only if another batch is free.
    private void ScheduleWorkers()
    {
        for (int workers = _idle.Count - _ring.Scheduled; workers > 0 && _ring.Free > 1 + _ring.Scheduled; workers--)
        {
            _ring.AddScheduled();
            _scheduleWorker(this);
        }
    }
}
