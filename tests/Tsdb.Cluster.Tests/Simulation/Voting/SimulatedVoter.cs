using Tsdb.Cluster.Consensus;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Tests.Simulation.Network;

namespace Tsdb.Cluster.Tests.Simulation.Voting;

/// <summary>One member's part in <see cref="SimulatedVotes"/>.</summary>
internal sealed class SimulatedVoter(SimulatedVotes votes, Port port, LatestMap latest) : IVoter
{
    private volatile CancellationTokenSource _term = Ended();

    /// <summary>The process.</summary>
    public Port Port => port;

    /// <summary>Where the member is reached.</summary>
    public string Address => port.Address;

    /// <summary>The last time that it led, cancelled when it knows that this is over.</summary>
    public CancellationTokenSource Term
    {
        get => _term;
        set => _term = value;
    }

    /// <summary>What the member knows.</summary>
    public LatestMap Latest => latest;

    /// <inheritdoc/>
    public ShardMap Committed => latest.Value;

    /// <inheritdoc/>
    public MemberNumber? Leader => votes.LeaderSeenBy(Address) is { } leader
        ? latest.Value.Members.FirstOrDefault(member => member.Address == leader)?.Number
        : null;

    /// <inheritdoc/>
    public CancellationToken LeadershipToken => _term.Token;

    /// <inheritdoc/>
    public async Task<ShardMap> ProposeAsync(Func<ShardMap, ShardMap> change, CancellationToken cancellationToken)
    {
        CancellationToken leading = LeadershipToken;
        while (!leading.IsCancellationRequested)
        {
            await votes.PauseAsync();
            if (votes.TryDecide(this, change) is { } map)
            {
                latest.TryUpdate(map);
                return map;
            }

            // It still thinks that it leads, and asks others who do not answer.
            var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            using CancellationTokenRegistration registration = leading.Register(ended.SetResult);
            await ended.Task.WaitAsync(cancellationToken);
        }

        throw new NotRaftLeaderException();
    }

    /// <inheritdoc/>
    public bool IsVoter(string memberAddress) => false; // adding one again does no harm here

    /// <inheritdoc/>
    public Task<bool> AddAsync(string memberAddress, CancellationToken cancellationToken) => ChangeAsync(memberAddress, isVoter: true);

    /// <inheritdoc/>
    public Task<bool> RemoveAsync(string memberAddress, CancellationToken cancellationToken) => ChangeAsync(memberAddress, isVoter: false);

    /// <inheritdoc/>
    public Task RemoveMovedAsync(IEnumerable<string> memberAddresses, CancellationToken cancellationToken) => Task.CompletedTask; // nobody moves

    /// <inheritdoc/>
    public Task ResignAsync(CancellationToken cancellationToken)
    {
        votes.Resign(this);
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync()
    {
        votes.Resign(this); // the server may begin anew in the same process
        _term.Cancel();
        return ValueTask.CompletedTask;
    }

    private Task<bool> ChangeAsync(string memberAddress, bool isVoter)
    {
        votes.Change(this, memberAddress, isVoter);
        return Task.FromResult(true);
    }

    private static CancellationTokenSource Ended()
    {
        var ended = new CancellationTokenSource();
        ended.Cancel();
        return ended;
    }
}
