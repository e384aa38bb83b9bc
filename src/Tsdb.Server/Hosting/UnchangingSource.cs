using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;

namespace Tsdb.Server.Hosting;

/// <summary>Declares that the samples of a source never change, so that the results of its queries are cached.</summary>
internal sealed class UnchangingSource(ISeriesSource source) : ISeriesSource, ISourceChanges
{
    /// <inheritdoc/>
    ISourceChanges ISeriesSource.Changes => this;

    /// <inheritdoc/>
    public ISeriesCursor Select(SeriesSelection selection, CancellationToken cancellationToken) => source.Select(selection, cancellationToken);

    /// <inheritdoc/>
    public IReadOnlyList<string> LabelNames(SeriesSelection selection, CancellationToken cancellationToken) => source.LabelNames(selection, cancellationToken);

    /// <inheritdoc/>
    public IReadOnlyList<string> LabelValues(string labelName, SeriesSelection selection, CancellationToken cancellationToken) =>
        source.LabelValues(labelName, selection, cancellationToken);

    /// <inheritdoc/>
    public long Mark() => 0;

    /// <inheritdoc/>
    public List<TimeRange> Since(long mark) => [];

    /// <inheritdoc/>
    public long RetentionHorizonNs(TenantId tenant) => long.MinValue;
}
