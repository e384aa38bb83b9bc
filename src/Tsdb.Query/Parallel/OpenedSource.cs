using Tsdb.Model.Reading;

namespace Tsdb.Query.Parallel;

/// <summary>A source that returns one already open cursor for every selection. Not thread-safe.</summary>
/// <param name="cursor">The cursor. Not owned, but the operator that selects it may dispose it.</param>
/// <param name="source">The underlying source.</param>
internal sealed class OpenedSource(WindowedCursor cursor, ISeriesSource source) : ISeriesSource
{
    /// <inheritdoc/>
    public ISeriesCursor Select(SeriesSelection selection, CancellationToken cancellationToken) => cursor;

    /// <inheritdoc/>
    public IReadOnlyList<string> LabelNames(SeriesSelection selection, CancellationToken cancellationToken) =>
        source.LabelNames(selection, cancellationToken);

    /// <inheritdoc/>
    public IReadOnlyList<string> LabelValues(string labelName, SeriesSelection selection, CancellationToken cancellationToken) =>
        source.LabelValues(labelName, selection, cancellationToken);
}
