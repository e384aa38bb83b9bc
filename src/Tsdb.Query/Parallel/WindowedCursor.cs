using Tsdb.Model.Reading;

namespace Tsdb.Query.Parallel;

/// <summary>
/// Shows some neighbouring series of a cursor at a time: it ends after them, and goes on when others are asked for; all of them before the first are asked
/// for. Used by one thread; disposing it twice does no harm.
/// </summary>
/// <param name="inner">The cursor; it must be able to seek if some series are to be shown. Owned.</param>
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

    /// <summary>Shows <paramref name="count"/> series from a position on.</summary>
    public void Show(int first, int count)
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
