using System.Diagnostics.CodeAnalysis;
using Tsdb.Model.Reading;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Labels;
using Tsdb.Query.Operators;

namespace Tsdb.Query.Parallel;

/// <summary>Evaluates the series of one selection on several threads, when there are enough of them, and yields them in the order of the selection.</summary>
internal sealed class ParallelOperator : VectorOperator
{
    private const int MaxSeriesPerBatch = 256;
    private const int MinBatches = 8; // so that a helper that starts late still finds work
    private const int MaxBatches = 256; // in a long range, most series have far fewer samples than its length suggests
    private const long TypicalSampleIntervalNs = 15_000_000_000;
    private const int PointsToFindSeries = 1600; // fixed cost of a series, mostly cache misses on its labels and chunks
    private const int PointsPerHistogram = 16; // relative CPU and memory cost of a histogram

    private readonly SeriesSelection _selection;
    private readonly Func<QueryContext, VectorOperator> _build;
    private LabelProjection? _projection; // null for all labels
    private BatchExchange? _exchange;
    private SeriesBatch? _batch;
    private VectorOperator? _sequential;
    private ISeriesCursor? _cursor; // null once a pipeline owns it

    /// <summary>Creates the operator.</summary>
    /// <param name="context">The query.</param>
    /// <param name="grid">The steps.</param>
    /// <param name="selection">The pipeline's selection. The pipeline must not select anything else.</param>
    /// <param name="build">Creates an operator pipeline, which must yield series in selection order and keep no state between series.</param>
    public ParallelOperator(QueryContext context, StepGrid grid, SeriesSelection selection, Func<QueryContext, VectorOperator> build)
        : base(context, grid)
    {
        _selection = selection;
        _build = build;
    }

    /// <inheritdoc/>
    public override void NarrowLabels(LabelProjection wanted) => _projection = wanted;

    /// <inheritdoc/>
    public override bool MoveNext(EvaluatedSeries series)
    {
        if (_sequential is null && _exchange is null)
        {
            Open();
        }

        if (_sequential is not null)
        {
            return _sequential.MoveNext(series);
        }

        while (_batch is null || !_batch.TryTake(series))
        {
            _batch?.Failure?.Throw();
            _batch = _exchange!.Next();
            if (_batch is null)
            {
                return false;
            }

            Context.Statistics.MoveFrom(_batch.Statistics);
            if (!_batch.Annotations.IsEmpty)
            {
                Context.Annotations.MoveFrom(_batch.Annotations);
            }

            Context.ReportProgress();
        }

        return true;
    }

    /// <inheritdoc/>
    public override void Dispose()
    {
        _sequential?.Dispose();
        _cursor?.Dispose();
        _exchange?.Dispose();
    }

    private void Open()
    {
        ISeriesCursor cursor = Context.Source.Select(_selection, Context.CancellationToken);
        _cursor = cursor;
        int count = cursor.CountEstimate;
        (long minPoints, int pointsPerBatch) = Context.Thresholds;
        double rangeNs = Math.Max(0, (double)_selection.Range.MaxTimeNs - _selection.Range.MinTimeNs); // the range may be empty
        double samplesPerSeries = rangeNs / TypicalSampleIntervalNs;
        double points = Grid.Count + samplesPerSeries;
        int weight = points * count * PointsPerHistogram >= minPoints && StartsWithHistograms(cursor) ? PointsPerHistogram : 1;
        int pointsPerSeries = (int)Math.Min(pointsPerBatch, points * weight);
        int seriesPerBatch = Math.Max(pointsPerBatch / pointsPerSeries, Math.Min(count / MaxBatches, pointsPerBatch / weight / Math.Max(1, Grid.Count)));
        int batchSize = Math.Clamp(Math.Min(seriesPerBatch, count / MinBatches), 1, MaxSeriesPerBatch);
        long helpers = (long)count * (pointsPerSeries + PointsToFindSeries) / Math.Max(1, minPoints);
        int threads = (int)Math.Min(1 + helpers, Math.Min(Context.Parallelism, count / batchSize));
        while (threads > 1 && !CanBuffer((long)threads * BatchExchange.RingPerThread * batchSize))
        {
            threads--;
        }

        if (threads < 2 || !TryShare(cursor, threads, out List<SeriesPipeline>? pipelines))
        {
            var windowed = new WindowedCursor(cursor);
            _cursor = windowed;
            _sequential = Build(Context with { Source = new OpenedSource(windowed, Context.Source), Parallelism = 1 });
            return;
        }

        _exchange = new BatchExchange(pipelines, Context.ScheduleWorker, Context.Budget, Grid.Count, count, batchSize);
    }

    private bool CanBuffer(long seriesCount) => Context.Budget.CanSpare(seriesCount * Grid.Count, SeriesBatch.BytesOf(seriesCount, Grid.Count));

    // Checks only the first series, because a selection rarely mixes floats and histograms.
    private static bool StartsWithHistograms(ISeriesCursor cursor)
    {
        using ISeriesCursor? first = cursor.Fork();
        return first is not null && first.MoveNext() && first.MayHaveHistograms;
    }

    private VectorOperator Build(QueryContext context)
    {
        VectorOperator operators = _build(context);
        if (_projection is not null)
        {
            operators.NarrowLabels(_projection);
        }

        return operators;
    }

    // On success the pipelines own the cursor. On an exception, any pipelines already created are disposed along with their cursors.
    private bool TryShare(ISeriesCursor cursor, int threads, [NotNullWhen(true)] out List<SeriesPipeline>? pipelines)
    {
        pipelines = null;
        ISeriesCursor? next = cursor.Fork();
        if (next is null)
        {
            return false;
        }

        var created = new List<SeriesPipeline>(threads);
        try
        {
            _cursor = null;
            created.Add(new SeriesPipeline(Context, cursor, Build));
            while (true)
            {
                ISeriesCursor taken = next;
                next = null;
                created.Add(new SeriesPipeline(Context, taken, Build));
                if (created.Count == threads)
                {
                    pipelines = created;
                    return true;
                }

                next = cursor.Fork()!;
            }
        }
        catch
        {
            next?.Dispose();
            created.ForEach(static pipeline => pipeline.Dispose());
            throw;
        }
    }
}
