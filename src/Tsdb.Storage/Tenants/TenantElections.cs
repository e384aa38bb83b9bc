using Tsdb.Model.Elections;
using Tsdb.Storage.Elections;

namespace Tsdb.Storage.Tenants;

/// <summary>The HA elections of a tenant, decided by this engine. Thread-safe.</summary>
internal sealed class TenantElections(ElectionStore store, TenantAppender appender) : IReplicaElections
{
    /// <inheritdoc/>
    public async Task<ClaimResult[]> ClaimAsync(IReadOnlyList<ReplicaClaim> claims, ElectionRules rules, CancellationToken cancellationToken)
    {
        appender.ThrowIfClosed();
        ClaimResult[] results = store.Decide(appender.Tenant, claims, rules);
        await store.SaveAsync(cancellationToken).ConfigureAwait(false);
        return results;
    }
}
