using System.Collections.Concurrent;
using System.Security.Cryptography;
using Google.Protobuf;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Reading;

namespace Tsdb.Cluster.Reading;

/// <summary>The read point of a statement at its coordinator: its first call to each group, which stays open. Safe for concurrent use.</summary>
/// <remarks>The member keeps a read point while that call lasts (<see cref="HeldReadPoints"/>), so a coordinator that dies leaves nothing behind.</remarks>
/// <param name="hidesLaterWrites">False to fix only the deletions.</param>
internal sealed class ClusterReadPoint(bool hidesLaterWrites) : IReadPoint
{
    private readonly ByteString _id = ByteString.CopyFrom(RandomNumberGenerator.GetBytes(16));
    private readonly ConcurrentQueue<(MemberNumber Member, GroupResponse Response)> _calls = [];

    /// <inheritdoc/>
    public bool IsRemote => true;

    /// <summary>Returns true if a member keeps a read point, so that it should answer the other reads of its group too.</summary>
    public bool IsHeldBy(Member member) => _calls.Any(call => call.Member == member.Number);

    /// <summary>Returns the request that uses a member's read point, or takes it.</summary>
    public ShardRead RequestFor(Member member, ShardRead read) =>
        new(read) { ReadPoint = _id, HoldsPoint = !IsHeldBy(member), HidesLaterWrites = hidesLaterWrites };

    /// <summary>Keeps the call open of a response that has taken a member's read point.</summary>
    public void Keep(Member member, GroupResponse response)
    {
        response.Share();
        _calls.Enqueue((member.Number, response));
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        while (_calls.TryDequeue(out (MemberNumber Member, GroupResponse Response) call))
        {
            call.Response.Release();
        }
    }
}
