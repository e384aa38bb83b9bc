using Grpc.Core;
using Tsdb.Cluster.Joining;
using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Security;

namespace Tsdb.Cluster.Membership;

/// <summary>Operator commands, which any member accepts and the Raft leader commits. Safe for concurrent use.</summary>
public sealed class ClusterCommands
{
    private static readonly TimeSpan CommandTimeout = TimeSpan.FromSeconds(20); // covers two elections on a busy machine
    private static readonly TimeSpan PeerTimeout = TimeSpan.FromSeconds(5);

    private readonly ClusterNode _node;
    private readonly LatestMap _latest;
    private readonly RaftLeaderClient _leader;
    private readonly ClusterDirectory _folder;

    internal ClusterCommands(ClusterNode node, LatestMap latest, RaftLeaderClient leader, ClusterDirectory folder)
    {
        _node = node;
        _latest = latest;
        _leader = leader;
        _folder = folder;
    }

    /// <summary>Drains a member until its next start, or removes it from the cluster permanently.</summary>
    /// <param name="address">The member's cluster address, as HOST:PORT; null for this member.</param>
    /// <param name="leaves">True to remove the member; false to drain it.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="ClusterException">The member does not exist, or the cluster depends on it.</exception>
    public Task ChangeAsync(string? address, bool leaves, CancellationToken cancellationToken)
    {
        var change = new MemberChange { Address = address ?? _node.Local.ClusterAddress!.Authority, Leaves = leaves };
        return CommandAsync((leader, options) => leader.ChangeAsync(change, options), cancellationToken);
    }

    /// <summary>Removes this node from the cluster. It keeps its data, and is a single server from its next start on.</summary>
    /// <exception cref="ClusterException">The cluster depends on this node.</exception>
    internal async Task LeaveAsync(CancellationToken cancellationToken)
    {
        if (_latest.Value.Members.Length > 1)
        {
            try
            {
                await ChangeAsync(address: null, leaves: true, cancellationToken).ConfigureAwait(false);
            }
            catch (ClusterException refusal) when (refusal.Message == MemberChanges.RemovedMessage)
            {
                // An earlier call was committed, but its response was lost.
            }
        }

        FormerMember.Mark(_folder);
    }

    /// <summary>Changes cluster-wide settings. On completion, every reachable member has received them.</summary>
    /// <param name="changed">The new values.</param>
    /// <param name="expected">The expected current values. If any differs, nothing is changed.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>All current settings.</returns>
    /// <exception cref="ClusterException">The settings exceed the size limit.</exception>
    public async Task<IReadOnlyList<ClusterSetting>> SetAsync(
        IEnumerable<ClusterSetting> changed, IEnumerable<ClusterSetting> expected, CancellationToken cancellationToken)
    {
        var change = new SettingsChange { Settings = { SettingMessages.Of(changed) }, Former = { SettingMessages.Of(expected) } };
        ShardMap map = await CommandAsync((leader, options) => leader.ChangeSettingsAsync(change, options), cancellationToken).ConfigureAwait(false);
        if (change.Settings.Count > 0)
        {
            await Task.WhenAll(OthersIn(map).Select(node => _node.Peers.ProbeAsync(node, PeerTimeout, awaitSettings: map.Version))).ConfigureAwait(false);
        }

        return map.Settings;
    }

    /// <summary>Fetches the usage that each other member's <see cref="ISettingsHost"/> reports; null for an unreachable member.</summary>
    public Task<(string Address, byte[]? Usage)[]> ReadUsageAsync(CancellationToken cancellationToken) => Task.WhenAll(
        OthersIn(_latest.Value).Select(async node => (node.Authority, await ReadUsageAsync(node, cancellationToken).ConfigureAwait(false))));

    /// <summary>Calls the Raft leader, and retries without a time limit until the change is committed.</summary>
    /// <exception cref="ClusterException">The leader rejected the change.</exception>
    internal async Task<ShardMap> ProposeAsync(Func<Members.MembersClient, CallOptions, AsyncUnaryCall<Decided>> call, CancellationToken cancellationToken)
    {
        try
        {
            ShardMap map = await _leader.ProposeAsync(call, cancellationToken).ConfigureAwait(false);
            _node.Settings.Apply(map);
            return map;
        }
        catch (RpcException refusal) when (refusal.StatusCode == StatusCode.FailedPrecondition)
        {
            throw new ClusterException(refusal.Status.Detail, refusal);
        }
    }

    private IEnumerable<Uri> OthersIn(ShardMap map) => map.Members.Where(member => member.Id != _node.Identity.Id.Value).Select(member => member.Url);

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

    /// <summary>As <see cref="ProposeAsync"/>, with a timeout.</summary>
    internal async Task<ShardMap> CommandAsync(Func<Members.MembersClient, CallOptions, AsyncUnaryCall<Decided>> call, CancellationToken cancellationToken)
    {
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(CommandTimeout);
        try
        {
            return await ProposeAsync(call, timeout.Token).ConfigureAwait(false);
        }
        catch (Exception error) when (error is OperationCanceledException or RpcException && !cancellationToken.IsCancellationRequested)
        {
            throw new ClusterException("No quorum: a majority of the voting members is unreachable. tsdb cluster status shows which.", error);
        }
    }
}
