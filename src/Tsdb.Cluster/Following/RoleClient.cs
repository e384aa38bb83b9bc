using Grpc.Core;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Transport;

namespace Tsdb.Cluster.Following;

/// <summary>Queries the replication roles of other nodes. Safe for concurrent use.</summary>
/// <param name="channels">The gRPC channels.</param>
/// <param name="time">The clock.</param>
internal sealed class RoleClient(ClusterChannels channels, TimeProvider time)
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(10); // a slow standby must not be considered down

    /// <summary>Returns a node's role; null if it is unreachable.</summary>
    public async Task<RoleReply?> GetRoleAsync(string address, CancellationToken cancellationToken)
    {
        try
        {
            var client = new Protocol.Following.FollowingClient(channels.To(new Uri(address)));
            DateTime deadline = (time.GetUtcNow() + CallTimeout).UtcDateTime;
            return await client.ShowRoleAsync(new ShowRoleRequest(), deadline: deadline, cancellationToken: cancellationToken).ConfigureAwait(false);
        }
        catch (RpcException)
        {
            return null;
        }
    }

    /// <summary>Returns a node that was promoted in place of this one; null if none is known.</summary>
    /// <param name="role">This node's role.</param>
    /// <param name="cancellationToken">Cancels the calls.</param>
    public async Task<Successor?> FindSuccessorAsync(NodeRole role, CancellationToken cancellationToken)
    {
        RoleReply?[] replies = await Task.WhenAll(role.Followers.Select(address => GetRoleAsync(address, cancellationToken))).ConfigureAwait(false);
        int newer = Array.FindIndex(replies, reply => reply is { TakesWrites: true } && reply.Term > role.Term);
        return newer < 0 ? null : new Successor(role.Followers[newer], replies[newer]!.Term);
    }
}
