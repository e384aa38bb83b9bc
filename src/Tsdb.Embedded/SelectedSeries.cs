using Tsdb.Model.Reading;

namespace Tsdb.Embedded;

/// <summary>The result of <see cref="TimeSeriesDatabase.SelectAsync"/>: lazily read series, and warnings about missing data.</summary>
/// <remarks>Each enumeration reads the series again. Thread-safe.</remarks>
public sealed class SelectedSeries : IAsyncEnumerable<Series>
{
    private readonly RawSampleReader _reader;
    private readonly SeriesSelection _selection;
    private readonly ReadingNotes _notes = new();
    private readonly CancellationToken _cancellationToken;

    internal SelectedSeries(RawSampleReader reader, SeriesSelection selection, CancellationToken cancellationToken)
    {
        _reader = reader;
        _selection = selection with { Notes = _notes, AsWritten = true };
        _cancellationToken = cancellationToken;
    }

    /// <summary>
    /// Warnings about data omitted because it is corrupt on disk, each naming the series, time and block; limited to about 10. Complete once the enumeration
    /// has ended; empty if nothing is missing.
    /// </summary>
    public IReadOnlyList<string> Warnings => _notes.Warnings;

    /// <summary>Returns the same samples in bounded memory: a long series comes in consecutive parts, each of about a number of samples.</summary>
    /// <param name="maxSamples">The size of a part; at least 1. A part of floats may exceed it by one stored chunk.</param>
    public IAsyncEnumerable<Series> InParts(int maxSamples)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(maxSamples, 1);
        return _reader.SelectAsync(_selection, maxSamples, _cancellationToken);
    }

    /// <inheritdoc/>
    public IAsyncEnumerator<Series> GetAsyncEnumerator(CancellationToken cancellationToken = default) =>
        _reader.SelectAsync(_selection, int.MaxValue, _cancellationToken).GetAsyncEnumerator(cancellationToken);
}
