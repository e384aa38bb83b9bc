using Tsdb.Model.Placement;
using Tsdb.Monitoring.Silences;
using Tsdb.Storage.State;

namespace Tsdb.Monitoring.Ledger;

/// <summary>What an <see cref="AlertLedger"/> needs to know about its tenant and its node.</summary>
/// <param name="TenantName">The tenant's name; null for the default tenant.</param>
/// <param name="Tenant">The tenant.</param>
internal sealed record LedgerOptions(string? TenantName, TenantId Tenant)
{
    /// <summary>Returns the state of this node's shard group; null unless the node is its primary.</summary>
    public required Func<StateLog?> State { get; init; }

    /// <summary>The silences that mute the webhooks; null if there are none.</summary>
    public ISilences? Silences { get; init; }

    /// <summary>Returns false once another node may be sending the alerts instead.</summary>
    public Func<bool> IsResponsible { get; init; } = () => true;

    /// <summary>Returns false while rules may be missing only because they cannot be read.</summary>
    public Func<bool> KnowsAllRules { get; init; } = () => true;
}
