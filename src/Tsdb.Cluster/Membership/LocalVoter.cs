using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Consensus;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Security;
using Tsdb.Model.Files;
using Tsdb.Storage.StateFiles;

namespace Tsdb.Cluster.Membership;

/// <summary>Starts and stops this member's Raft voter, and keeps its log and its stored map in one generation. Safe for concurrent use.</summary>
/// <param name="member">This member.</param>
/// <param name="maps">The stored maps.</param>
/// <param name="fence">Notified when a Raft peer connects.</param>
/// <param name="files">The file system.</param>
/// <param name="logging">The logger factory.</param>
internal sealed class LocalVoter(MemberContext member, StoredMaps maps, FounderFence fence, IFileSystem files, ILoggerFactory logging) : IAsyncDisposable
{
    private readonly string _directory = new ClusterDirectory(files, member.Options.DataDirectory).PathOf("votes");
    private readonly ClusterInventory _inventory = new(files, member.Options.DataDirectory);
    private readonly SemaphoreSlim _changing = new(1); // its wait handle is never used, so it needs no disposal
    private CancellationTokenSource _stopDuties = new(); // likewise
    private Task _duties = Task.CompletedTask;
    private volatile IVoter? _voter;

    /// <summary>The voter; null while none is running.</summary>
    public IVoter? Current => _voter;

    /// <summary>The newest map whose settings this member knows.</summary>
    public ShardMap Known => new[] { _voter?.Committed ?? ShardMap.Empty, member.Node.Settings.Map, maps.Last }
        .MaxBy(map => (!map.Settings.IsEmpty, map.Version))!;

    /// <summary>Resumes what the previous run was doing, or founds a cluster.</summary>
    public Task OpenAsync(bool isFounder, CancellationToken cancellationToken) => maps.Recovery is { } recovery
        ? RecoverAsync(recovery, cancellationToken)
        : ChangeAsync(() => isFounder || files.DirectoryExists(_directory) ? StartAsync(isFounder, cancellationToken) : Task.CompletedTask);

    /// <summary>Stores the Raft leader's last map, and starts the voter if that map wants one. The log of an earlier generation is deleted.</summary>
    public Task AdoptAsync(ShardMap map, CancellationToken cancellationToken) => ChangeAsync(async () =>
    {
        if (map.Generation > Math.Max(maps.Last.Generation, _voter?.Committed.Generation ?? 0))
        {
            await DiscardAsync().ConfigureAwait(false);
        }

        bool starts = _voter is null && member.SelfIn(map) is { IsVoter: true };
        try
        {
            maps.Save(map);
        }
        catch (IOException) when (!starts)
        {
            // The next call retries. Only a new voter depends on it: its first vote needs the members, even after a crash.
        }

        if (starts)
        {
            await StartAsync(isFounder: false, cancellationToken).ConfigureAwait(false);
        }
    });

    /// <summary>Takes the Raft leader's word that its configuration agrees with a map. A voter that is not in it is deleted.</summary>
    public Task ConfirmAsync(ShardMap map) => ChangeAsync(async () =>
    {
        if (member.SelfIn(map) is { IsVoter: false } && map.Generation == member.Map.Generation)
        {
            await DiscardAsync().ConfigureAwait(false);
        }

        _inventory.ListExisting();
    });

    /// <summary>Starts a new Raft log with a map, as its only voter. The recovery file is kept until the map is committed, so a start repeats this.</summary>
    public Task RecoverAsync(ShardMap recovery, CancellationToken cancellationToken) => ChangeAsync(async () =>
    {
        maps.SetRecovery(recovery);
        await DiscardAsync().ConfigureAwait(false);
        IVoter voter = await CreateAsync(isFounder: true, minTerm: recovery.Version, cancellationToken).ConfigureAwait(false);
        try
        {
            while (voter.LeadershipToken.IsCancellationRequested)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(50), member.Time, cancellationToken).ConfigureAwait(false);
            }

            maps.Save(await voter.ProposeAsync(_ => recovery, cancellationToken).ConfigureAwait(false));
            maps.SetRecovery(null);
        }
        catch
        {
            await voter.DisposeAsync().ConfigureAwait(false);
            throw;
        }

        Publish(voter); // only now: a repetition would lose whatever else it had committed
    });

    /// <inheritdoc/>
    public async ValueTask DisposeAsync() => await ChangeAsync(async () =>
    {
        if (_voter is not null)
        {
            await StopAsync().ConfigureAwait(false);
            _inventory.CloseRaft();
        }
    }).ConfigureAwait(false);

    private async Task ChangeAsync(Func<Task> change)
    {
        await _changing.WaitAsync().ConfigureAwait(false);
        try
        {
            await change().ConfigureAwait(false);
        }
        finally
        {
            _changing.Release();
        }
    }

    private async Task StartAsync(bool isFounder, CancellationToken cancellationToken) =>
        Publish(await CreateAsync(isFounder, minTerm: 0, cancellationToken).ConfigureAwait(false));

    private Task<IVoter> CreateAsync(bool isFounder, long minTerm, CancellationToken cancellationToken) => member.Options.StartVoter(
        RaftSetup.CreateOptions(member.Node, _directory, isFounder, fence, logging) with { MinTerm = minTerm }, member.Latest, files, cancellationToken);

    private void Publish(IVoter voter)
    {
        (_voter, _stopDuties) = (voter, new CancellationTokenSource());
        CancellationToken stop = _stopDuties.Token;
        _duties = Task.Run(
            () => Task.WhenAll(new LeaderDuties(member, voter).RunAsync(stop), new SilentMemberDialer(member, voter).RunAsync(stop)),
            CancellationToken.None);
    }

    private async Task StopAsync()
    {
        if (Interlocked.Exchange(ref _voter, null) is { } voter)
        {
            await _stopDuties.CancelAsync().ConfigureAwait(false);
            await _duties.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await voter.DisposeAsync().ConfigureAwait(false);
        }
    }

    private async Task DiscardAsync()
    {
        await StopAsync().ConfigureAwait(false);
        _inventory.DeleteRaft();
    }
}
