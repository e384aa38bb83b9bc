using Tsdb.Cluster.Consensus;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Tests.Simulation.Network;

namespace Tsdb.Cluster.Tests.Simulation.Voting;

/// <summary>One member's voter in <see cref="SimulatedRaft"/>.</summary>
internal sealed class SimulatedVoter(SimulatedRaft raft, Port port, LatestMap latest) : IVoter
{
    private volatile CancellationTokenSource _term = CreateCanceledSource();

    public Port Port => port;

    public bool IsStopped { get; private set; }

    public string Address => port.Address;

    /// <summary>The voter's latest term as leader; canceled once it learns that it has lost leadership.</summary>
    public CancellationTokenSource Term
    {
        get => _term;
        set => _term = value;
    }

    /// <summary>The newest map that the member knows.</summary>
    public LatestMap Latest => latest;

    /// <inheritdoc/>
    public ShardMap Committed => raft.IsOutdated(Address) ? ShardMap.Empty : latest.Value;

    /// <inheritdoc/>
    public MemberNumber? Leader => raft.LeaderSeenBy(Address) is { } leader
        ? latest.Value.Members.FirstOrDefault(member => member.Address == leader)?.Number
        : null;

    /// <inheritdoc/>
    public CancellationToken LeadershipToken => _term.Token;

    /// <inheritdoc/>
    public async Task<ShardMap> ProposeAsync(Func<ShardMap, ShardMap> change, CancellationToken cancellationToken)
    {
        CancellationToken leadership = LeadershipToken;
        while (!leadership.IsCancellationRequested)
        {
            await raft.DelayAsync();
            if (raft.TryCommit(this, change) is { } map)
            {
                latest.TryUpdate(map);
                return map;
            }

            // A deposed leader that has not noticed yet: block until its term is canceled.
            var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            using CancellationTokenRegistration registration = leadership.Register(ended.SetResult);
            await ended.Task.WaitAsync(cancellationToken);
        }

        throw new NotRaftLeaderException();
    }

    /// <inheritdoc/>
    public bool IsVoter(string memberAddress) => raft.ListVoters().Contains(memberAddress);

    /// <inheritdoc/>
    public Task<bool> AddAsync(string memberAddress, CancellationToken cancellationToken) => ChangeAsync(memberAddress, isVoter: true);

    /// <inheritdoc/>
    public Task<bool> RemoveAsync(string memberAddress, CancellationToken cancellationToken) => ChangeAsync(memberAddress, isVoter: false);

    /// <inheritdoc/>
    public Task RemoveOthersAsync(IEnumerable<string> kept, CancellationToken cancellationToken) =>
        Task.WhenAll(raft.ListVoters().Except([.. kept, Address]).Select(other => ChangeAsync(other, isVoter: false)));

    /// <inheritdoc/>
    public Task ResignAsync(CancellationToken cancellationToken)
    {
        raft.Resign(this);
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync()
    {
        IsStopped = true;
        raft.Resign(this); // the server may restart in the same process
        _term.Cancel();
        return ValueTask.CompletedTask;
    }

    private Task<bool> ChangeAsync(string memberAddress, bool isVoter)
    {
        raft.ChangeMembership(this, memberAddress, isVoter);
        return Task.FromResult(true);
    }

    private static CancellationTokenSource CreateCanceledSource()
    {
        var ended = new CancellationTokenSource();
        ended.Cancel();
        return ended;
    }
}
