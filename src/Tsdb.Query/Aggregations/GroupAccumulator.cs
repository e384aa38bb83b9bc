using Tsdb.Query.Evaluation;

namespace Tsdb.Query.Aggregations;

/// <summary>Accumulates one aggregation group across all steps, one series at a time. Not thread-safe.</summary>
internal abstract class GroupAccumulator
{
    protected GroupAccumulator(ColumnPool pool, int steps)
    {
        Pool = pool;
        Column = pool.Rent(steps);
    }

    /// <summary>The running state of each step, and which steps have any.</summary>
    protected SeriesColumn Column { get; }

    /// <summary>Provides additional state columns.</summary>
    protected ColumnPool Pool { get; }

    /// <summary>Adds a series of the group.</summary>
    public abstract void Add(SeriesColumn series);

    /// <summary>Turns the state into results and writes them.</summary>
    public abstract void Finish(SeriesColumn result);

    /// <summary>Returns the columns to the pool.</summary>
    public virtual void Return() => Pool.Return(Column);
}
