using System.Runtime.ExceptionServices;
using Tsdb.Model.Reading;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Operators;
using Tsdb.Query.Results;

namespace Tsdb.Query.Parallel;

/// <summary>One thread's copy of the per-series operators, with its own cursor. Used by one thread at a time.</summary>
internal sealed class SeriesPipeline : IDisposable
{
    private readonly QueryContext _context;
    private readonly WindowedCursor _cursor;
    private readonly VectorOperator _operators;
    private EvaluatedSeries? _series; // rented by the first batch

    /// <summary>Builds the operators.</summary>
    /// <param name="context">The query's context; a copy is made of it.</param>
    /// <param name="cursor">A cursor that can seek. Owned, even if this fails.</param>
    /// <param name="build">Creates the operators for a context.</param>
    public SeriesPipeline(QueryContext context, ISeriesCursor cursor, Func<QueryContext, VectorOperator> build)
    {
        _cursor = new WindowedCursor(cursor);
        _context = context with
        {
            Source = new OpenedSource(_cursor, context.Source),
            Columns = new ColumnPool(context.Budget),
            Statistics = new QueryStatistics(),
            Annotations = new AnnotationCollector(),
            Progress = null, // reported by the query thread
            Parallelism = 1,
        };
        try
        {
            _operators = build(_context);
        }
        catch
        {
            _cursor.Dispose();
            throw;
        }
    }

    /// <summary>Evaluates <paramref name="count"/> series starting at a position. Failures are stored in the batch.</summary>
    public void Evaluate(SeriesBatch batch, int first, int count)
    {
        batch.Clear();
        _cursor.SetWindow(first, count);
        try
        {
            _series ??= EvaluatedSeries.Rent(_context.Columns, _operators.Grid.Count);
            while (_operators.MoveNext(_series))
            {
                if (!_series.Column.Presence.IsEmpty)
                {
                    batch.Add(_series);
                }
            }
        }
        catch (Exception failure)
        {
            batch.Failure = ExceptionDispatchInfo.Capture(failure); // rethrown by the consumer, in batch order
        }

        batch.Statistics.MoveFrom(_context.Statistics);
        if (!_context.Annotations.IsEmpty)
        {
            batch.Annotations.MoveFrom(_context.Annotations);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _operators.Dispose();
        _cursor.Dispose();
        _series?.Return(_context.Columns);
        _context.Columns.Clear();
    }
}
