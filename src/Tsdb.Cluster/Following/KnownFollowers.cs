using Tsdb.Cluster.Security;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Cluster.Following;

/// <summary>The nodes that follow this one: the log they need is kept for an hour after they were last heard of. Safe for concurrent use.</summary>
/// <param name="log">The log.</param>
/// <param name="time">The clock.</param>
internal sealed class KnownFollowers(WalSource log, TimeProvider time)
{
    private static readonly TimeSpan Patience = TimeSpan.FromHours(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<NodeId, Follower> _followers = [];

    /// <summary>A follower has everything up to some places on its disk, and may come back to read from there.</summary>
    /// <param name="node">The follower.</param>
    /// <param name="places">A place in each shard's log; null: it makes a copy, and needs all that is written meanwhile.</param>
    public void Keep(NodeId node, IReadOnlyList<LogPlace>? places)
    {
        long[]? segments = places?.Select(place => place.Segment).ToArray();
        lock (_gate)
        {
            _followers.TryGetValue(node, out Follower? former);
            if (former is not null && segments is not null && segments.AsSpan().SequenceEqual(former.Segments))
            {
                former.Heard = time.GetUtcNow(); // the log is kept by segments
                return;
            }

            // The new hold before the old one goes.
            _followers[node] = new Follower(log.Hold(places), segments) { Heard = time.GetUtcNow() };
            Release(former);
        }
    }

    /// <summary>A follower is still receiving a copy, which may take longer than a silent one is waited for.</summary>
    public void Touch(NodeId node)
    {
        lock (_gate)
        {
            _followers.GetValueOrDefault(node)?.Heard = time.GetUtcNow();
        }
    }

    /// <summary>Lets go of what is kept for followers that were silent for too long. To be called again and again.</summary>
    public void ForgetSilent()
    {
        lock (_gate)
        {
            DateTimeOffset now = time.GetUtcNow();
            foreach ((NodeId node, Follower silent) in _followers.Where(follower => now - follower.Value.Heard > Patience).ToArray())
            {
                Release(silent);
                _followers.Remove(node);
            }
        }
    }

    /// <summary>Releases the WAL that is held for all followers.</summary>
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
        public required DateTimeOffset Heard { get; set; }
    }
}
