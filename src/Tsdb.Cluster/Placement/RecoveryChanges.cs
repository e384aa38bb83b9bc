using System.Collections.Immutable;
using Tsdb.Model.Placement;

namespace Tsdb.Cluster.Placement;

/// <summary>Derives the first map of a new Raft log from the survivors of a lost quorum.</summary>
internal static class RecoveryChanges
{
    /// <summary>Removes the other members, and gives each virtual shard to a group that holds it.</summary>
    /// <remarks>Later maps may have been lost with the quorum. So moves are dropped instead of aborted: their cleanup could delete the only copy.</remarks>
    /// <param name="map">The newest map that a survivor knows.</param>
    /// <param name="survivors">The survivors.</param>
    /// <param name="founder">The surviving data node that starts the log.</param>
    public static ShardMap Recover(this ShardMap map, IReadOnlyCollection<Survivor> survivors, MemberNumber founder)
    {
        Dictionary<MemberNumber, Survivor> alive = map.Members.Join(survivors, member => member.Id, one => one.Id, (member, one) => (member.Number, one))
            .ToDictionary();
        Dictionary<GroupNumber, Survivor> data = [];
        ShardMap next = map;
        foreach (GroupView group in map.Views)
        {
            // Like any new primary, it hands over to a member with a longer WAL.
            Member? primary = group.Members.Where(member => alive.GetValueOrDefault(member.Number) is { HasData: true })
                .MaxBy(member => (member == group.Primary, group.IsInSync(member), alive[member.Number].HeldVersion));
            if (primary is null)
            {
                next = group.Replicas.Append(group.Primary!).Aggregate(next, (rest, member) => rest.Leave(member.Number, acceptsLoss: true));
                continue;
            }

            (next, data[group.Number]) = (next.FailOver(primary.Number), alive[primary.Number]);
        }

        next = next.Members.Aggregate(next, (rest, member) => alive.TryGetValue(member.Number, out Survivor? one)
            ? rest.Update(member with { Address = one.Address, IsNonVoter = member.IsNonVoter && member.Number != founder })
            : rest.Leave(member.Number));
        next = next with { Version = (map.Generation + 1) * ShardMap.VersionsPerGeneration };

        // Nothing else would delete the series that a source has passed to the group of their row.
        ImmutableArray<ShardMove> kept = next.Moves.RemoveAll(move => move is not { Gathers: true, Phase: MovePhase.Committed });
        return next.Cancel() with { Moves = kept, Owners = map.Owners.Select(OwnerOf) };

        bool Holds(GroupNumber group, VirtualShard shard) => data.GetValueOrDefault(group)?.Held?.Contains(shard) ?? false;

        // A destination records the shards once it has every write before the fence, so it loses nothing whether or not the move was committed.
        GroupNumber OwnerOf(VirtualShard shard, GroupNumber owner) =>
            map.Moves.FirstOrDefault(move => move.Phase == MovePhase.Fenced && move.Shards.Contains(shard)) is { To: var to } && Holds(to, shard) ? to
            : data.TryGetValue(owner, out Survivor? own) && (own.Held?.Contains(shard) ?? true) ? owner
            : data.Keys.Where(group => Holds(group, shard)).OrderByDescending(group => data[group].HeldVersion).FirstOrDefault(own is null ? default : owner);
    }
}
