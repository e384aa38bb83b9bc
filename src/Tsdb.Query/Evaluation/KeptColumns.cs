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

    /// <summary>Copies a column.</summary>
    public KeptColumn Add(SeriesColumn column)
    {
        int length = SeriesColumn.LengthFor(column.Steps);
        if (_arrays.Count == 0 || _arrays[^1].Length - _used < length)
        {
            Grow(length);
        }

        var copy = new KeptColumn(_arrays[^1], _used, column.Steps) { Histograms = column.Histograms };
        column.Memory.AsSpan(0, length).CopyTo(copy.Memory.AsSpan(_used));
        _used += length;
        return copy;
    }

    /// <summary>True once the arrays may hold the values of another query.</summary>
    public bool IsDisposed => _isDisposed;

    /// <inheritdoc/>
    public void Dispose()
    {
        _isDisposed = true;
        _arrays.ForEach(LargeArrays.Return);
        _arrays.Clear();
    }

    private void Grow(int atLeast)
    {
        int standard = _arrays.Count == 0 ? FirstLength : Math.Min(2 * _arrays[^1].Length, StandardLength);
        int length = Math.Max(standard, atLeast);
        budget.Take(0, (long)length * sizeof(double));
        _arrays.Add(LargeArrays.Rent<double>(length));
        _used = 0;
    }
}
