using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Cluster.Following;
using Tsdb.Cluster.Joining;
using Tsdb.Cluster.Membership;
using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Repair;
using Tsdb.Cluster.Sharding;

namespace Tsdb.Server.Clustering;

/// <summary>The operator's cluster commands. A rejected command throws a <see cref="RequestException"/> with status 409. Safe for concurrent use.</summary>
internal sealed class ClusterAdmin(NodeRuntime runtime)
{
    /// <summary>Runs a command, and turns the cluster's rejection into a 409.</summary>
    public static async Task<T> RunAsync<T>(Func<Task<T>> command)
    {
        try
        {
            return await command();
        }
        catch (ClusterException rejection)
        {
            throw new RequestException(StatusCodes.Status409Conflict, rejection.Message);
        }
    }

    /// <summary>Creates a join token.</summary>
    public string CreateToken() => runtime.Node.CreateToken();

    /// <summary>Promotes this standby.</summary>
    public Task<Promotion> PromoteAsync(CancellationToken cancellationToken) => runtime.Role is Standby standby
        ? RunAsync(() => standby.PromoteAsync(cancellationToken))
        : throw new RequestException(StatusCodes.Status409Conflict, "This cluster fails over automatically: only a standby can be promoted.");

    /// <summary>Drains a member until it restarts, or removes it permanently.</summary>
    /// <param name="address">Its cluster address; null for this server.</param>
    /// <param name="leaves">True to remove it.</param>
    /// <param name="acceptsLoss">True to remove even the last member of a shard group that owns virtual shards.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public Task ChangeAsync(string? address, bool leaves, bool acceptsLoss, CancellationToken cancellationToken) => RunAsync(async () =>
    {
        await runtime.Member.Commands.ChangeAsync(address, leaves, acceptsLoss, cancellationToken);
        return true;
    });

    /// <inheritdoc cref="ClusterCommands.DrainIfSafeAsync"/>
    public Task DrainIfSafeAsync(string? address, CancellationToken cancellationToken) => RunAsync(async () =>
    {
        await runtime.Member.Commands.DrainIfSafeAsync(address, cancellationToken);
        return true;
    });

    /// <summary>Changes the plan of shard moves.</summary>
    public Task<MovePlan> PlanAsync(Func<ClusterCommands, Task<MovePlan>> command) => RunAsync(() => command(runtime.Member.Commands));

    /// <summary>Snapshots this node together with the list of its virtual shards, and returns the directory.</summary>
    public async Task<string> SnapshotNodeAsync(bool withHead, bool isForTransfer, CancellationToken cancellationToken) =>
        (await runtime.Member.Router.Snapshots.CreateLocalAsync(withHead, isForTransfer, cancellationToken)).Path;

    /// <summary>Snapshots one member of each shard group.</summary>
    public Task<GroupSnapshot[]> SnapshotClusterAsync(CancellationToken cancellationToken) =>
        RunAsync(() => runtime.Member.Router.Snapshots.CreateAllAsync(cancellationToken));

    /// <summary>Leaves the cluster, and restarts as a single server that keeps its data.</summary>
    public Task LeaveAsync(CancellationToken cancellationToken) => RunAsync(async () =>
    {
        runtime.SaveSettings();
        await runtime.Member.LeaveAsync(cancellationToken);
        runtime.Restart();
        return true;
    });

    /// <summary>Plans a forced recovery, and runs it if the loss is accepted.</summary>
    public Task<RecoveryPlan> RecoverAsync(bool acceptsLoss, CancellationToken cancellationToken) => RunAsync(async () =>
    {
        RecoveryPlan plan = await runtime.Member.RecoverAsync(acceptsLoss, cancellationToken);
        if (acceptsLoss && plan.Removed.Count > 0 && runtime.Member.Map.Members.Length == 1)
        {
            runtime.Restart(); // applies the cluster-wide settings; with other survivors, it would delay their quorum
        }

        return plan;
    });

    /// <summary>Compares the samples of the data nodes, and optionally requests a full resync of the one in the minority.</summary>
    public Task<VerifyReport> VerifyAsync(bool repair, CancellationToken cancellationToken) => runtime.Member.VerifyAsync(repair, cancellationToken);

    /// <summary>Returns the status of all members; null for a standby and its primary.</summary>
    public async Task<ClusterStatus?> ReadStatusAsync(CancellationToken cancellationToken) =>
        runtime.Role is ClusterMember member ? await member.ReadStatusAsync(cancellationToken) : null;

    /// <summary>Returns this node and the nodes that it has contacted since it started.</summary>
    public IReadOnlyList<NodeStatus> ListKnownNodes() => runtime.Node.Known.List();
}
