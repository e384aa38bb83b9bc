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
    private static readonly TimeSpan AbsentAfter = TimeSpan.FromSeconds(10);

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
    public void ReleaseExpired() => ReleaseWhere(follower => time.GetUtcNow() - follower.LastContact > RetentionPeriod);

    /// <summary>Releases the WAL retained for replicas that are down, and returns them. They then need a full resync.</summary>
    /// <remarks>A node restarts at the end of a resync. It keeps its WAL, or the resync would repeat forever.</remarks>
    public NodeId[] ReleaseAbsent() => ReleaseWhere(follower => follower.Segments is not null && time.GetUtcNow() - follower.LastContact > AbsentAfter);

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

    private NodeId[] ReleaseWhere(Func<Follower, bool> isReleased)
    {
        lock (_gate)
        {
            NodeId[] released = [.. from entry in _followers where isReleased(entry.Value) select entry.Key];
            foreach (NodeId node in released)
            {
                Release(_followers[node]);
                _followers.Remove(node);
            }

            return released;
        }
    }

    private sealed record Follower(IReadOnlyList<IDisposable> Holds, long[]? Segments)
    {
        public required DateTimeOffset LastContact { get; set; }
    }
}
