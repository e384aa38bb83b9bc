using Google.Protobuf;
using Tsdb.Cluster.Discovery;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Transport;

namespace Tsdb.Cluster.Membership;

/// <summary>Sends gossip messages to members at their addresses in the latest map.</summary>
/// <param name="latest">The latest map.</param>
/// <param name="self">Returns this member's number.</param>
/// <param name="channels">The channels to other nodes.</param>
internal sealed class MemberLink(LatestMap latest, Func<MemberNumber> self, ClusterChannels channels) : IMemberLink
{
    /// <inheritdoc/>
    public void Send(MemberNumber to, MessageKind kind, ReadOnlyMemory<byte> body)
    {
        if (latest.Value.Find(to) is { } member)
        {
            var message = new Message { From = self().Value, Kind = (uint)kind, Body = UnsafeByteOperations.UnsafeWrap(body) };
            _ = SendAsync(member.Url, message);
        }
    }

    private async Task SendAsync(Uri address, Message message)
    {
        try
        {
            await new Members.MembersClient(channels.To(address)).TellAsync(message).ConfigureAwait(false);
        }
        catch (Grpc.Core.RpcException failure)
        {
            channels.NoteFailure(failure); // otherwise ignored: gossip tolerates lost messages
        }
    }
}
