using Tsdb.Cluster.Consensus;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Tests.Simulation.Network;
using Tsdb.Model.Files;

namespace Tsdb.Cluster.Tests.Simulation.Voting;

/// <summary>
/// An in-memory model of Raft: one history of maps, and at most one leader that reaches a quorum. A deposed leader learns of its replacement with a delay. Safe
/// for concurrent use.
/// </summary>
internal sealed class SimulatedRaft : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MinElectionTimeout = TimeSpan.FromMilliseconds(500);

    private readonly SimulatedNetwork _network;
    private readonly Random _random;
    private readonly ITimer _timer;
    private readonly Lock _gate = new(); // guards all fields
    private readonly HashSet<string> _voters = [];
    private readonly Dictionary<string, ShardMap> _known = []; // each voter's persisted map
    private readonly Dictionary<string, SimulatedVoter> _running = [];
    private readonly List<ShardMap> _history = [ShardMap.Empty];
    private readonly HashSet<string> _outdated = []; // voters that still have the log from before a forced recovery
    private ShardMap _committed = ShardMap.Empty; // in the current log
    private SimulatedVoter? _leader;
    private long _electionAt;

    public SimulatedRaft(SimulatedNetwork network, int seed)
    {
        _network = network;
        _random = new Random(seed);
        _timer = network.Time.CreateTimer(_ => Tick(), null, Interval, Interval);
    }

    /// <summary>All committed maps, in order.</summary>
    public IReadOnlyList<ShardMap> History
    {
        get
        {
            lock (_gate)
            {
                return [.. _history];
            }
        }
    }

    /// <summary>The last committed map.</summary>
    public ShardMap Newest
    {
        get
        {
            lock (_gate)
            {
                return _history[^1];
            }
        }
    }

    /// <summary>The Raft leader; null while there is none, or if a voter cannot reach it.</summary>
    public string? LeaderSeenBy(string voter)
    {
        lock (_gate)
        {
            return _leader is { } leader && _voters.Contains(voter) && _network.IsConnected(leader.Address, voter) ? leader.Address : null;
        }
    }

    /// <summary>Starts a voter with its persisted map.</summary>
    public IVoter Start(VoterOptions options, LatestMap latest, IFileSystem files)
    {
        bool isNew = !files.DirectoryExists(options.DirectoryPath);
        files.CreateDirectory(options.DirectoryPath); // marks the member as a voter
        files.SyncDirectory(Path.GetDirectoryName(options.DirectoryPath)!);
        string address = options.MemberAddress;
        var voter = new SimulatedVoter(this, _network.Find(address)!, latest);
        ShardMap known;
        lock (_gate)
        {
            if (options.IsFounder && isNew)
            {
                _outdated.UnionWith(_running.Keys);
                _voters.Clear();
                _voters.Add(address);
                _committed = ShardMap.Empty;
            }

            _ = isNew && _outdated.Remove(address);

            _running[address] = voter;
            known = _known.GetValueOrDefault(address, ShardMap.Empty);
        }

        latest.TryUpdate(known);
        return voter;
    }

    /// <summary>Returns the addresses in the Raft configuration.</summary>
    public string[] ListVoters()
    {
        lock (_gate)
        {
            return [.. _voters];
        }
    }

    /// <summary>Returns true if a voter's log is from before a forced recovery.</summary>
    public bool IsOutdated(string address)
    {
        lock (_gate)
        {
            return _outdated.Contains(address);
        }
    }

    /// <summary>Adds or removes a voter.</summary>
    public void ChangeMembership(SimulatedVoter leader, string address, bool isVoter)
    {
        lock (_gate)
        {
            _ = !IsLeader(leader) ? throw new NotRaftLeaderException() : isVoter ? _voters.Add(address) : _voters.Remove(address);
        }
    }

    /// <summary>Commits a map; null if the voter is not the actual leader.</summary>
    public ShardMap? TryCommit(SimulatedVoter voter, Func<ShardMap, ShardMap> change)
    {
        lock (_gate)
        {
            if (!IsLeader(voter))
            {
                return null;
            }

            ShardMap next = change(_committed);
            if (!ReferenceEquals(next, _committed))
            {
                _history.Add(_committed = next with { Version = _committed.VersionOfSuccessor(next) });
                Replicate();
            }

            return _history[^1];
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _timer.Dispose();

    /// <summary>Completes after a random message latency.</summary>
    public Task DelayAsync()
    {
        var done = new TaskCompletionSource();
        _network.AfterLatency(done.SetResult);
        return done.Task;
    }

    /// <summary>Steps down if this voter is the leader.</summary>
    public void Resign(SimulatedVoter voter)
    {
        lock (_gate)
        {
            if (voter == _leader)
            {
                EndTerm(voter);
            }
        }
    }

    // Ends the term. The deposed leader may notice before or after the next election.
    private void EndTerm(SimulatedVoter leader)
    {
        CancellationTokenSource term = leader.Term;
        _network.After(MinElectionTimeout * 2 * _random.NextDouble(), term.Cancel);
        _leader = null;
        _electionAt = _network.Time.GetTimestamp()
            + (long)(MinElectionTimeout.TotalSeconds * (1 + _random.NextDouble()) * _network.Time.TimestampFrequency);
    }

    private bool IsLeader(SimulatedVoter voter) => voter == _leader && !voter.Port.IsDead && HasMajority(voter.Address);

    private bool HasMajority(string address) =>
        IsRunning(address) && 2 * _voters.Count(other => IsRunning(other) && _network.IsConnected(address, other)) > _voters.Count;

    private bool IsRunning(string address) => _running.GetValueOrDefault(address) is { Port.IsDead: false, IsStopped: false } && !_outdated.Contains(address);

    private void Tick()
    {
        lock (_gate)
        {
            if (_leader is { } leader && !IsLeader(leader))
            {
                EndTerm(leader);
            }
            else if (_leader is null && _network.Time.GetTimestamp() >= _electionAt)
            {
                string[] candidates = [.. _voters.Order(StringComparer.Ordinal).Where(HasMajority)];
                if (candidates.Length > 0)
                {
                    _leader = _running[candidates[_random.Next(candidates.Length)]];
                    _leader.Term = new CancellationTokenSource();
                }
            }

            Replicate();
        }
    }

    // Delivers the newest committed map to the voters that the leader can reach.
    private void Replicate()
    {
        ShardMap map = _history[^1];
        foreach ((string address, SimulatedVoter voter) in _running)
        {
            if (_leader is { } leader && _voters.Contains(address) && _known.GetValueOrDefault(address) != map && _network.IsConnected(leader.Address, address))
            {
                _known[address] = map;
                _network.AfterLatency(() => voter.Latest.TryUpdate(map));
            }
        }
    }
}
