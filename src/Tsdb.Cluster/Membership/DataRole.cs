using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Following;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Repair;
using Tsdb.Cluster.Security;
using Tsdb.Embedded;
using Tsdb.Storage.Threads;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Cluster.Membership;

/// <summary>
/// Makes a data node the primary or a replica according to the shard map, and reports its state to other nodes. Steps must not run concurrently.
/// </summary>
/// <param name="member">This member.</param>
/// <param name="replica">The local replica.</param>
/// <param name="repair">Repairs corrupt blocks.</param>
/// <param name="reserve">Watches the disk space.</param>
/// <param name="wake">Requests a step.</param>
internal sealed partial class DataRole(MemberContext member, Replica replica, ReplicaRepair repair, DiskReserve reserve, Action wake)
{
    private const int TermsPerEpochBits = 16;

    private static readonly TimeSpan SaveInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ShedInterval = TimeSpan.FromSeconds(5);

    private volatile StorageWatch? _storage;
    private volatile Candidacy? _candidacy;
    private volatile PrimaryTerm? _term;
    private volatile StrongBox<long>? _stepStarted; // set during a step; a stalled disk blocks the step, and with it the storage polls
    private volatile string? _leadFailure;
    private Task _saving = Task.CompletedTask;
    private long _savedAt;
    private uint _epoch; // of the last step

    /// <summary>The current term; null unless this node serves as the primary.</summary>
    public PrimaryTerm? Term => _term;

    /// <summary>Why this node lacks data that it acknowledged; null if it does not.</summary>
    public string? Corruption => replica.Roles.Current switch
    {
        { DataLoss: { } loss } => loss,
        { IsTruncating: true } => "it is truncating its divergent WAL tail",
        _ => repair.PendingCorruption,
    };

    /// <summary>Why the storage rejects writes; null if it is healthy.</summary>
    public string? Outage => _storage?.Outage ?? _leadFailure
        ?? (_stepStarted is { } started && member.Time.GetElapsedTime(started.Value) > StorageWatch.StallTimeout ? "The disk has stalled." : null);

    /// <summary>True if the disk has no room for samples. Without an <see cref="Outage"/>, it has room for deletions.</summary>
    public bool IsFull => reserve.IsFull || _storage is { IsOutOfSpace: true };

    /// <summary>Completes when no save of the role file is in flight.</summary>
    public Task Saving => _saving;

    /// <summary>Returns the first term of an epoch, which exceeds every term of the earlier ones.</summary>
    public static ulong FirstTermOf(uint epoch) => (ulong)epoch << TermsPerEpochBits;

    /// <summary>Attaches the open database.</summary>
    public void Begin(TimeSeriesDatabase database)
    {
        // Release 0.2.0 used the epoch itself as the term, so its later terms would compare as older than earlier ones of an upgraded node.
        replica.Roles.Change(role => role.Term >> TermsPerEpochBits == 0 ? role with { Term = role.Term << TermsPerEpochBits } : role);
        replica.Start(database);
        _storage = new StorageWatch(database.Storage, member.Time);
        reserve.IsWalBlocked = () => _storage.IsOutOfSpace && database.Storage.WriteFailure is not null;
        database.Storage.Compaction.Decider.IsDiskFull = () => IsFull;
    }

    /// <summary>Describes this node for a status probe.</summary>
    public MemberState Describe()
    {
        NodeRole? role = replica.Roles.Current;
        (string? corruption, string? outage) = (Corruption, Outage);
        var state = new MemberState
        {
            Epoch = member.Group.Epoch,
            MapVersion = member.Map.Version,
            Phase = replica.IsResyncing ? Phase.Resyncing : replica.Wal is null ? Phase.Opening : replica.IsPrimary ? Phase.Primary : Phase.Replica,
            ResyncObstacle = replica.ResyncObstacle ?? "",
            Fault = corruption is not null ? Fault.Corruption : outage is not null ? Fault.Outage : Fault.None,
            FaultReason = corruption ?? outage ?? repair.UnrepairableCorruption ?? "",
            Position = role is null ? null : FindPosition(role),
            IsConsistent = role is { IsCatchingUp: false },
            IsCurrent = replica.IsVerified,
            Successor = _candidacy?.Successor?.Number.Value ?? 0,
            IsFull = IsFull,
        };
        if (reserve.SpareBytes is { } spareBytes)
        {
            state.SpareBytes = spareBytes;
        }

        return state;
    }

    /// <summary>Moves this node toward the role that a map assigns to it.</summary>
    public async Task StepAsync(GroupView group)
    {
        _stepStarted = new StrongBox<long>(member.Time.GetTimestamp());
        try
        {
            await AssumeRoleAsync(group).ConfigureAwait(false);
            _leadFailure = null;
        }
        catch (IOException failure) when (member.IsPrimaryIn(group))
        {
            _leadFailure = failure.Message; // so that the Raft leader chooses another node
            throw;
        }
        finally
        {
            _stepStarted = null;
        }
    }

    /// <summary>Frees the WAL while the disk is full, which otherwise only further samples would. Runs until canceled.</summary>
    public Task ShedWalAsync(CancellationToken stopping) => new BackgroundLoop("wal_shedding", ShedInterval, member.Time).RunAsync(
        () =>
        {
            replica.ShedsHistory = IsFull && !replica.HasOutOfSyncPeer();
            bool isSettled = replica.IsVerified || (reserve.IsHalfSpent && _storage is not null); // a truncation may need the WAL
            return IsFull && isSettled ? replica.ShedWalAsync(stopping) : Task.CompletedTask;
        },
        onFailure: _ => { }, // the storage logs it
        stopping);

    /// <summary>Makes this node neither primary nor replica.</summary>
    public Task SuspendAsync()
    {
        (_term, _candidacy) = (null, null);
        return replica.SuspendAsync();
    }

    /// <summary>Accepts this node's data as it is, for a forced recovery.</summary>
    public void AcceptLoss()
    {
        replica.Roles.Change(role => role with { DataLoss = null, IsTruncating = false, IsCatchingUp = false, NeedsResync = false, IsForced = true });
        replica.MarkCaughtUp();
    }

    private ReplicaPosition? FindPosition(NodeRole role)
    {
        NodeId node = member.Node.Identity.Id;
        WalMapping? last = !role.OwnsSource(node) ? replica.Applied ?? (role.Trail is [.., var mapping] ? mapping : null)
            : replica.Wal is { } wal ? new WalMapping(role.OwnWalId(node), wal.Ends, Own: []) { IsOwn = true, Committed = role.Committed }
            : null;
        return last is null ? null : new ReplicaPosition
        {
            Log = last.Source,
            Places = { last.Theirs.Select(Messages.ToMessage) },
            Term = last.Term > 0 ? last.Term : role.Term,
            IsOwn = last.IsOwn,
            Committed = { (last.Committed ?? []).Select(Messages.ToMessage) },
        };
    }

    private async Task AssumeRoleAsync(GroupView group)
    {
        _storage!.Poll();

        // In an epoch that this node has missed, another node may have been the primary, in a later term than the current one.
        bool hasMissedEpoch = group.Epoch > _epoch + 1;
        _epoch = group.Epoch;
        if (!member.IsPrimaryIn(group) || ((hasMissedEpoch || replica.Role.DataLoss is not null) && group.Replicas.Any()))
        {
            (_term, _candidacy) = (null, null);
            replica.StepDown();
        }

        if (member.IsPrimaryIn(group))
        {
            await LeadAsync(group).ConfigureAwait(false);
        }
        else if (reserve.IsHalfSpent && !group.IsInSync(member.SelfIn(group.Map)!) && member.Peers.StateOf(group.Primary!.Url) is { IsFull: false })
        {
            await replica.SuspendAsync().ConfigureAwait(false); // the samples that the others accept would take the rest, which a restart needs
        }
        else if (group.Primary is { } primary && Outage is null)
        {
            await replica.FollowAsync(primary.Url).ConfigureAwait(false);
            if (replica.Role is { DataLoss: { } loss, NeedsResync: false } && !member.Peers.IsDown(primary.Url)
                && member.Peers.Find(primary.Url)?.Last is { Member: null or { Phase: Phase.Primary } })
            {
                replica.RequestResync(loss); // not earlier: without a primary, this data is better than none
            }
        }
    }

    private async Task LeadAsync(GroupView group)
    {
        if (_term is null && await MayServeAsync(group).ConfigureAwait(false))
        {
            var term = new PrimaryTerm(member, replica.Source.Database.Storage.Log, wake);
            await replica.BecomePrimaryAsync(role => AsPrimary(role, group.Epoch), term.Replicas).ConfigureAwait(false);
            (_term, _candidacy) = (term, null);
            LogPrimary(member.Log, group.Epoch);
        }

        if (_term is { } current)
        {
            current.Maintain(group, IsFull);
            SaveProgress(current);
        }
    }

    private async Task<bool> MayServeAsync(GroupView group)
    {
        await replica.SuspendAsync().ConfigureAwait(false);
        if (!group.Replicas.Any())
        {
            return true; // like a single server, it continues with the data it has
        }

        if (replica.Role is { DataLoss: not null } or { IsTruncating: true })
        {
            return false;
        }

        if (replica.IsVerified && replica.Role.IsForced)
        {
            return true;
        }

        Candidacy candidacy = _candidacy ??= new Candidacy(member);
        Member? known = candidacy.Successor;
        bool mayServe = await candidacy.MayServeAsync(group, Describe()).ConfigureAwait(false);
        if (candidacy.Successor is { } successor && successor != known)
        {
            LogBehind(member.Log, successor.Number.Value, successor.Address);
        }

        return mayServe && member.IsPrimaryIn(member.Group);
    }

    private NodeRole AsPrimary(NodeRole role, uint epoch) => new()
    {
        Term = Math.Max(FirstTermOf(epoch), role.Term + 1), // a primary that is reelected after a restart may see the same epoch
        Log = NodeId.Create().ToString(),
        Trail = role.Trail,
        DirectoryId = role.DirectoryId,
        LostFiles = role.LostFiles,
        IsForced = role.IsForced,
        TookOver = member.Time.GetUtcNow(),
    };

    private void SaveProgress(PrimaryTerm term)
    {
        WalPosition[] ends = replica.Source.Database.Storage.Log.Ends;
        IReadOnlyList<WalPosition>? committed = term.Replicas.Committed;
        bool isSaved = ends.SequenceEqual(replica.Role.Synced ?? []) && committed == replica.Role.Committed;
        if (!isSaved && Outage is null && _saving.IsCompleted && member.Time.GetElapsedTime(_savedAt) >= SaveInterval)
        {
            // In the background, since a stalled disk must not stop the steps. If it fails, the stored values remain lower bounds.
            _savedAt = member.Time.GetTimestamp();
            string? log = replica.Role.Log;
            _saving = Task.Run(() => replica.Roles.Change(role => role.Log == log ? role with { Synced = ends, Committed = committed } : role));
        }
    }

    [LoggerMessage(1, LogLevel.Information, "This node is the primary from epoch {Epoch} on")]
    private static partial void LogPrimary(ILogger logger, uint epoch);

    [LoggerMessage(5, LogLevel.Warning, "This node was named primary, but member {Number} at {Address} holds more of the WAL; handing over to it")]
    private static partial void LogBehind(ILogger logger, int number, string address);
}
