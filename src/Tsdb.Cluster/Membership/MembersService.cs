using Google.Protobuf;
using Grpc.Core;
using Tsdb.Cluster.Consensus;
using Tsdb.Cluster.Discovery;
using Tsdb.Cluster.Nodes;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Security;
using Tsdb.Model.Placement;

namespace Tsdb.Cluster.Membership;

/// <summary>Serves the membership calls of other members. Safe for concurrent use.</summary>
/// <param name="member">This member.</param>
/// <param name="memberContext">The member's shared dependencies.</param>
internal sealed class MembersService(ClusterMember member, MemberContext memberContext) : Members.MembersBase
{
    private static readonly Task<Nothing> EmptyReply = Task.FromResult(new Nothing());
    private static readonly TimeSpan AddTimeout = TimeSpan.FromSeconds(15);

    private readonly Lock _gate = new(); // guards the addition in flight
    private (string Address, Task<bool> Task) _adding = ("", Task.FromResult(false));
    private uint _turn;

    /// <inheritdoc/>
    public override Task<Nothing> Tell(Message request, ServerCallContext context)
    {
        member.Receive(new MemberNumber((ushort)request.From), (MessageKind)request.Kind, request.Body.Span);
        return EmptyReply;
    }

    /// <inheritdoc/>
    public override Task<Decided> Join(JoinMember request, ServerCallContext context) => JoinAsync(request, group: null, context.CancellationToken);

    /// <inheritdoc/>
    public override async Task<Decided> DrainIfSafe(MemberChange request, ServerCallContext context)
    {
        if (member.Voter is not { LeadershipToken.IsCancellationRequested: false })
        {
            return RedirectToLeader();
        }

        MemberNumber number = FindMember(request.Address).Number;
        var states = (await memberContext.ProbeAllAsync(member.Map).ConfigureAwait(false)).ToDictionary(other => other.Member.Number, other => other.State);
        return await ProposeAsync(
            map => map.DrainIfSafe(
                number,
                memberContext.MinInSync(map.GroupOf(number)),
                other => states.GetValueOrDefault(other) is { LacksQuorum: false },
                other => states.GetValueOrDefault(other) is { IsCurrent: true, Fault: Fault.None }),
            context.CancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public override async Task<Decided> Change(MemberChange request, ServerCallContext context)
    {
        Member known = FindMember(request.Address);
        try
        {
            return request.Leaves
                ? await RemoveMemberAsync(known, request.AcceptsLoss, context.CancellationToken).ConfigureAwait(false)
                : await ProposeAsync(map => map.Drain(known.Number), context.CancellationToken).ConfigureAwait(false);
        }
        catch (PlacementException refusal)
        {
            throw Reject(refusal.Message);
        }
    }

    /// <inheritdoc/>
    public override async Task<Decided> Vote(VoteMember request, ServerCallContext context)
    {
        Decided decided = await ProposeAsync(map => map, context.CancellationToken).ConfigureAwait(false);
        ShardMap map = decided.Map.IsEmpty ? ShardMap.Empty : ShardMapFormat.Read(decided.Map.Span, "the Raft log");
        if (map.Generation != request.Generation || map.Find(new MemberNumber((ushort)request.Member)) is not { } voter)
        {
            return decided;
        }

        Task removal = member.Voter!.RemoveOthersAsync(map.Voters.Select(other => other.Address), context.CancellationToken);
        if (!await StaysLeaderAsync(removal).ConfigureAwait(false))
        {
            return RedirectToLeader();
        }

        if (!voter.IsVoter)
        {
            return member.Voter.IsVoter(voter.Address) ? RedirectToLeader() : decided; // the leader itself resigns first
        }

        Task<bool> adding = member.Voter.IsVoter(voter.Address) ? Task.FromResult(true) : AddVoterAsync(voter.Address);
        // So that the caller gets the reason before it times out.
        await ((Task)adding).WaitAsync(PeerMonitor.Timeout, memberContext.Time, context.CancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return adding is { IsCompletedSuccessfully: true, Result: true } ? decided : throw new RpcException(new Status(
            StatusCode.Unavailable, $"The Raft leader cannot reach the Raft port {voter.Url.Host}:{voter.Url.Port + 1} yet; check the firewall."));
    }

    /// <inheritdoc/>
    public override Task<Decided> ForcePrimary(VoteMember request, ServerCallContext context) =>
        ProposeAsync(map => map.ForcePrimary(new MemberNumber((ushort)request.Member)), context.CancellationToken);

    /// <inheritdoc/>
    public override Task<Surveyed> Survey(Nothing request, ServerCallContext context) => Task.FromResult(member.Recovery.Describe());

    /// <inheritdoc/>
    public override Task<Decided> ChangeSettings(SettingsChange request, ServerCallContext context)
    {
        ClusterSetting[] former = [.. SettingMessages.Read(request.Former)];
        return ProposeAsync(
            map => Array.TrueForAll(former, map.HasValues) ? map.SetSettings(SettingMessages.Read(request.Settings)) : map, context.CancellationToken);
    }

    /// <inheritdoc/>
    public override Task<Decided> ReportCopy(CopyReport request, ServerCallContext context)
    {
        var copy = new MemberNumber((ushort)request.Copy);
        return ProposeAsync(
            map => IsCalledByPrimary(map.GroupOf(copy), context) ? map.SetSync(copy, request.IsInSync, request.Epoch) : map, context.CancellationToken);
    }

    /// <inheritdoc/>
    public override async Task<Decided> JoinGroup(JoinGroupMember request, ServerCallContext context)
    {
        if (member.Voter is not { LeadershipToken.IsCancellationRequested: false })
        {
            return RedirectToLeader();
        }

        ShardMap map = member.Map;
        bool addsSecondGroup = map is { IsSharded: false, Groups.IsEmpty: false } && map.FindGroup(request.Group) is null;
        MemberState? primary = addsSecondGroup ? await CheckMembersAsync(map).ConfigureAwait(false) : null;
        var group = new GroupRequest(request.Group)
        {
            HasData = request.HasData,
            Restored = request.Restored.IsEmpty ? null : ShardSet.FromBytes(request.Restored.Span),
            LabelsDatabases = primary?.LabelsDatabases ?? request.LabelsDatabases,
            UnifiesDefault = primary?.UnifiesDefault ?? request.UnifiesDefault,
        };
        return await JoinAsync(request.Member, group, context.CancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public override Task<Decided> ChangePlan(PlanChange request, ServerCallContext context) => ProposeAsync(
        map => request.ChangeCase switch
        {
            PlanChange.ChangeOneofCase.Rebalance => map.Rebalance(acceptsLoss: request.Rebalance),
            PlanChange.ChangeOneofCase.MoveTo => map.PlanMove(ShardSet.FromBitmap(request.Shards.Span), request.MoveTo),
            PlanChange.ChangeOneofCase.Decommission => map.Decommission(request.Decommission),
            PlanChange.ChangeOneofCase.Cancel => map.Cancel(),
            _ => throw new PlacementException("The Raft leader runs an older release, which lacks this command."),
        },
        context.CancellationToken);

    /// <inheritdoc/>
    public override Task<Decided> ReportMove(MoveReport request, ServerCallContext context) => ProposeAsync(
        map => map.FindMove(request.Move) is not { } move || !IsCalledByPrimary(map.ViewOf(move.Driver), context) ? map
            : request.MapVersion != 0 && request.MapVersion != map.Version ? map
            : request.Phase == 0 ? map.FinishMove(move.Id)
            : map.Advance(move.Id, (MovePhase)request.Phase),
        context.CancellationToken);

    private Member FindMember(string address) => member.Map.Members.FirstOrDefault(other => other.Address == address)
        ?? throw Reject($"Unknown member {address}; the members are {string.Join(", ", member.Map.Members.Select(other => other.Address))}.");

    // A second group changes the format of the map. Returns the state of the first group's primary: all groups store databases as it does.
    private async Task<MemberState> CheckMembersAsync(ShardMap map)
    {
        (Member Member, MemberState? State, bool IsUp)[] members = await memberContext.ProbeAllAsync(map).ConfigureAwait(false);
        if (Array.Find(members, other => !other.IsUp).Member is { } down)
        {
            throw Reject($"A second shard group needs every member, but member {down.Number.Value} at {down.Address} "
                + "is unreachable. Start it, or remove it with tsdb cluster remove.");
        }

        if (Array.Find(members, other => other.Member == map.Home.Primary).State is not { HasLabelsDatabases: true } primary)
        {
            throw new RpcException(new Status(StatusCode.Unavailable, "The primary has not opened its database yet."));
        }

        return primary;
    }

    private async Task<Decided> JoinAsync(JoinMember request, GroupRequest? group, CancellationToken cancellationToken)
    {
        if (PeerRelease.FindRejection(request.Address, request.Version) is { } rejection)
        {
            throw Reject(rejection);
        }

        var newcomer = new Member
        {
            Id = NodeId.TryParse(request.Id, out NodeId id) ? id.Value : throw Reject($"\"{request.Id}\" is not a valid member id."),
            Address = request.Address,
            ClientAddress = request.ClientAddress,
            Zone = request.Zone,
            Role = (MemberRole)request.Role,
            Version = request.Version,
        };
        member.Recovery.NoteCaller(newcomer);
        if (member.Map.Members.IsEmpty && newcomer.Id != memberContext.Node.Identity.Id.Value)
        {
            // The first member becomes the primary, so a joiner must not overtake the founder, which may have data.
            throw new RpcException(new Status(StatusCode.Unavailable, "It is not a member yet."));
        }

        if (member.Map.Find(newcomer.Id) is { } known && known.Address != newcomer.Address
            && (await memberContext.Peers.ProbeAsync(known.Url, PeerMonitor.Timeout).ConfigureAwait(false)).Reply is { } original
            && original.Id == request.Id && original.ClusterAddress != newcomer.Url.ToString())
        {
            throw Reject($"This data directory is a clone of member {known.Number.Value}, which is running at {known.Address}. To add a node, start it with "
                + "an empty data directory and a join token; to move the member, stop the original first.");
        }

        return await ProposeAsync(
            map => request.Number == 0 || map.Find(newcomer.Id) is not null
                ? map.Join(newcomer, group).AddSettings(SettingMessages.Read(request.Settings))
                : throw new PlacementException(MemberChanges.RemovedMessage),
            cancellationToken).ConfigureAwait(false);
    }

    private bool IsCalledByPrimary(GroupView group, ServerCallContext context) =>
        group.Primary is { } primary && primary.Id == memberContext.Node.Identity.Authenticate(context.GetHttpContext().Connection.ClientCertificate!)?.Value;

    // Raft changes one voter at a time, and an addition outlasts the call that started it: a retry waits for the same one.
    private Task<bool> AddVoterAsync(string address)
    {
        lock (_gate)
        {
            if (_adding.Task.IsCompleted)
            {
                _adding = (address, AddAsync());
            }

            return _adding.Address == address ? _adding.Task : Task.FromResult(false);
        }

        async Task<bool> AddAsync()
        {
            using var timeout = new CancellationTokenSource(AddTimeout, memberContext.Time);
            return await member.Voter!.AddAsync(address, timeout.Token).ConfigureAwait(false);
        }
    }

    // An election must not reach the caller as a rejection, which would end its startup or its command.
    private static async Task<bool> StaysLeaderAsync(Task change)
    {
        try
        {
            await change.ConfigureAwait(false);
            return true;
        }
        catch (NotRaftLeaderException)
        {
            return false;
        }
    }

    private async Task<Decided> RemoveMemberAsync(Member leaving, bool acceptsLoss, CancellationToken cancellationToken)
    {
        if (member.Voter is not { LeadershipToken.IsCancellationRequested: false } voter)
        {
            return RedirectToLeader();
        }

        await CheckQuorumAsync(leaving, cancellationToken).ConfigureAwait(false);
        _ = member.Map.Leave(leaving.Number, acceptsLoss); // validates the removal before anything changes
        if (leaving.Id == memberContext.Node.Identity.Id.Value)
        {
            await voter.ResignAsync(cancellationToken).ConfigureAwait(false);
            return RedirectToLeader(); // the next leader removes this member
        }

        // Remove the voter first: with two voters, both must commit the change, and a member that has left the map can no longer connect.
        if (leaving.IsVoter && !await StaysLeaderAsync(voter.RemoveAsync(leaving.Address, cancellationToken)).ConfigureAwait(false))
        {
            return RedirectToLeader();
        }

        return await ProposeAsync(map => map.Leave(leaving.Number, acceptsLoss), cancellationToken).ConfigureAwait(false);
    }

    // The remaining voters must have a quorum. A member that misses one probe may only be busy, so probe twice.
    private async Task CheckQuorumAsync(Member leaving, CancellationToken cancellationToken)
    {
        for (bool isLast = false; leaving.IsVoter; isLast = true)
        {
            ClusterStatus status = await member.ReadStatusAsync(cancellationToken).ConfigureAwait(false);
            MemberStatus[] voters = [.. status.Members.Where(other => other.IsVoter && other.Number != leaving.Number.Value)];
            string[] missing =
                [.. voters.Where(other => other.Node.Trouble is not null).Select(other => new Uri(other.Node.ClusterAddress).Authority)];
            if (missing.Length == 0 || 2 * missing.Length < voters.Length)
            {
                return;
            }

            if (isLast)
            {
                throw new PlacementException(
                    $"Member {leaving.Number.Value} cannot leave: the {voters.Length} remaining voters would have no quorum " +
                    $"(unreachable: {string.Join(", ", missing)}). Start the unreachable members, or remove them first with tsdb cluster remove.");
            }
        }
    }

    private async Task<Decided> ProposeAsync(Func<ShardMap, ShardMap> change, CancellationToken cancellationToken)
    {
        try
        {
            if (member.Voter is { } voter)
            {
                ShardMap map = await voter.ProposeAsync(change, cancellationToken).ConfigureAwait(false);
                return new Decided { Map = UnsafeByteOperations.UnsafeWrap(ShardMapFormat.Write(map)) };
            }
        }
        catch (NotRaftLeaderException)
        {
            // Redirect the caller to the leader.
        }
        catch (PlacementException refusal)
        {
            throw Reject(refusal.Message);
        }

        return RedirectToLeader();
    }

    // A member that knows no leader names the voters in turn, because a joiner has no other address.
    private Decided RedirectToLeader()
    {
        ShardMap map = member.Map;
        Member[] voters = [.. map.Voters];
        Member? next = member.Voter?.Leader is { } leader ? map.Find(leader)
            : voters.Length > 0 ? voters[Interlocked.Increment(ref _turn) % voters.Length]
            : null;
        return new Decided { Leader = next?.Address ?? "" };
    }

    private static RpcException Reject(string reason) => new(new Status(StatusCode.FailedPrecondition, reason));
}
