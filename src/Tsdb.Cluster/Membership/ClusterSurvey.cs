using Grpc.Core;
using Tsdb.Cluster.Groups;
using Tsdb.Cluster.Joining;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Placement;

namespace Tsdb.Cluster.Membership;

/// <summary>What the reachable members know, from which a recovery without a quorum is planned. Not thread-safe.</summary>
internal sealed class ClusterSurvey
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(5); // a member that misses it is removed

    private readonly List<(Survivor Node, Surveyed Reply)> _replies = [];
    private ShardMap _newest = ShardMap.Empty;

    public bool HasLeader => _replies.Exists(one => one.Reply.IsRaftLeader);

    /// <summary>Asks this member, some further addresses, and the members of the newest map that any of them knows.</summary>
    public static async Task<ClusterSurvey> TakeAsync(MemberContext member, IEnumerable<string> addresses, CancellationToken cancellationToken)
    {
        var survey = new ClusterSurvey();
        HashSet<string> asked = [];
        addresses = [member.Node.Local.ClusterAddress!.Authority, .. addresses];
        while (addresses.Where(asked.Add).ToArray() is [_, ..] next)
        {
            Surveyed?[] replies = await Task.WhenAll(next.Select(address => AskAsync(member, address, cancellationToken))).ConfigureAwait(false);
            foreach ((string address, Surveyed? reply) in next.Zip(replies).Where(pair => pair.Second is not null))
            {
                survey.Add(address, reply!);
            }

            addresses = survey._newest.Members.Select(other => other.Address);
        }

        return survey;
    }

    /// <summary>Returns the first map of the new Raft log, and its description.</summary>
    /// <exception cref="ClusterException">A survivor cannot take part.</exception>
    public (ShardMap Map, RecoveryPlan Plan) PlanRecovery(Member founder)
    {
        string? obstacle =
            _replies.Find(one => one.Reply.IsOpening).Node is { } opening ? $"The member at {opening.Address} is still opening its data. Retry later."
            : !_replies.Exists(one => one.Node.Id == founder.Id) ? "This node cannot reach its own cluster address."
            : _newest.Find(founder.Id) is null ? Removal.Reason
            : null;
        if (obstacle is not null)
        {
            throw new ClusterException(obstacle);
        }

        ShardMap settings = _replies.Select(one => ShardMapFormat.Read(one.Reply.SettingsMap.Span, one.Node.Address))
            .MaxBy(map => (!map.Settings.IsEmpty, map.Version))!;
        ShardMap recovered = _newest.Recover([.. _replies.Select(one => one.Node)], founder.Number) with { Settings = settings.Settings };
        string[] removed = [.. _newest.Members.Where(member => recovered.Find(member.Number) is null).Select(member => member.Address)];
        return (recovered, new RecoveryPlan(removed, string.Join(' ', ListLosses(recovered, founder))));
    }

    private IEnumerable<string> ListLosses(ShardMap recovered, Member founder)
    {
        foreach (GroupView group in recovered.Views.Where(group => group.Members.Count() < _newest.ViewOf(group.Number).Members.Count()))
        {
            Member primary = group.Primary!;
            yield return (recovered.IsSharded || primary.Id != founder.Id ? $"Shard group {group.Name} continues from {primary.Address}: " : "")
                + _replies.Find(one => one.Node.Id == primary.Id).Reply.MayLose;
        }

        foreach ((GroupNumber owner, ShardSet shards) in recovered.Owners.Parts)
        {
            if (shards.Except(_newest.Owners.ShardsOf(owner)) is { Count: > 0 } gained)
            {
                yield return owner == default
                    ? $"No survivor holds the virtual shards {gained}: restore their backup afterwards, or run tsdb cluster rebalance --accept-loss."
                    : $"The virtual shards {gained} go to shard group {recovered.ViewOf(owner).Name}, which holds a copy; later writes elsewhere are lost.";
            }
        }

        yield return recovered.Members.Length == _newest.Members.Length
            ? "All members respond, so none is removed."
            : "Changes of tokens, tenants and cluster-wide settings that no survivor has received are lost.";
        if (!_newest.IsSettled)
        {
            yield return "The moves are canceled.";
        }
    }

    private void Add(string address, Surveyed reply)
    {
        var id = Guid.Parse(reply.Id);
        if (!_replies.Exists(one => one.Node.Id == id))
        {
            HeldShards? held = reply.Held.IsEmpty ? null : HeldShards.Decode(reply.Held.Span);
            _replies.Add((new Survivor(id, address) { HasData = !reply.LacksData, Held = held?.Complete, HeldVersion = held?.MapVersion ?? 0 }, reply));
            _newest = ShardMapFormat.Read(reply.Map.Span, address) is var map && map.Version > _newest.Version ? map : _newest;
        }
    }

    private static async Task<Surveyed?> AskAsync(MemberContext member, string address, CancellationToken cancellationToken)
    {
        try
        {
            var options = new CallOptions(deadline: (member.Time.GetUtcNow() + CallTimeout).UtcDateTime, cancellationToken: cancellationToken);
            return await new Members.MembersClient(member.Node.Channels.To(new Uri($"https://{address}"))).SurveyAsync(new(), options).ConfigureAwait(false);
        }
        catch (RpcException failure)
        {
            cancellationToken.ThrowIfCancellationRequested();
            member.Node.Channels.NoteFailure(failure);
            return null;
        }
    }
}
