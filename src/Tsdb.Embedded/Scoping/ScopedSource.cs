using Tsdb.Model.Reading;
using Tsdb.Model.Rollups;
using Tsdb.Model.Schema;

namespace Tsdb.Embedded.Scoping;

/// <summary>Adds the matchers of a scope to every read of a tenant's series. Thread-safe.</summary>
internal sealed class ScopedSource(ISeriesSource whole, DataScope scope) : ISeriesSource, IRollupSource
{
    public IRollupSource? Rollups => whole.Rollups is null ? null : this;

    IReadPoint? ISeriesSource.TakeReadPoint(bool hidesLaterWrites) => whole.TakeReadPoint(hidesLaterWrites);

    public ISeriesCursor Select(SeriesSelection selection, CancellationToken cancellationToken) => whole.Select(Restrict(selection), cancellationToken);

    public IRollupCursor? Select(SeriesSelection selection, RollupWish wish, CancellationToken cancellationToken) =>
        whole.Rollups?.Select(Restrict(selection), wish, cancellationToken);

    IRowSet? ISeriesSource.SelectRows(RowQuery query, CancellationToken cancellationToken) => whole.SelectRows(Restrict(query), cancellationToken);

    ulong?[]? ISeriesSource.HashTimes(RowQuery query, CancellationToken cancellationToken) => whole.HashTimes(Restrict(query), cancellationToken);

    public IReadOnlyList<string> LabelNames(SeriesSelection selection, CancellationToken cancellationToken) =>
        whole.LabelNames(Restrict(selection), cancellationToken);

    public IReadOnlyList<string> LabelValues(string labelName, SeriesSelection selection, CancellationToken cancellationToken) =>
        whole.LabelValues(labelName, Restrict(selection), cancellationToken);

    private RowQuery Restrict(RowQuery query) => query with { Selection = Restrict(query.Selection) };

    private SeriesSelection Restrict(SeriesSelection selection) => selection with { Matchers = scope.Restrict(selection.Matchers) };
}
