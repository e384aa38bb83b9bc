namespace Tsdb.Cluster.Placement;

/// <summary>A single point of failure: a zone or a shard group whose loss would stop writes elsewhere too.</summary>
/// <param name="Kind">"zone" or "group".</param>
/// <param name="Name">Its name.</param>
/// <param name="Cost">What would be lost with it.</param>
internal sealed record SinglePoint(string Kind, string Name, string Cost)
{
    /// <summary>Lists those of a map. The only zone or the only group is not one: nothing would be left.</summary>
    /// <param name="map">The map.</param>
    /// <param name="minInSync">Returns how many nodes of a group a write needs.</param>
    public static IEnumerable<SinglePoint> In(ShardMap map, Func<GroupView, int> minInSync)
    {
        Member[] voters = [.. map.Voters];
        IEnumerable<SinglePoint> zones = HoldersOfQuorum(voters, member => member.Zone).Select(zone => new SinglePoint("zone", zone, "the quorum")).Concat(
            from view in map.Views
            where view.Owned.Count > 0
            from zone in view.Members.CountBy(member => member.Zone)
            let left = view.Members.Count() - zone.Value
            where zone.Key.Length > 0 && left < minInSync(view)
            select new SinglePoint("zone", zone.Key, $"{(left == 0 ? "all copies" : "the writes")} of shard group {view.Name}"));
        IEnumerable<SinglePoint> groups =
            HoldersOfQuorum(voters, member => map.GroupOf(member.Number).Name).Select(group => new SinglePoint("group", group, "the quorum"));
        return [.. map.Members.DistinctBy(member => member.Zone).Count() > 1 ? zones : [], .. map.Groups.Length > 1 ? groups : []];
    }

    /// <summary>Returns the failure domains without which some voters have no majority. An empty name is no domain.</summary>
    public static IEnumerable<string> HoldersOfQuorum(Member[] voters, Func<Member, string> domainOf) =>
        voters.CountBy(domainOf).Where(domain => domain.Key.Length > 0 && 2 * domain.Value >= voters.Length).Select(domain => domain.Key);

    public override string ToString() => $"The loss of {Kind} {Name} would cost {Cost}.";
}
