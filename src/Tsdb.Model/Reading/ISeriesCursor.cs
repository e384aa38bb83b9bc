namespace Tsdb.Model.Reading;

/// <summary>Walks over selected series one by one. Used by one thread; dispose it to let go of the blocks and memtables it reads.</summary>
public interface ISeriesCursor : IDisposable
{
    /// <summary>An upper bound of how many series will come, for sizing.</summary>
    int CountEstimate { get; }

    /// <summary>Goes to the next series; false when there are no more.</summary>
    bool MoveNext();

    /// <summary>The current series' <see cref="Labels.CanonicalLabels">canonical labels</see>, valid until the next <see cref="MoveNext"/>.</summary>
    /// <remarks>Built when asked for: a query that needs no labels does not pay for them.</remarks>
    ReadOnlySpan<byte> Labels { get; }

    /// <summary>As <see cref="Labels"/>, but labels of other names may be left out; valid until the next call of either.</summary>
    /// <param name="names">The names that are wanted, UTF-8, ascending. The array must not change: what is found out about it may be kept.</param>
    ReadOnlySpan<byte> LabelsWith(byte[][] names) => Labels;

    /// <summary>The current series' float samples, from the first one; the same reader object serves every series.</summary>
    IColumnReader Columns { get; }

    /// <summary>
    /// The current series' histogram samples, from the first one when first asked for; the same reader object serves every series. Looked for only when
    /// asked for: a query of floats does not pay for them. A source without histograms need not say so.
    /// </summary>
    /// <remarks>
    /// Floats and histograms of a series are kept apart. Where it has both at one time, both are returned, and the histogram is the one that counts.
    /// </remarks>
    IHistogramReader Histograms => NoHistograms.Instance;

    /// <summary>False when it is known without looking that <see cref="Histograms"/> has none of the current series.</summary>
    bool MayHaveHistograms => true;

    /// <summary>
    /// Opens another cursor, before the first series, over the same series in the same state, for another thread; the caller disposes it. Null when the
    /// source cannot, which is always allowed.
    /// </summary>
    ISeriesCursor? Fork() => null;

    /// <summary>
    /// Goes to just before a series: with the next <see cref="MoveNext"/> it becomes the current one. Only for cursors that <see cref="Fork"/>; such a
    /// cursor has exactly <see cref="CountEstimate"/> series.
    /// </summary>
    /// <param name="position">The place of the series, from 0; the count itself leaves none.</param>
    void Seek(int position) => throw new NotSupportedException("This cursor only goes forward.");
}
