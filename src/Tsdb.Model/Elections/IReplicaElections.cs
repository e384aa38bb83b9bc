using Tsdb.Model.Errors;

namespace Tsdb.Model.Elections;

/// <summary>The HA elections of one tenant, which one node decides for all. Thread-safe.</summary>
internal interface IReplicaElections
{
    /// <summary>Reports replicas, which may elect them or extend their terms, and returns a result for each.</summary>
    /// <exception cref="UnavailableException">The elections cannot be decided or saved now.</exception>
    Task<ClaimResult[]> ClaimAsync(IReadOnlyList<ReplicaClaim> claims, ElectionRules rules, CancellationToken cancellationToken);
}
