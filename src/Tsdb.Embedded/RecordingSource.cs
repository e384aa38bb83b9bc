using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Rollups;
using Tsdb.Query;

namespace Tsdb.Embedded;

/// <summary>Reports each selection of samples as a read. Listings of labels and series are no reads. Thread-safe.</summary>
internal sealed class RecordingSource(ISeriesSource source, TenantId tenant, IReadRecorder reads) : ISeriesSource
{
    public IRollupSource? Rollups => source.Rollups;

    /// <summary>Wraps a tenant's source, if the options have a recorder.</summary>
    public static ISeriesSource Of(ISeriesSource source, TenantId tenant, TimeSeriesDatabaseOptions options) =>
        options.Query.Reads is { } reads ? new RecordingSource(source, tenant, reads) : source;

    IReadPoint? ISeriesSource.TakeReadPoint(bool hidesLaterWrites) => source.TakeReadPoint(hidesLaterWrites);

    public ISeriesCursor Select(SeriesSelection selection, CancellationToken cancellationToken)
    {
        if (!selection.LabelsOnly)
        {
            reads.Record(tenant, selection.Matchers);
        }

        return source.Select(selection, cancellationToken);
    }

    IRowSet? ISeriesSource.SelectRows(RowQuery query, CancellationToken cancellationToken)
    {
        IRowSet? rows = source.SelectRows(query, cancellationToken);
        if (rows is not null)
        {
            reads.Record(tenant, query.SeriesMatchers());
        }

        return rows;
    }

    ulong?[]? ISeriesSource.HashTimes(RowQuery query, CancellationToken cancellationToken) => source.HashTimes(query, cancellationToken);

    public IReadOnlyList<string> LabelNames(SeriesSelection selection, CancellationToken cancellationToken) => source.LabelNames(selection, cancellationToken);

    public IReadOnlyList<string> LabelValues(string labelName, SeriesSelection selection, CancellationToken cancellationToken) =>
        source.LabelValues(labelName, selection, cancellationToken);
}
