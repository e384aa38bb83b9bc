using Google.Protobuf;
using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Consensus;
using Tsdb.Cluster.Joining;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Security;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Storage.Databases;
using Tsdb.Storage.StateFiles;
using Tsdb.Storage.StateFiles.Formats;

namespace Tsdb.Cluster.Membership;

/// <summary>Registers a member with the Raft leader at each start, and again when it starts or stops voting. Safe for concurrent use.</summary>
/// <param name="member">This member.</param>
/// <param name="commands">Calls the Raft leader.</param>
/// <param name="maps">The stored maps.</param>
/// <param name="files">The file system.</param>
/// <param name="logging">The logger factory.</param>
internal sealed partial class Registration(MemberContext member, ClusterCommands commands, StoredMaps maps, IFileSystem files, ILoggerFactory logging)
    : IAsyncDisposable
{
    private const string NumberFile = "member";

    private static readonly TimeSpan QuorumWait = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(10);

    private readonly ClusterDirectory _folder = new(files, member.Options.DataDirectory);
    private readonly FounderFence _fence = new(member, files);
    private Task _registering = Task.CompletedTask;
    private Task _following = Task.CompletedTask;
    private IVoter? _confirmed; // the voter that the Raft leader has in its configuration
    private volatile string? _rejectionReason;
    private volatile bool _isRegistered;
    private string? _address;

    /// <summary>Runs the Raft voter.</summary>
    public LocalVoter Voter => LazyInitializer.EnsureInitialized(ref field, () => new LocalVoter(member, maps, _fence, files, logging));

    /// <summary>Knows whether this node was removed.</summary>
    public Removal Removal { get; } = new(member, files);

    /// <summary>True once the Raft leader has accepted this process. Until then the node neither accepts nor acknowledges writes.</summary>
    public bool IsRegistered => _isRegistered;

    /// <summary>Why this process is not, or no longer, a member; null if it is one or may become one.</summary>
    public string? RejectionReason => member.Map switch
    {
        _ when Removal.IsKnown => Removal.Reason,
        _ when _rejectionReason is { } refusal => refusal,
        var map when _isRegistered && member.SelfIn(map) is { } self && self.Address != _address =>
            $"A copy of this data directory was started at {self.Address} while this node was unreachable, and has replaced it.",
        _ => _fence.Reason,
    };

    /// <summary>Registers. A member that finds no quorum continues with its last map, so that it serves reads, and registers in the background.</summary>
    /// <param name="stopping">Cancels the background work.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The map to start with, including the settings.</returns>
    /// <exception cref="ClusterException">This node was removed, the Raft leader rejects it, or the node to join runs too old a release.</exception>
    public async Task<ShardMap> StartAsync(CancellationToken stopping, CancellationToken cancellationToken)
    {
        string? stored = _folder.TryRead(NumberFile);
        bool isFounder = stored is null && member.Options.Join is null;
        _fence.Open(isFounder);
        await member.Peers.ThrowIfAnyIsTooOldAsync(stored is null && member.Options.Join is { } seed ? [seed] : []).ConfigureAwait(false);
        member.Latest.TryUpdate(maps.Last);
        Removal.ThrowIfRemoved();
        await Voter.OpenAsync(isFounder, cancellationToken).ConfigureAwait(false);
        Task<ShardMap> registering = RegisterAsync(uint.TryParse(stored, out uint number) ? number : 0, stopping);
        _registering = registering;
        for (TimeSpan wait = QuorumWait; ; wait = LogInterval)
        {
            await ((Task)registering).WaitAsync(wait, member.Time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
            Removal.ThrowIfRemoved();
            if (registering.IsCompleted)
            {
                return await registering.ConfigureAwait(false);
            }

            if (stored is not null && Voter.Known is var local && (Voter.Current is not null || !local.Settings.IsEmpty) && member.SelfIn(local) is not null)
            {
                return local;
            }

            LogWaiting(member.Log, member.Leader.LastFailure is { Length: > 0 } failure ? failure : "The Raft leader has not replied yet.");
        }
    }

    /// <summary>Stores the map, and starts or stops voting as it says, in the background. Called periodically by one thread, once registered.</summary>
    /// <returns>A completed task, with the failure of the previous attempt if there was one.</returns>
    public Task FollowMapAsync(CancellationToken stopping) =>
        _following.IsCompleted ? Interlocked.Exchange(ref _following, Task.Run(() => VoteAsync(stopping), CancellationToken.None)) : Task.CompletedTask;

    /// <summary>Stops voting if this node was removed, or another cluster claims it, so that it helps no second cluster to a quorum.</summary>
    public ValueTask YieldAsync()
    {
        Removal.RecordIfKnown();
        return Removal.IsKnown || _fence.IsContested ? Voter.DisposeAsync() : ValueTask.CompletedTask;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _following.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _registering.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Voter.DisposeAsync().ConfigureAwait(false);
    }

    private async Task<ShardMap> RegisterAsync(uint number, CancellationToken stopping)
    {
        var joining = new JoinMember
        {
            Id = member.Node.Identity.Id.ToString(),
            Address = _address = member.Node.Local.ClusterAddress!.Authority,
            ClientAddress = $"{member.Node.Local.ClientAddress}",
            Zone = member.Options.Zone,
            Role = (uint)(member.Options.IsWitness ? MemberRole.Witness : MemberRole.Data),
            Version = member.Options.Version,
            Number = number,
            Settings = { SettingMessages.Of(member.Options.Settings) },
        };
        try
        {
            // Members that a forced recovery has removed together may still have a quorum of their own, whose leader would accept this node.
            await Removal.AskMembersAsync().WaitAsync(stopping).ConfigureAwait(false);
            Removal.ThrowIfRemoved();
            JoinGroupMember? grouped = number == 0 ? FindGroupRequest(joining) : null;
            ShardMap map = await commands.ProposeAsync(
                (leader, options) => grouped is null ? leader.JoinAsync(joining, options) : leader.JoinGroupAsync(grouped, options), stopping)
                .ConfigureAwait(false);
            Member self = member.SelfIn(map)!;
            if (number == 0)
            {
                maps.Save(map); // first, because a node that has its number starts without --cluster-join
            }

            if (self.Number.Value != number)
            {
                _folder.Write(NumberFile, $"{self.Number.Value}\n");
            }

            new PendingJoin(files, member.Options.DataDirectory).End();
            await VoteAsync(stopping).ConfigureAwait(false);
            _isRegistered = true;
            return map;
        }
        catch (Exception refusal) when (refusal is TsdbException or IOException)
        {
            _rejectionReason = refusal.Message;
            if (refusal.Message == MemberChanges.RemovedMessage)
            {
                // A Raft leader whose log was reverted to before this node's join says the same, so only the members' rejections are stored.
                await Removal.AskMembersAsync().ConfigureAwait(false);
            }

            throw;
        }
    }

    // Null for a plain join.
    private JoinGroupMember? FindGroupRequest(JoinMember joining)
    {
        string directory = member.Options.DataDirectory;
        new StateFileVerifier(files, directory).Require(file => file.Name == ShardsFile.Name);
        var restored = ShardsFile.TryRead(files, directory);
        bool hasData = files.FileExists(Path.Combine(directory, "MANIFEST"));
        return (member.Options.Group ?? restored?.Group) is not { } group ? null : new JoinGroupMember
        {
            Member = joining,
            Group = group,
            HasData = hasData,
            Restored = restored is null ? ByteString.Empty : ByteString.CopyFrom(restored.Shards.ToBytes()),
            LabelsDatabases = restored?.LabelsDatabases ?? (!hasData || DatabaseFile.AreLabelsIn(files, directory)),
            UnifiesDefault = restored?.UnifiesDefault ?? (!hasData || UnifiedFile.IsIn(files, directory)),
        };
    }

    // Also for an existing voter, which may have moved.
    private async Task VoteAsync(CancellationToken stopping)
    {
        ShardMap map = member.Node.Settings.Map;
        await Voter.AdoptAsync(map, stopping).ConfigureAwait(false);

        // A member that sees no leader may have missed that it was demoted and promoted again.
        if (Voter.Current is { } voter && member.SelfIn(map) is { } self
            && (voter != _confirmed || !self.IsVoter || (map.IsSharded && voter.Leader is null && map.Voters.Count() > 2)))
        {
            var vote = new VoteMember { Member = self.Number.Value, Generation = map.Generation };
            ShardMap decided = await commands.ProposeAsync((leader, options) => leader.VoteAsync(vote, options), stopping).ConfigureAwait(false);
            await Voter.ConfirmAsync(decided).ConfigureAwait(false);
            _confirmed = voter;
        }
    }

    [LoggerMessage(21, LogLevel.Warning, "This node cannot join its cluster yet, and keeps trying. {Reason}")]
    private static partial void LogWaiting(ILogger logger, string reason);
}
