using Tsdb.Model.Reading;

namespace Tsdb.Query.Parallel;

/// <summary>
/// Restricts a cursor to a movable window of consecutive series; unrestricted until the first window is set. Not thread-safe. Disposal is idempotent.
/// </summary>
/// <param name="inner">The cursor, which must support seeking if a window is set. Owned.</param>
internal sealed class WindowedCursor(ISeriesCursor inner) : ISeriesCursor
{
    private int _left = int.MaxValue;
    private bool _isDisposed;

    /// <inheritdoc/>
    public int CountEstimate => inner.CountEstimate;

    /// <inheritdoc/>
    public ReadOnlySpan<byte> Labels => inner.Labels;

    /// <inheritdoc/>
    public IColumnReader Columns => inner.Columns;

    /// <inheritdoc/>
    public IHistogramReader Histograms => inner.Histograms;

    /// <inheritdoc/>
    public bool MayHaveHistograms => inner.MayHaveHistograms;

    /// <inheritdoc/>
    public ReadOnlySpan<byte> LabelsWith(byte[][] names) => inner.LabelsWith(names);

    /// <summary>Sets the window to <paramref name="count"/> series starting at a position.</summary>
    public void SetWindow(int first, int count)
    {
        inner.Seek(first);
        _left = count;
    }

    /// <inheritdoc/>
    public bool MoveNext() => _left-- > 0 && inner.MoveNext();

    /// <inheritdoc/>
    public void Dispose()
    {
        if (!_isDisposed)
        {
            _isDisposed = true;
            inner.Dispose();
        }
    }
}
