using Tsdb.Model.Reading;
using Tsdb.Model.Rollups;
using Tsdb.Model.Schema;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Retention;

namespace Tsdb.Storage.Tenants;

/// <summary>Restricts reads to the series of one namespace, with labels as the tenant wrote them. Thread-safe.</summary>
/// <param name="stored">The series of all tenants, in stored form.</param>
/// <param name="retention">The per-tenant retention limits.</param>
/// <param name="only">A fixed namespace; null to use the main one of the selection's tenant.</param>
internal sealed class TenantSeriesSource(ISeriesSource stored, TenantRetention retention, SeriesNamespace? only = null) : ISeriesSource, IRollupSource
{
    /// <inheritdoc/>
    public IRollupSource? Rollups => stored.Rollups is null || only is { IsTyped: true } ? null : this;

    /// <inheritdoc/>
    ISourceChanges? ISeriesSource.Changes => only is null ? stored.Changes : null; // a cache would ask for the retention of the wrong tenant

    /// <inheritdoc/>
    IReadPoint? ISeriesSource.TakeReadPoint(bool hidesLaterWrites) => stored.TakeReadPoint(hidesLaterWrites);

    /// <inheritdoc/>
    public ISeriesCursor Select(SeriesSelection selection, CancellationToken cancellationToken)
    {
        SeriesNamespace labels = LabelsOf(selection);
        if (labels.IsTyped && !selection.Matchers.Any(matcher => matcher.Name == ColocatedCopies.Label))
        {
            selection = selection with { Matchers = [.. selection.Matchers, ColocatedCopies.None] };
        }

        ISeriesCursor cursor = stored.Select(Stored(selection, labels), cancellationToken);
        return labels.IsDefault ? cursor : new TenantSeriesCursor(cursor, labels);
    }

    /// <inheritdoc/>
    IRowSet? ISeriesSource.SelectRows(RowQuery query, CancellationToken cancellationToken) => stored.SelectRows(Stored(query), cancellationToken);

    /// <inheritdoc/>
    ulong?[]? ISeriesSource.HashTimes(RowQuery query, CancellationToken cancellationToken) => stored.HashTimes(Stored(query), cancellationToken);

    /// <inheritdoc/>
    public IRollupCursor? Select(SeriesSelection selection, RollupWish wish, CancellationToken cancellationToken)
    {
        SeriesNamespace labels = LabelsOf(selection);
        IRollupCursor? cursor = stored.Rollups?.Select(Stored(selection, labels), wish, cancellationToken);
        return cursor is null || labels.IsDefault ? cursor : new TenantRollupCursor(cursor);
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> LabelNames(SeriesSelection selection, CancellationToken cancellationToken)
    {
        SeriesNamespace labels = LabelsOf(selection);
        IEnumerable<string> names = stored.LabelNames(ForLabels(selection, labels), cancellationToken).Where(name => name != SeriesNamespace.Marker);
        return [.. names.Select(labels.AsWritten).Where(name => !(labels.IsTyped && ColocatedCopies.IsOwn(name)))];
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> LabelValues(string labelName, SeriesSelection selection, CancellationToken cancellationToken)
    {
        SeriesNamespace labels = LabelsOf(selection);
        return stored.LabelValues(labels.Stored(labelName), ForLabels(selection, labels), cancellationToken);
    }

    private SeriesNamespace LabelsOf(SeriesSelection selection) => only ?? SeriesNamespace.Of(selection.Tenant);

    // Without matchers and shards, labels are read directly from the indexes, where the name prefix identifies the namespace.
    private SeriesSelection ForLabels(SeriesSelection selection, SeriesNamespace labels) =>
        selection is { Matchers.Count: 0, Shards: null } ? Stored(selection, labels) with { Matchers = [] } : Stored(selection, labels);

    // The matchers keep their names as written, because the fields are in both namespaces.
    private RowQuery Stored(RowQuery query) =>
        query with { Selection = Stored(query.Selection with { Matchers = [] }, LabelsOf(query.Selection)) with { Matchers = query.Selection.Matchers } };

    private SeriesSelection Stored(SeriesSelection selection, SeriesNamespace labels)
    {
        long oldestNs = selection.IncludesRetained ? long.MinValue : retention.OldestKeptNs(labels.Tenant);
        selection = selection with { Tenant = labels.Tenant, IsTyped = labels.IsTyped, Matchers = labels.Stored(selection.Matchers) };

        // Steps are relative to the start of the range, so the step hint is invalid once the start moves.
        return oldestNs <= selection.Range.MinTimeNs ? selection : selection with { Range = selection.Range with { MinTimeNs = oldestNs }, StepNs = 0 };
    }
}
