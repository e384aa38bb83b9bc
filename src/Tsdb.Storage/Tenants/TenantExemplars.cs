using Tsdb.Model.Exemplars;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Time;
using Tsdb.Storage.Postings;
using Tsdb.Storage.Retention;

namespace Tsdb.Storage.Tenants;

/// <summary>One tenant's view of the exemplars.</summary>
internal sealed class TenantExemplars(IExemplarStore stored, SeriesNamespace tenant, TenantRetention retention) : IExemplarStore
{
    /// <inheritdoc/>
    public bool Add(ReadOnlySpan<byte> series, ReadOnlySpan<byte> labels, long timestampNs, double value) =>
        tenant.MayWrite(series) && stored.Add(tenant.Stored(series, buffer: []), labels, timestampNs, value);

    /// <inheritdoc/>
    public ValueTask SaveAsync(CancellationToken cancellationToken) => stored.SaveAsync(cancellationToken);

    /// <inheritdoc/>
    public IReadOnlyList<SeriesExemplars> Select(IReadOnlyList<IReadOnlyList<LabelMatcher>> selectors, TimeRange range)
    {
        TimeRange kept = range with { MinTimeNs = Math.Max(range.MinTimeNs, retention.OldestKeptNs(tenant.Tenant)) };
        return [.. stored.Select([.. selectors.Select(tenant.Stored)], kept)
            .Select(found => found with { Series = LabelSet.FromTrusted(SeriesNamespace.AsWritten(found.Series.Canonical)) })];
    }
}
