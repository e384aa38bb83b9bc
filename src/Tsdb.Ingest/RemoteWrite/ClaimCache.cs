using System.Collections.Concurrent;
using Tsdb.Model.Elections;

namespace Tsdb.Ingest.RemoteWrite;

/// <summary>The recent claim results of one tenant, by <see cref="HaReplica.Id"/>, so that few requests have to wait for one. Thread-safe.</summary>
internal sealed class ClaimCache(IReplicaElections elections)
{
    private const int ReplicasPerCluster = 4; // senders choose the names, so the cache is emptied when it has more
    private const int TimeoutsOfTrust = 3; // for which a clock counts as right, since some requests have only the samples of one target

    private readonly ConcurrentDictionary<ulong, (ClaimResult Result, long AskedAt, long? OnTimeAt)> _results = new(concurrencyLevel: 1, capacity: 0);

    /// <summary>Gives a replica its last result while that is valid, and what is known of its clock.</summary>
    public void Recall(HaReplica replica, ElectionRules rules)
    {
        if (_results.TryGetValue(replica.Id, out var known))
        {
            replica.Adopt(rules.Time.GetElapsedTime(known.AskedAt) < known.Result.ValidFor ? known.Result : null);
            replica.HasRightClock = known.OnTimeAt is { } at && rules.Time.GetElapsedTime(at).TotalMilliseconds < TimeoutsOfTrust * rules.TimeoutMs;
        }
    }

    /// <summary>Makes the claims of some replicas, and gives each its result.</summary>
    public async Task ClaimAsync(HaReplica[] replicas, ElectionRules rules, CancellationToken cancellationToken)
    {
        long askedAt = rules.Time.GetTimestamp();
        Array.ForEach(replicas, replica => replica.HasRightClock |= replica.IsOnTime);
        ClaimResult[] results = await elections.ClaimAsync([.. replicas.Select(replica => replica.Claim!.Value)], rules, cancellationToken)
            .ConfigureAwait(false);
        if (_results.Count > ReplicasPerCluster * rules.MaxClusters)
        {
            _results.Clear();
        }

        foreach ((HaReplica replica, ClaimResult result) in replicas.Zip(results))
        {
            _results[replica.Id] = (result, askedAt, replica.IsOnTime ? askedAt : _results.GetValueOrDefault(replica.Id).OnTimeAt);
            replica.Adopt(result);
        }
    }
}
