namespace Tsdb.Query.Evaluation;

/// <summary>The input columns that an operator holds, each charged to the budget for its lifetime only. Not thread-safe.</summary>
/// <param name="pool">The query's columns and budget.</param>
internal sealed class HeldColumns(ColumnPool pool) : IDisposable
{
    private readonly KeptColumns _columns = new(pool.Budget);
    private long _samples;
    private long _bytes;

    /// <summary>Copies a column.</summary>
    /// <param name="column">The column.</param>
    /// <param name="otherBytes">The memory that the caller holds with it.</param>
    public KeptColumn Add(SeriesColumn column, long otherBytes)
    {
        Charge(column.Presence.Extent.Count, otherBytes + column.HistogramBytes);
        return _columns.Add(column);
    }

    /// <inheritdoc cref="KeptColumns.Merge"/>
    public KeptColumn Merge(KeptColumn kept, SeriesColumn added)
    {
        Charge(kept.Steps - kept.Extent.Count, added.HistogramBytes);
        return _columns.Merge(kept, added, pool);
    }

    /// <summary>Releases all columns.</summary>
    public void Dispose()
    {
        pool.Budget.Give(_samples, _bytes + _columns.HeldBytes);
        _columns.Dispose();
    }

    private void Charge(long samples, long bytes)
    {
        pool.Budget.Take(samples, bytes);
        _samples += samples;
        _bytes += bytes;
    }
}
