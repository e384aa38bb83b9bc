using Tsdb.Cluster.Security;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Cluster.Following;

/// <summary>Retains the WAL that each replica needs, for 1 h after its last contact. Safe for concurrent use.</summary>
/// <param name="wal">The local WAL.</param>
/// <param name="time">The clock.</param>
internal sealed class WalRetention(WalSource wal, TimeProvider time)
{
    private static readonly TimeSpan RetentionPeriod = TimeSpan.FromHours(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<NodeId, Follower> _followers = [];

    /// <summary>Retains the WAL from the positions that a replica has applied durably, so that it can resume there.</summary>
    /// <param name="node">The replica.</param>
    /// <param name="places">A position in each shard's WAL; null during a full resync, which needs everything written from now on.</param>
    public void Retain(NodeId node, IReadOnlyList<WalPosition>? places)
    {
        long[]? segments = places?.Select(place => place.Segment).ToArray();
        lock (_gate)
        {
            _followers.TryGetValue(node, out Follower? previous);
            if (previous is not null && segments is not null && segments.AsSpan().SequenceEqual(previous.Segments))
            {
                previous.LastContact = time.GetUtcNow(); // the WAL is retained in whole segments
                return;
            }

            // Acquire the new hold before releasing the old one.
            _followers[node] = new Follower(wal.Hold(places), segments) { LastContact = time.GetUtcNow() };
            Release(previous);
        }
    }

    /// <summary>Renews the retention for a replica that is receiving a snapshot, which may take more than 1 h.</summary>
    public void Touch(NodeId node)
    {
        lock (_gate)
        {
            _followers.GetValueOrDefault(node)?.LastContact = time.GetUtcNow();
        }
    }

    /// <summary>Releases the WAL retained for replicas whose retention has expired. Call periodically.</summary>
    public void ReleaseExpired()
    {
        lock (_gate)
        {
            DateTimeOffset now = time.GetUtcNow();
            foreach ((NodeId node, Follower expired) in _followers.Where(follower => now - follower.Value.LastContact > RetentionPeriod).ToArray())
            {
                Release(expired);
                _followers.Remove(node);
            }
        }
    }

    /// <summary>Releases the WAL retained for all replicas.</summary>
    public void Clear()
    {
        lock (_gate)
        {
            foreach (Follower follower in _followers.Values)
            {
                Release(follower);
            }

            _followers.Clear();
        }
    }

    private static void Release(Follower? follower)
    {
        foreach (IDisposable hold in follower?.Holds ?? [])
        {
            hold.Dispose();
        }
    }

    private sealed record Follower(IReadOnlyList<IDisposable> Holds, long[]? Segments)
    {
        public required DateTimeOffset LastContact { get; set; }
    }
}
