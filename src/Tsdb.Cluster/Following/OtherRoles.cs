using Grpc.Core;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Transport;

namespace Tsdb.Cluster.Following;

/// <summary>Asks other nodes whether they take writes. Safe for concurrent use.</summary>
/// <param name="channels">Calls them.</param>
/// <param name="time">The clock.</param>
internal sealed class OtherRoles(ClusterChannels channels, TimeProvider time)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10); // a standby that is only slow must not be taken for absent

    /// <summary>Asks one; null when it does not answer.</summary>
    public async Task<RoleReply?> AskAsync(string address, CancellationToken cancellationToken)
    {
        try
        {
            var client = new Protocol.Following.FollowingClient(channels.To(new Uri(address)));
            DateTime deadline = (time.GetUtcNow() + Patience).UtcDateTime;
            return await client.ShowRoleAsync(new ShowRoleRequest(), deadline: deadline, cancellationToken: cancellationToken).ConfigureAwait(false);
        }
        catch (RpcException)
        {
            return null;
        }
    }

    /// <summary>The address of a node that has taken this one's place; null when none is known to.</summary>
    /// <param name="role">What this node is.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public async Task<string?> FindSuccessorAsync(NodeRole role, CancellationToken cancellationToken)
    {
        RoleReply?[] replies = await Task.WhenAll(role.Followers.Select(address => AskAsync(address, cancellationToken))).ConfigureAwait(false);
        int newer = Array.FindIndex(replies, reply => reply is { TakesWrites: true } && reply.Term > role.Term);
        return newer < 0 ? null : role.Followers[newer];
    }
}
