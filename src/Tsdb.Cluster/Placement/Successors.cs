using Tsdb.Model.Placement;

namespace Tsdb.Cluster.Placement;

/// <summary>Chooses who leads the virtual shards of a member that cannot go on leading: for one change of one map.</summary>
/// <remarks>
/// Only copies that are in sync can, so that no acknowledged write is lost. Of those it is one that is not about to be stopped, then the one that has followed
/// furthest, then the one that leads the fewest.
/// </remarks>
internal sealed class Successors(ShardMap map, MemberNumber leaving, Func<VirtualShard, MemberNumber, long>? progress = null)
{
    private readonly HashSet<MemberNumber> _drained = [.. map.Members.Where(member => member.IsDrained).Select(member => member.Number)];
    private readonly Dictionary<MemberNumber, int> _primaries = map.CountPrimaries();

    /// <summary>Gives a virtual shard its next primary; returns the copies as they are when the member does not lead it, or nobody else can.</summary>
    public ReplicaSet HandOver(VirtualShard shard, ReplicaSet copies)
    {
        if (copies.Primary != leaving)
        {
            return copies;
        }

        MemberNumber next = Enumerable.Range(1, ReplicaSet.MaxCount - 1)
            .Select(index => copies[index])
            .Where(copies.IsInSync)
            .OrderBy(_drained.Contains)
            .ThenByDescending(copy => progress?.Invoke(shard, copy) ?? 0)
            .ThenBy(copy => _primaries.GetValueOrDefault(copy))
            .FirstOrDefault();
        if (next == default)
        {
            return copies;
        }

        _primaries[next] = _primaries.GetValueOrDefault(next) + 1;
        return copies.LedBy(next);
    }
}
