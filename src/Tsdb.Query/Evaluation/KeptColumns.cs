using Tsdb.Query.Evaluation.Memory;

namespace Tsdb.Query.Evaluation;

/// <summary>
/// Retains columns, such as those of a result, packed into shared arrays because there may be 10,000 single-step columns. Dispose it to return the arrays. Not
/// thread-safe.
/// </summary>
/// <param name="budget">Charged for the arrays until it is disposed.</param>
internal sealed class KeptColumns(QueryBudget budget) : IDisposable
{
    private const int FirstLength = 64;
    private const int StandardLength = 1 << 14;

    private readonly List<double[]> _arrays = [];
    private int _used; // of the last array
    private volatile bool _isDisposed;

    /// <summary>What it has charged to the budget.</summary>
    public long HeldBytes { get; private set; }

    /// <summary>True once the arrays may hold the values of another query.</summary>
    public bool IsDisposed => _isDisposed;

    /// <summary>Copies a column.</summary>
    public KeptColumn Add(SeriesColumn column) => Add(column, column.Presence.Extent);

    /// <summary>Replaces a kept column by one that also has the values of another. It gets room for all steps, so that it moves at most once.</summary>
    public KeptColumn Merge(KeptColumn kept, SeriesColumn added, ColumnPool pool)
    {
        SeriesColumn both = pool.Rent(added.Steps);
        kept.CopyTo(both);
        both.Overlay(added);
        KeptColumn merged = kept.Extent.Count == kept.Steps
            ? KeptColumn.Write(both, kept.Extent, kept.Memory, kept.Start)
            : Add(both, new StepRange(0, both.Steps));
        pool.Return(both);
        return merged;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _isDisposed = true;
        _arrays.ForEach(LargeArrays.Return);
        _arrays.Clear();
    }

    private KeptColumn Add(SeriesColumn column, StepRange extent)
    {
        int length = PresenceBitmap.WordCount(column.Steps) + extent.Count;
        if (_arrays.Count == 0 || _arrays[^1].Length - _used < length)
        {
            Grow(length);
        }

        var copy = KeptColumn.Write(column, extent, _arrays[^1], _used);
        _used += length;
        return copy;
    }

    private void Grow(int atLeast)
    {
        int standard = _arrays.Count == 0 ? FirstLength : Math.Min(2 * _arrays[^1].Length, StandardLength);
        int length = Math.Max(standard, atLeast);
        budget.Take(0, (long)length * sizeof(double));
        HeldBytes += (long)length * sizeof(double);
        _arrays.Add(LargeArrays.Rent<double>(length));
        _used = 0;
    }
}
