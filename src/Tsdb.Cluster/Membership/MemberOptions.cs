using Tsdb.Cluster.Consensus;
using Tsdb.Cluster.Groups;
using Tsdb.Cluster.Placement;
using Tsdb.Model.Files;
using Tsdb.Storage.Threads;

namespace Tsdb.Cluster.Membership;

/// <summary>The options of a member of a cluster with automatic failover.</summary>
public sealed record MemberOptions
{
    /// <summary>The data directory.</summary>
    public required string DataDirectory { get; init; }

    /// <summary>A member to contact at the first start, as <c>https://HOST:PORT</c>; null to found a cluster.</summary>
    public Uri? Join { get; init; }

    /// <summary>True for a witness, which votes but stores no samples: the third voter beside two data nodes.</summary>
    public bool IsWitness { get; init; }

    /// <summary>The shard group to join or create at the first start; null for the first group.</summary>
    public string? Group { get; init; }

    /// <summary>The bytes per second of stored samples that this node sends for a move.</summary>
    public long MoveBytesPerSecond { get; init; } = 50 << 20;

    /// <summary>The machine's failure domain, such as a rack.</summary>
    public string Zone { get; init; } = "";

    /// <summary>How many nodes must hold a write before it is acknowledged; null for the default: 2 with three data nodes, otherwise 1.</summary>
    public int? MinCopies { get; init; }

    /// <summary>How many nodes must have joined a new cluster before this one serves.</summary>
    public int InitialNodes { get; init; } = 1;

    /// <summary>This node's values of the cluster-wide settings. Each takes effect only if the cluster has no value yet.</summary>
    public IReadOnlyList<ClusterSetting> Settings { get; init; } = [];

    /// <summary>The program version.</summary>
    public required string Version { get; init; }

    /// <summary>The names of the cluster-wide settings that this node applies only at its start.</summary>
    internal IReadOnlySet<string> StartupSettings { get; init; } = new HashSet<string>();

    /// <summary>Starts the Raft voter.</summary>
    internal Func<VoterOptions, LatestMap, IFileSystem, CancellationToken, Task<IVoter>> StartVoter { get; init; } = RestartingVoter.StartAsync;

    /// <summary>Runs a read of this node's shard group outside the thread pool.</summary>
    internal RunQueryPart RunRead { get; init; } = async (_, _, _, work, sendPage, stop) =>
    {
        object result;
        do
        {
            result = await DedicatedThread.RunAsync(() => work(null, stop)).ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        }
        while (sendPage is not null && await sendPage(result).ConfigureAwait(false));

        return result;
    };

    /// <summary>Selects gossip recipients.</summary>
    internal Random Random { get; init; } = new();
}
