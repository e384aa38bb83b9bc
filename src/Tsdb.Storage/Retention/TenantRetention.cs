using Tsdb.Model.Placement;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Changes;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Masking;

namespace Tsdb.Storage.Retention;

/// <summary>Per-tenant retention limits, which take precedence over the rules and can change at runtime. Safe for concurrent use.</summary>
/// <remarks>The masks cover only blocks. A tenant's reads are clamped to its limit separately.</remarks>
/// <param name="history">Decides when the expired data is removed.</param>
/// <param name="changes">Records each change of a limit.</param>
internal sealed class TenantRetention(RetentionHistory history, ChangeJournal changes) : IMaskOrigin
{
    private readonly Lock _gate = new(); // guards changes
    private volatile TenantOrigin _limits = new([], history.Clock);

    /// <summary>Returns a tenant's maximum retention period; null if only the rules apply.</summary>
    public TimeSpan? Of(TenantId tenant) => _limits.Kept.TryGetValue(tenant, out TimeSpan kept) ? kept : null;

    /// <summary>Sets or clears a tenant's maximum retention period.</summary>
    public void Set(TenantId tenant, TimeSpan? retention)
    {
        lock (_gate)
        {
            history.Set(new TenantScope(tenant), new RetentionLimit(retention));
            if (Of(tenant) != retention)
            {
                _limits = new TenantOrigin(retention is { } kept ? _limits.Kept.SetItem(tenant, kept) : _limits.Kept.Remove(tenant), history.Clock);
                changes.Record(TimeRange.All);
            }
        }
    }

    /// <summary>Names a tenant in the warnings about its retention.</summary>
    public void SetName(TenantId tenant, string name) => history.TenantNames[tenant] = name;

    /// <inheritdoc cref="TenantOrigin.OldestKeptNs"/>
    public long OldestKeptNs(TenantId tenant) => _limits.OldestKeptNs(tenant);

    /// <summary>The oldest timestamp that each tenant with a limit may keep now.</summary>
    public IEnumerable<long> OldestKeptByTenant() => _limits.Kept.Keys.Select(OldestKeptNs);

    /// <inheritdoc/>
    public ISeriesMask? MaskOf(Block block) => _limits.MaskOf(block);

    /// <inheritdoc/>
    public ISeriesMask? MaskOf(SeriesTable series, TimeRange held) => null;
}
