using System.Collections.Concurrent;
using Tsdb.Model.Elections;

namespace Tsdb.Ingest.RemoteWrite;

/// <summary>The recent claim results of one tenant, by <see cref="HaReplica.Id"/>, so that few requests have to wait for one. Thread-safe.</summary>
internal sealed class ClaimCache(IReplicaElections elections)
{
    private const int ReplicasPerCluster = 4; // senders choose the names, so the cache is emptied when it has more

    private readonly ConcurrentDictionary<ulong, (ClaimResult Result, long AskedAt)> _results = new(concurrencyLevel: 1, capacity: 0);

    /// <summary>Returns the last result for a replica while it is valid.</summary>
    public ClaimResult? Find(ulong replica, TimeProvider time) =>
        _results.TryGetValue(replica, out var known) && time.GetElapsedTime(known.AskedAt) < known.Result.ValidFor ? known.Result : null;

    /// <summary>Makes the claims of some replicas, and gives each its result.</summary>
    public async Task ClaimAsync(HaReplica[] replicas, ElectionRules rules, CancellationToken cancellationToken)
    {
        long askedAt = rules.Time.GetTimestamp();
        ClaimResult[] results = await elections.ClaimAsync([.. replicas.Select(replica => replica.Claim!.Value)], rules, cancellationToken)
            .ConfigureAwait(false);
        if (_results.Count > ReplicasPerCluster * rules.MaxClusters)
        {
            _results.Clear();
        }

        foreach ((HaReplica replica, ClaimResult result) in replicas.Zip(results))
        {
            _results[replica.Id] = (result, askedAt);
            replica.Adopt(result);
        }
    }
}
