using System.Collections.Concurrent;
using Tsdb.Model.Elections;
using Tsdb.Model.Reading;

namespace Tsdb.Ingest.RemoteWrite;

/// <summary>The recent claims and checks of one tenant, by <see cref="HaReplica.Id"/>, so that few requests have to wait for one. Thread-safe.</summary>
internal sealed class ClaimCache(IReplicaElections elections, ISeriesSource stored, HaOptions options)
{
    private const int ReplicasPerCluster = 4; // senders choose the names, so the cache is emptied when it has more
    private const int TimeoutsOfTrust = 3; // for which a clock counts as right, since some requests have only the samples of one target

    private readonly ConcurrentDictionary<ulong, Entry> _entries = new(concurrencyLevel: 1, capacity: 0);
    private readonly TwinCheck _twins = new(stored, options);

    private ElectionRules Rules => options.Rules;

    /// <summary>Gives a replica its last verdict and result while they are valid, and what is known of its clock.</summary>
    public void Recall(HaReplica replica)
    {
        if (!_entries.TryGetValue(replica.Id, out Entry? known))
        {
            return;
        }

        replica.Verdict = known.Verdict;
        replica.HasRightClock = known.OnTimeAt is { } at && Rules.Time.GetElapsedTime(at).TotalMilliseconds < TimeoutsOfTrust * Rules.TimeoutMs;
        if (known.Verdict is { } verdict && _twins.IsValid(verdict))
        {
            replica.Judge(verdict);
            replica.Adopt(Rules.Time.GetElapsedTime(known.AskedAt) < known.Result?.ValidFor ? known.Result : null);
        }
    }

    /// <summary>Checks the replicas of a request whose series are held back, and makes their claims.</summary>
    public async Task ClaimAsync(IReadOnlyCollection<HaReplica> replicas, CancellationToken cancellationToken)
    {
        long askedAt = Rules.Time.GetTimestamp();
        HaReplica[] held = [.. replicas.Where(replica => replica.Claim is not null)];
        Array.ForEach(held, replica => replica.HasRightClock |= replica.IsOnTime);

        // The largest of a cluster and its twins go first, so that a sender wins a new election.
        HaReplica[] toCheck =
        [
            .. from replica in held
               where replica.Standing == ReplicaStanding.Unchecked
               group replica by replica.Cluster into cluster
               let largest = cluster.MaxBy(replica => replica.Survey.Size)!
               from replica in cluster.OrderByDescending(replica => largest.Survey.Overlaps(replica.Survey))
               select replica,
        ];
        await ClaimAsync([.. held.Except(toCheck)], ClaimKind.Compete, cancellationToken).ConfigureAwait(false);
        foreach (HaReplica replica in toCheck)
        {
            await CheckAsync(replica, replicas, cancellationToken).ConfigureAwait(false);
        }

        if (_entries.Count > ReplicasPerCluster * Rules.MaxClusters)
        {
            _entries.Clear();
        }

        foreach (HaReplica replica in held)
        {
            long? onTimeAt = replica.IsOnTime ? askedAt : _entries.GetValueOrDefault(replica.Id)?.OnTimeAt;
            _entries[replica.Id] = new Entry(replica.Verdict, replica.Result, askedAt, onTimeAt);
            replica.Release();
        }
    }

    private async Task CheckAsync(HaReplica replica, IEnumerable<HaReplica> replicas, CancellationToken cancellationToken)
    {
        ClaimResult[] observed = await AskAsync([replica], ClaimKind.Observe, cancellationToken).ConfigureAwait(false);
        HaReplica[] members = [.. replicas.Where(other => other.Standing == ReplicaStanding.Member && other.Cluster == replica.Cluster)];

        // The reads can wait for a disk or another node, which a socket thread must not.
        if (await Task.Run(() => _twins.Decide(replica, observed[0], members, cancellationToken), cancellationToken).ConfigureAwait(false) is { } kind)
        {
            await ClaimAsync([replica], kind, cancellationToken).ConfigureAwait(false);
            foreach (HaReplica replaced in kind == ClaimKind.Replace ? members : [])
            {
                (replaced.Standing, replaced.Verdict) = (ReplicaStanding.Unchecked, null);
                replaced.Adopt(null);
            }

            if (kind == ClaimKind.Replace)
            {
                _entries.Clear();
            }
        }

        if (replica.Standing == ReplicaStanding.Unrelated)
        {
            _twins.WarnUnrelated(replica);
        }
    }

    private async Task ClaimAsync(HaReplica[] replicas, ClaimKind kind, CancellationToken cancellationToken)
    {
        ClaimResult[] results = replicas.Length == 0 ? [] : await AskAsync(replicas, kind, cancellationToken).ConfigureAwait(false);
        foreach ((HaReplica replica, ClaimResult result) in replicas.Zip(results))
        {
            string elected = result.Election?.Current.Replica ?? replica.Name;
            if (elected == replica.Name)
            {
                replica.Judge(new TwinVerdict(ReplicaStanding.Member, elected, Rules.Time.GetTimestamp()));
            }
            else if (elected != replica.Verdict?.Elected)
            {
                (replica.Standing, replica.Verdict) = (ReplicaStanding.Unchecked, null); // it was compared with another replica
            }

            replica.Adopt(replica.Standing == ReplicaStanding.Member ? result : null);
        }
    }

    private Task<ClaimResult[]> AskAsync(HaReplica[] replicas, ClaimKind kind, CancellationToken cancellationToken) =>
        elections.ClaimAsync([.. replicas.Select(replica => replica.Claim!.Value with { Kind = kind })], Rules, cancellationToken);

    private sealed record Entry(TwinVerdict? Verdict, ClaimResult? Result, long AskedAt, long? OnTimeAt);
}
