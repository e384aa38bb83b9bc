using Grpc.Core;
using Tsdb.Cluster.Joining;
using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Security;

namespace Tsdb.Cluster.Membership;

/// <summary>What a person can have a cluster do, at any of its members: whichever leads decides it. Safe for concurrent use.</summary>
public sealed class ClusterCommands
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20); // more than two elections take on a busy machine, less than people wait
    private static readonly TimeSpan PeerTimeout = TimeSpan.FromSeconds(5);

    private readonly ClusterNode _node;
    private readonly LatestMap _latest;
    private readonly LeaderCalls _leader;
    private readonly ClusterFolder _folder;

    /// <summary>Does nothing yet.</summary>
    internal ClusterCommands(ClusterNode node, LatestMap latest, LeaderCalls leader, ClusterFolder folder)
    {
        _node = node;
        _latest = latest;
        _leader = leader;
        _folder = folder;
    }

    /// <summary>Lets a member take no writes until it starts again, as it is about to be stopped, or takes it out of the cluster for good.</summary>
    /// <param name="address">The member's address for others, HOST:PORT; null for this one.</param>
    /// <param name="leaves">True for good.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="ClusterException">There is no such member, or the others need it.</exception>
    public Task ChangeAsync(string? address, bool leaves, CancellationToken cancellationToken)
    {
        var change = new MemberChange { Address = address ?? _node.Local.ClusterAddress!.Authority, Leaves = leaves };
        return CommandAsync((leader, options) => leader.ChangeAsync(change, options), cancellationToken);
    }

    /// <summary>Takes this server out of the cluster, whose data it keeps: from its next start on it is a single one.</summary>
    /// <exception cref="ClusterException">The other nodes need it.</exception>
    internal async Task LeaveAsync(CancellationToken cancellationToken)
    {
        if (_latest.Value.Members.Length > 1)
        {
            try
            {
                await ChangeAsync(address: null, leaves: true, cancellationToken).ConfigureAwait(false);
            }
            catch (ClusterException refusal) when (refusal.Message == MemberChanges.TakenOut)
            {
                // An earlier call was decided, and its answer did not come.
            }
        }

        FormerMember.Mark(_folder);
    }

    /// <summary>Gives settings that all servers share other values. Each server that answers has heard of them when this completes.</summary>
    /// <param name="changed">The settings.</param>
    /// <param name="former">Values that the change was made from: unless they still hold, nothing changes.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>All settings that hold.</returns>
    /// <exception cref="ClusterException">They are too long.</exception>
    public async Task<IReadOnlyList<ClusterSetting>> SetAsync(
        IEnumerable<ClusterSetting> changed, IEnumerable<ClusterSetting> former, CancellationToken cancellationToken)
    {
        var change = new SettingsChange { Settings = { SettingMessages.Of(changed) }, Former = { SettingMessages.Of(former) } };
        ShardMap map = await CommandAsync((leader, options) => leader.ChangeSettingsAsync(change, options), cancellationToken).ConfigureAwait(false);
        if (change.Settings.Count > 0)
        {
            await Task.WhenAll(OthersIn(map).Select(node => _node.Peers.ProbeAsync(node, PeerTimeout, awaitSettings: map.Version))).ConfigureAwait(false);
        }

        return map.Settings;
    }

    /// <summary>What was used of each other member, as its <see cref="IBoardHost"/> tells it; null for one that does not answer.</summary>
    public Task<(string Address, byte[]? Usage)[]> ReadUsageAsync(CancellationToken cancellationToken) => Task.WhenAll(
        OthersIn(_latest.Value).Select(async node => (node.Authority, await ReadUsageAsync(node, cancellationToken).ConfigureAwait(false))));

    /// <summary>Asks until a leader has decided, however long that takes.</summary>
    /// <exception cref="ClusterException">It refuses.</exception>
    internal async Task<ShardMap> DecideAsync(Func<Members.MembersClient, CallOptions, AsyncUnaryCall<Decided>> call, CancellationToken cancellationToken)
    {
        try
        {
            ShardMap map = await _leader.DecideAsync(call, cancellationToken).ConfigureAwait(false);
            _node.Settings.Apply(map);
            return map;
        }
        catch (RpcException refusal) when (refusal.StatusCode == StatusCode.FailedPrecondition)
        {
            throw new ClusterException(refusal.Status.Detail, refusal);
        }
    }

    private IEnumerable<Uri> OthersIn(ShardMap map) => map.Members.Where(member => member.FolderId != _node.Identity.Id.Value).Select(member => member.Url);

    private async Task<byte[]?> ReadUsageAsync(Uri node, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(PeerTimeout);
        try
        {
            var client = new Board.BoardClient(_node.Channels.To(node));
            return (await client.ShowUsageAsync(new ShowUsageRequest(), cancellationToken: timeout.Token).ConfigureAwait(false)).File.ToByteArray();
        }
        catch (RpcException)
        {
            return null;
        }
    }

    /// <summary>As <see cref="DecideAsync"/>, with a timeout.</summary>
    internal async Task<ShardMap> CommandAsync(Func<Members.MembersClient, CallOptions, AsyncUnaryCall<Decided>> call, CancellationToken cancellationToken)
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        patience.CancelAfter(Patience);
        try
        {
            return await DecideAsync(call, patience.Token).ConfigureAwait(false);
        }
        catch (Exception error) when (error is OperationCanceledException or RpcException && !cancellationToken.IsCancellationRequested)
        {
            throw new ClusterException("No quorum: a majority of the voting members is unreachable. tsdb cluster status shows which.", error);
        }
    }
}
