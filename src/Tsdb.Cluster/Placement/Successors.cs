using Tsdb.Model.Placement;

namespace Tsdb.Cluster.Placement;

/// <summary>Chooses new primaries for the virtual shards of a member that is drained or removed. Used for one change of one map.</summary>
/// <remarks>
/// Only in-sync replicas are eligible, so that no acknowledged write is lost. The preference is for one that is not drained, then for the highest progress,
/// then for the one that is the primary of the fewest shards.
/// </remarks>
internal sealed class Successors(ShardMap map, MemberNumber leaving, Func<VirtualShard, MemberNumber, long>? progress = null)
{
    private readonly HashSet<MemberNumber> _drained = [.. map.Members.Where(member => member.IsDrained).Select(member => member.Number)];
    private readonly Dictionary<MemberNumber, int> _primaries = map.CountPrimaries();

    /// <summary>Returns the replica set with a new primary; unchanged if the member is not the primary or no replica is eligible.</summary>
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
        return copies.WithPrimary(next);
    }
}
