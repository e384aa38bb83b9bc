using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Groups;
using Tsdb.Storage.State;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Storage.Threads;

namespace Tsdb.Cluster.Upgrade;

/// <summary>Converts the rule groups and pushed groups of release 0.3.0 to state records, once, and reads the samples until then. Thread-safe.</summary>
/// <param name="state">The records.</param>
/// <param name="host">The server.</param>
#pragma warning disable CA1001 // the semaphore has no wait handle
internal sealed partial class GroupUpgrade(IHomeState state, GroupUpgradeHost host) : IHomeState
#pragma warning restore CA1001
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan StandbyWait = TimeSpan.FromMinutes(10); // bounded, because the samples expire
    private static readonly StateKind[] Kinds = [StateKind.RuleGroup, StateKind.PushedGroup];
    private static readonly StateRecord Marker = new(StateKind.Upgrade, TenantId.Default, [.. "groups"u8], null);

    private readonly SemaphoreSlim _gate = new(1); // guards the stage, the samples and the fields below
    private readonly LegacyRules _rules = new(host);
    private readonly PushedSeries _pushed = new(host.Reserved);
    private readonly byte[] _nonce = RandomNumberGenerator.GetBytes(8); // so that a promoted standby's marker supersedes one in a returning WAL tail
    private readonly Dictionary<GroupStage, DateTimeOffset> _savedAt = []; // used only by the steps
    private volatile int _generation;
    private volatile bool _isFinished;

    /// <inheritdoc/>
    public object GenerationOf(StateKind kind) => (state.GenerationOf(kind), _generation, _isFinished ? default : host.Term);

    /// <inheritdoc/>
    public async Task<StateRecord[]> ReadAsync(StateKind kind, CancellationToken cancellationToken)
    {
        StateRecord[]? old = null;
        await TryOnSamplesAsync(async () => old = await ReadSamplesAsync(kind, cancellationToken).ConfigureAwait(false), cancellationToken)
            .ConfigureAwait(false);
        return old ?? await state.ReadAsync(kind, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async Task WriteAsync(string tenant, StateKind kind, StateRecord[] records, CancellationToken cancellationToken)
    {
        await ConvertAsync(cancellationToken).ConfigureAwait(false);
        await state.WriteAsync(tenant, kind, records, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public Task SaveAsync(StateKind kind, CancellationToken cancellationToken) => state.SaveAsync(kind, cancellationToken);

    /// <summary>Makes the records authoritative now. Must precede every change of a group.</summary>
    /// <exception cref="UnavailableException">This node is not the home primary, or cannot read all samples.</exception>
    public Task ConvertAsync(CancellationToken cancellationToken) => TryOnSamplesAsync(() => CopyAsync(cancellationToken), cancellationToken);

    /// <summary>Repeats <see cref="StepAsync"/> until the upgrade is finished.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        for (string? logged = null; !_isFinished; await Task.Delay(Interval, host.Time, stop).ConfigureAwait(false))
        {
            string? obstacle;
            try
            {
                obstacle = await StepAsync(stop).ConfigureAwait(false);
            }
            catch (Exception failure) when (!stop.IsCancellationRequested)
            {
                obstacle = failure.Message;
            }

            if (obstacle is not null && obstacle != logged && host.IsHomePrimary())
            {
                LogWaiting(host.Log, obstacle);
                logged = obstacle;
            }
        }
    }

    /// <summary>Advances as far as possible, and returns what it waits for. It may be interrupted anywhere.</summary>
    public async Task<string?> StepAsync(CancellationToken cancellationToken)
    {
        if (host.IsHomePrimary() && await ReadStageAsync(cancellationToken).ConfigureAwait(false) == GroupStage.Samples)
        {
            // A former primary first returns its last samples.
            if (await FindLaggingNodeAsync(GroupStage.Samples, cancellationToken).ConfigureAwait(false) is { } standby
                && host.Time.GetUtcNow() - _savedAt[GroupStage.Samples] < StandbyWait)
            {
                return $"The standby {standby} has not caught up. After the next change of a group, or {StandbyWait.TotalMinutes} min, "
                    + "changes of groups that only it holds are ignored.";
            }

            await ConvertAsync(cancellationToken).ConfigureAwait(false);
        }

        if (host.IsHomePrimary() && await ReadStageAsync(cancellationToken).ConfigureAwait(false) == GroupStage.Copied
            && await FindLaggingNodeAsync(GroupStage.Copied, cancellationToken).ConfigureAwait(false) is null)
        {
            // Otherwise a lost marker would bring deleted groups back.
            if (await DedicatedThread.RunAsync(() => _pushed.HasAnySeries(cancellationToken)).ConfigureAwait(false))
            {
                await host.Reserved().DeleteAsync([[]], TimeRange.All, cancellationToken).ConfigureAwait(false);
                LogConverted(host.Log);
            }

            await MarkAsync(GroupStage.Finished, cancellationToken).ConfigureAwait(false);
        }

        await LockedAsync(GroupStage.Finished, () => DedicatedThread.RunAsync(Finish), cancellationToken).ConfigureAwait(false);
        return null;

        void Finish()
        {
            _rules.Clear();
            _isFinished = true;
        }
    }

    private Task<bool> TryOnSamplesAsync(Func<Task> work, CancellationToken cancellationToken) =>
        _isFinished ? Task.FromResult(false) : LockedAsync(GroupStage.Samples, work, cancellationToken);

    // Returns false, without doing the work, at any other stage.
    private async Task<bool> LockedAsync(GroupStage stage, Func<Task> work, CancellationToken cancellationToken)
    {
        await _gate.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            bool isDue = await ReadStageAsync(cancellationToken).ConfigureAwait(false) == stage;
            await (isDue ? work() : Task.CompletedTask).ConfigureAwait(false);
            return isDue;
        }
        finally
        {
            _gate.Release();
        }
    }

    // A single server that never had the samples writes records without a marker.
    private async Task<GroupStage> ReadStageAsync(CancellationToken cancellationToken) =>
        (await state.ReadAsync(Marker.Kind, cancellationToken).ConfigureAwait(false)).Intersect([Marker], StateRecord.ByKey).SingleOrDefault() switch
        {
            { Value: [var stage, ..] } => (GroupStage)stage,
            _ => Kinds.Any(kind => host.Engine.Stored.State.Read(kind, table => table.Records.Count > 0)) ? GroupStage.Copied : GroupStage.Samples,
        };

    // Never goes back: another primary may have advanced since the stage was read.
    private Task MarkAsync(GroupStage stage, CancellationToken cancellationToken)
    {
        StateLog local = host.Engine.Stored.State;
        lock (local.Gate)
        {
            return local.Find(Marker.Kind, Marker.Tenant, Marker.Key)?[0] > (byte)stage
                ? Task.CompletedTask
                : state.WriteAsync(TenantId.DefaultName, Marker.Kind, [Marker with { Value = [(byte)stage, .. _nonce] }], cancellationToken);
        }
    }

    // Saves the present stage, and returns a standby that lacks it.
    private async Task<string?> FindLaggingNodeAsync(GroupStage stage, CancellationToken cancellationToken)
    {
        await MarkAsync(stage, cancellationToken).ConfigureAwait(false);
        await state.SaveAsync(Marker.Kind, cancellationToken).ConfigureAwait(false);
        _savedAt.TryAdd(stage, host.Time.GetUtcNow());
        return await host.FindLaggingStandbyAsync(_savedAt[stage]).ConfigureAwait(false);
    }

    private async Task CopyAsync(CancellationToken cancellationToken)
    {
        if (host.RoutingVersion() == 0 && ShardsFile.TryRead(host.Files, host.DataDirectory)?.Shards.Count < VirtualShard.Count)
        {
            throw new UnavailableException("This directory holds only one restored shard group. Join the others to change rules or pushed groups.", Interval);
        }

        (object?, long) term = host.Term;
        await MarkAsync(GroupStage.Samples, cancellationToken).ConfigureAwait(false); // without a marker, an interrupted copy would count as complete
        _generation++;
        foreach (StateKind kind in Kinds)
        {
            StateRecord[] records = await ReadSamplesAsync(kind, cancellationToken).ConfigureAwait(false);
            ThrowIfEnded(term);
            IEnumerable<StateRecord> interrupted = host.Engine.Stored.State.List(kind).Select(record => record.AsRemoval());
            await state.WriteAsync(TenantId.DefaultName, kind, [.. interrupted, .. records], cancellationToken).ConfigureAwait(false);
        }

        await MarkAsync(GroupStage.Copied, cancellationToken).ConfigureAwait(false);
    }

    private void ThrowIfEnded((object?, long) term)
    {
        if (host.Term != term || !host.IsHomePrimary())
        {
            throw new UnavailableException("The cluster changed while the groups were converted.", Interval) { IsFailover = true };
        }
    }

    private Task<StateRecord[]> ReadSamplesAsync(StateKind kind, CancellationToken cancellationToken) => kind == StateKind.RuleGroup
        ? DedicatedThread.RunAsync(() => _rules.Read(cancellationToken))
        : DedicatedThread.RunAsync(() => LoadPushed(cancellationToken)
            .SelectMany(group => PushedRecords.Encode(host.IdOf(group.Id.Tenant), group.Id, group.Series)).ToArray());

    private List<(GroupId Id, Dictionary<LabelSet, PushedValue> Series)> LoadPushed(CancellationToken cancellationToken)
    {
        var notes = new ReadingNotes();
        var groups = _pushed.Load(notes, cancellationToken);
        foreach (string warning in notes.Warnings)
        {
            LogIncomplete(host.Log, warning);
        }

        return groups;
    }

    [LoggerMessage(1, LogLevel.Information, "Rule groups and pushed groups keep the format of release 0.3.0 for now: {Reason}")]
    private static partial void LogWaiting(ILogger logger, string reason);

    [LoggerMessage(2, LogLevel.Information, "Converted the rule groups and pushed groups of release 0.3.0")]
    private static partial void LogConverted(ILogger logger);

    [LoggerMessage(3, LogLevel.Warning, "Pushed groups may be missing or outdated until they are pushed again: {Reason}")]
    private static partial void LogIncomplete(ILogger logger, string reason);
}
