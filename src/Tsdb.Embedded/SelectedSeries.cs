using Tsdb.Model.Reading;
using Tsdb.Query;

namespace Tsdb.Embedded;

/// <summary>The result of <see cref="TimeSeriesDatabase.SelectAsync"/>: lazily read series, and warnings about missing data.</summary>
/// <remarks>Each enumeration reads the series again. Thread-safe.</remarks>
public sealed class SelectedSeries : IAsyncEnumerable<Series>
{
    private readonly RawSampleReader _reader;
    private readonly SeriesSelection _selection;
    private readonly ReadingNotes _notes;
    private readonly CancellationToken _cancellationToken;

    internal SelectedSeries(RawSampleReader reader, SeriesSelection selection, QueryEngineOptions options, CancellationToken cancellationToken)
    {
        _reader = reader;
        _notes = ReadingNotes.OfQuery(options.AllowPartialResults);
        _selection = selection with { Notes = _notes, AsWritten = true };
        _cancellationToken = cancellationToken;
    }

    /// <summary>
    /// Warnings about omitted data, such as the corrupt samples that <see cref="QueryEngineOptions.AllowPartialResults"/> lets a read skip; limited to
    /// about 10. Complete once the enumeration has ended; empty if nothing is missing.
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
