using Tsdb.Model.Reading;
using Tsdb.Model.Rollups;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Retention;

namespace Tsdb.Storage.Tenants;

/// <summary>Shows a reader the series of one tenant as that wrote them, and no others. Safe for concurrent use.</summary>
/// <param name="stored">The series of all tenants, as they are stored.</param>
/// <param name="retention">How long tenants may keep samples.</param>
/// <param name="only">Whose series, whatever a selection says; null for those of the tenant that it names.</param>
internal sealed class TenantSeriesSource(ISeriesSource stored, TenantRetention retention, TenantLabels? only = null) : ISeriesSource, IRollupSource
{
    /// <inheritdoc/>
    public IRollupSource? Rollups => stored.Rollups is null ? null : this;

    /// <inheritdoc/>
    public ISeriesCursor Select(SeriesSelection selection, CancellationToken cancellationToken)
    {
        TenantLabels labels = LabelsOf(selection);
        ISeriesCursor cursor = stored.Select(Stored(selection, labels), cancellationToken);
        return labels.IsDefault ? cursor : new TenantSeriesCursor(cursor);
    }

    /// <inheritdoc/>
    public IRollupCursor? Select(SeriesSelection selection, RollupWish wish, CancellationToken cancellationToken)
    {
        TenantLabels labels = LabelsOf(selection);
        IRollupCursor? cursor = stored.Rollups?.Select(Stored(selection, labels), wish, cancellationToken);
        return cursor is null || labels.IsDefault ? cursor : new TenantRollupCursor(cursor);
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> LabelNames(SeriesSelection selection, CancellationToken cancellationToken)
    {
        TenantLabels labels = LabelsOf(selection);
        return [.. stored.LabelNames(ForLabels(selection, labels), cancellationToken).Where(name => name != TenantLabels.Mark).Select(labels.AsWritten)];
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> LabelValues(string labelName, SeriesSelection selection, CancellationToken cancellationToken)
    {
        TenantLabels labels = LabelsOf(selection);
        return stored.LabelValues(labels.Stored(labelName), ForLabels(selection, labels), cancellationToken);
    }

    private TenantLabels LabelsOf(SeriesSelection selection) => only ?? TenantLabels.Of(selection.Tenant);

    // Without matchers and shards, labels are read from the indexes, where their names say whose they are.
    private SeriesSelection ForLabels(SeriesSelection selection, TenantLabels labels) =>
        selection is { Matchers.Count: 0, Shards: null } ? Stored(selection, labels) with { Matchers = [] } : Stored(selection, labels);

    private SeriesSelection Stored(SeriesSelection selection, TenantLabels labels)
    {
        long oldestNs = retention.OldestKeptNs(labels.Tenant);
        selection = selection with { Tenant = labels.Tenant, Matchers = labels.Stored(selection.Matchers) };

        // Steps are counted from the start of the range: once that is moved, they may be anywhere.
        return oldestNs <= selection.Range.MinTimeNs ? selection : selection with { Range = selection.Range with { MinTimeNs = oldestNs }, StepNs = 0 };
    }
}
