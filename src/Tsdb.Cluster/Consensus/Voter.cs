using System.Net;
using DotNext.IO.Log;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using DotNext.Net.Security;
using Tsdb.Cluster.Placement;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;

namespace Tsdb.Cluster.Consensus;

/// <summary>A voting member: decides shard maps with the others by Raft, as DotNext.Net.Cluster has it.</summary>
internal sealed class Voter : IVoter
{
    // A leader that is silent for this long is replaced: long enough for a busy machine, short enough for writes to go on within four seconds.
    private const int ShortestSilenceMs = 1000;
    private const int LongestSilenceMs = 1600;

    // Others sync before they answer. Who votes waits for the answers of all, so one that is silent has to be given up before the vote is over.
    private static readonly TimeSpan SlowestAnswer = TimeSpan.FromMilliseconds(800);
    private static readonly TimeSpan SlowestConnection = TimeSpan.FromMilliseconds(400);

    private readonly LatestMap _latest;
    private readonly VoterStorage _voters;
    private readonly MapStateMachine _state;
    private readonly SyncedLog _log;
    private readonly RaftCluster _cluster;
    private readonly SemaphoreSlim _deciding = new(1); // one map at a time, as each is made from the one before

    private Voter(VoterOptions options, LatestMap latest, IFileSystem files)
    {
        _latest = latest;
        files.CreateDirectory(options.Folder);
        _voters = new VoterStorage(Path.Combine(options.Folder, "voters"));
        _state = new MapStateMachine(new MapSnapshotFile(options.Folder, files), _voters, latest);
        _log = new SyncedLog(
            new()
            {
                Location = Path.Combine(options.Folder, "log"),
                ChunkSize = 1 << 20,
                MemoryManagement = WriteAheadLog.MemoryManagementStrategy.PrivateMemory, // a full disk is an error then, and not the end of the process
                HashAlgorithm = WriteAheadLog.IntegrityHashAlgorithm.XxHash3,
            },
            _state)
        {
            ConfigurationStorage = _voters,
        };
        _cluster = new RaftCluster(new RaftCluster.TcpConfiguration(options.Listen)
        {
            PublicEndPoint = VoterAddress.Of(options.MemberAddress),
            ColdStart = options.IsFirst,
            ConfigurationStorage = _voters,
            LowerElectionTimeout = ShortestSilenceMs,
            UpperElectionTimeout = LongestSilenceMs,
            RequestTimeout = SlowestAnswer,
            ConnectTimeout = SlowestConnection,
            SslOptions = new SslOptions { ServerOptions = options.ServerTls, ClientOptions = options.ClientTls },
            LoggerFactory = options.LoggerFactory,
        })
        {
            AuditTrail = _log,
        };
    }

    /// <inheritdoc/>
    public MemberNumber? Leader =>
        _cluster.Leader?.EndPoint is { } leader ? _latest.Value.Members.FirstOrDefault(member => VoterAddress.Of(member.Address).Equals(leader))?.Number : null;

    /// <inheritdoc/>
    public CancellationToken Leading => _cluster.LeadershipToken;

    /// <inheritdoc/>
    public ShardMap Committed => _state.Map;

    /// <summary>The voting addresses of the members that vote.</summary>
    public IEnumerable<EndPoint> Voters => _cluster.Members.Select(member => member.EndPoint);

    /// <summary>Opens the log and begins to vote, or to wait until the leader adds this member.</summary>
    /// <param name="options">How.</param>
    /// <param name="latest">Is told each map that was decided.</param>
    /// <param name="files">The disk.</param>
    /// <param name="cancellationToken">Ends the start.</param>
    /// <exception cref="CorruptionException">The log is damaged.</exception>
    public static async Task<Voter> StartAsync(VoterOptions options, LatestMap latest, IFileSystem files, CancellationToken cancellationToken)
    {
        Voter? voter = null;
        try
        {
            voter = new Voter(options, latest, files);
            await voter._log.InitializeAsync(cancellationToken).ConfigureAwait(false); // first, as it may say anew who votes
            await new OwnAddress(options.Folder, files).ChangeAsync(options.MemberAddress, voter._voters, cancellationToken).ConfigureAwait(false);
            await voter._cluster.StartAsync(cancellationToken).ConfigureAwait(false);
            return voter;
        }
        catch (Exception error)
        {
            if (voter is not null)
            {
                await voter.DisposeAsync().ConfigureAwait(false);
            }

            if (error is IntegrityException)
            {
                string detail = $"{error.GetBaseException().Message} Other members have what was decided: this one can join again with an empty folder.";
                throw new CorruptionException(options.Folder, 0, detail);
            }

            throw;
        }
    }

    /// <summary>Finds out why the log takes nothing more; null while it does.</summary>
    public async Task<Exception?> FindFailureAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (_log.LastEntryIndex is > 0 and var last)
            {
                using WriteAheadLog.LogEntryReader entry = await _log.ReadAsync(last, last, cancellationToken).ConfigureAwait(false);
            }

            return null;
        }
        catch (WriteAheadLog.InternalException failure)
        {
            return failure;
        }
    }

    /// <inheritdoc/>
    public async Task<ShardMap> DecideAsync(Func<ShardMap, ShardMap> change, CancellationToken cancellationToken)
    {
        await _deciding.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            while (true)
            {
                if (Leading.IsCancellationRequested)
                {
                    throw new NotLeadingException();
                }

                // What earlier leaders decided counts, too.
                await _log.WaitForApplyAsync(_log.LastCommittedEntryIndex, cancellationToken).ConfigureAwait(false);
                ShardMap map = _state.Map;
                ShardMap next = change(map);
                if (ReferenceEquals(next, map))
                {
                    return map;
                }

                next = next with { Version = map.Version + 1 };
                if (await TryDecideAsync(next, cancellationToken).ConfigureAwait(false))
                {
                    return next;
                }
            }
        }
        finally
        {
            _deciding.Release();
        }
    }

    /// <inheritdoc/>
    public bool IsVoter(string memberAddress) => Voters.Contains(VoterAddress.Of(memberAddress));

    /// <inheritdoc/>
    public async Task<bool> AddAsync(string memberAddress, CancellationToken cancellationToken)
    {
        EndPoint added = VoterAddress.Of(memberAddress);
        return Voters.Contains(added)
            || (await LeadAsync(() => _cluster.AddMemberAsync(added, cancellationToken)).ConfigureAwait(false)
                && await IsCountedAsync(added, votes: true, cancellationToken).ConfigureAwait(false));
    }

    /// <inheritdoc/>
    public async Task ForgetMovedAsync(IEnumerable<string> memberAddresses, CancellationToken cancellationToken)
    {
        foreach (EndPoint moved in Voters.Except(memberAddresses.Select(VoterAddress.Of)).ToArray())
        {
            await RemoveAsync(moved, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public Task<bool> RemoveAsync(string memberAddress, CancellationToken cancellationToken) =>
        RemoveAsync(VoterAddress.Of(memberAddress), cancellationToken);

    /// <inheritdoc/>
    public async Task ResignAsync(CancellationToken cancellationToken)
    {
        if (Leading.IsCancellationRequested)
        {
            return; // the library would let whoever leads resign
        }

        // Each member waits as long before every election, so this one could win all of them: it only votes until another one leads.
        await ((ICluster)_cluster).ResignAsync(cancellationToken).ConfigureAwait(false);
        await _cluster.EnableStandbyModeAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            while (_cluster.Leader is null)
            {
                await Task.Delay(5, cancellationToken).ConfigureAwait(false);
            }
        }
        finally
        {
            await _cluster.RevertToNormalModeAsync(CancellationToken.None).ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _cluster.StopAsync(CancellationToken.None).ConfigureAwait(false);
        await _cluster.DisposeAsync().ConfigureAwait(false);
        await _log.DisposeAsync().ConfigureAwait(false);
        _voters.Dispose();
        _deciding.Dispose();
    }

    // Asked to remove somebody who does not vote, the library would refuse each later change of the voters.
    private async Task<bool> RemoveAsync(EndPoint voter, CancellationToken cancellationToken) => Voters.Contains(voter)
        && await LeadAsync(() => _cluster.RemoveMemberAsync(voter, cancellationToken)).ConfigureAwait(false)
        && await IsCountedAsync(voter, votes: false, cancellationToken).ConfigureAwait(false);

    // The library counts a change of the voters a moment after it was decided. Waiting for it lets the next change see it.
    private async Task<bool> IsCountedAsync(EndPoint voter, bool votes, CancellationToken cancellationToken)
    {
        while (Voters.Contains(voter) != votes)
        {
            await Task.Delay(5, cancellationToken).ConfigureAwait(false);
        }

        return true;
    }

    private async Task<bool> TryDecideAsync(ShardMap map, CancellationToken cancellationToken)
    {
        var decision = new Decision();
        var entry = new BinaryLogEntry { Term = _cluster.AuditTrail.Term, Content = ShardMapFormat.Write(map), Context = decision };
        await LeadAsync(async () =>
        {
            await _cluster.ReplicateAsync(entry, cancellationToken).ConfigureAwait(false);
            return true;
        }).ConfigureAwait(false);
        return decision.IsTaken;
    }

    private static async Task<bool> LeadAsync(Func<Task<bool>> action)
    {
        try
        {
            return await action().ConfigureAwait(false);
        }
        catch (NotLeaderException error)
        {
            throw new NotLeadingException(error);
        }
    }
}
