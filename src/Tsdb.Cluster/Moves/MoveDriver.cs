using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Following;
using Tsdb.Cluster.Groups;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage;
using Tsdb.Storage.State;
using Tsdb.Storage.Threads;

namespace Tsdb.Cluster.Moves;

/// <summary>Takes the steps of the moves that fall to the primary of this node's group. Not thread-safe, except for <see cref="Progress"/>.</summary>
/// <remarks>
/// Each step derives from the current map, never from a command, so a failed compensation is simply repeated. One runs at a time, so the cleanup of a move
/// cannot overlap a later copy of the same shards.
/// </remarks>
/// <param name="context">This member.</param>
internal sealed partial class MoveDriver(GroupContext context)
{
    private static readonly TimeSpan ReadGracePeriod = TimeSpan.FromSeconds(5); // for reads that began at the source before the fence
    private static readonly Backoff Retry = new(TimeSpan.FromMilliseconds(500), TimeSpan.FromSeconds(32));

    private Dictionary<uint, long> _endedAt = []; // when each committed or aborted move was first seen
    private volatile MoveProgress? _progress;
    private int _aborts; // consecutive

    /// <summary>The progress of the last move to this node; null if there was none.</summary>
    public MoveProgress? Progress => _progress;

    /// <summary>Takes the next step, if there is one. A copy is one step.</summary>
    public async Task StepAsync(StorageEngine storage, CancellationToken cancellationToken)
    {
        GroupView group = context.Group;
        ShardMove[] moves = [.. group.Map.Moves.Where(move => move.Driver == group.Number)];
        _endedAt = moves.Where(move => !move.IsActive).ToDictionary(move => move.Id, move => _endedAt.GetValueOrDefault(move.Id, context.Time.GetTimestamp()));
        if (context.TermIn(group) is not { } term)
        {
            return;
        }

        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, term.Ended);
        try
        {
            if (context.Held is null) // a new group, the first one until now, or one of release 0.3.0
            {
                var others = new SeriesSelection([], TimeRange.All) { Shards = ShardSet.All.Except(group.Expected).In(group.Map.Rows) };
                ShardSet stored = others.Shards.Count > 0 && storage.Stored.Series.HasSamples(others, ended.Token) ? ShardSet.All : group.Owned;
                stored = stored.Union(group.Map.ShardsOf(move => move.Driver == group.Number && !move.Gathers));
                await context.RecordAsync(storage, new HeldShards(group.Owned, stored, group.Map.Version), ended.Token).ConfigureAwait(false);
            }

            if (Array.Find(moves, move => !move.IsActive && context.Time.GetElapsedTime(_endedAt[move.Id]) >= DelayOf(move, group.Map)) is { } over)
            {
                await CleanUpAsync(storage, group, over, ended.Token).ConfigureAwait(false);
                await context.ReportMoveAsync(new MoveReport { Move = over.Id }, ended.Token).ConfigureAwait(false);
            }
            else if (Array.Find(moves, move => move.IsActive) is { } active)
            {
                await ReceiveAsync(storage, term, active, ended.Token).ConfigureAwait(false);
            }
        }
        catch (Exception) when (term.Ended.IsCancellationRequested)
        {
            // The next primary continues.
        }
    }

    private async Task CleanUpAsync(StorageEngine storage, GroupView group, ShardMove over, CancellationToken cancellationToken)
    {
        ShardSet given = (over is { RowShards: { } rows, Phase: MovePhase.Committed } ? rows : over.Shards).Except(group.Owned);
        HeldShards held = await PurgeAsync(storage, over, given, cancellationToken).ConfigureAwait(false);
        ShardSet accepted = over.From == default ? over.Shards : ShardSet.Empty;
        if (accepted.Overlaps(group.Owned))
        {
            ReceiptRecords.Join(storage.Stored.State, moved: [], hasOwnShards: true); // the sites then send what was lost
        }

        if (!over.Gathers)
        {
            held = held with { Complete = held.Complete.Union(accepted).Except(given), Stored = held.Stored.Except(given) };
            await context.RecordAsync(storage, held, cancellationToken).ConfigureAwait(false);
        }
    }

    // The shards are recorded as partial first, which is true throughout the deletion and a following copy. Gathering rows moves no whole shard.
    private async Task<HeldShards> PurgeAsync(StorageEngine storage, ShardMove move, ShardSet shards, CancellationToken cancellationToken)
    {
        HeldShards held = context.Held!;
        if (!move.Gathers)
        {
            held = held with { Complete = held.Complete.Except(shards), Stored = held.Stored.Union(shards) };
            await context.RecordAsync(storage, held, cancellationToken).ConfigureAwait(false);
            storage.Stored.State.Write(storage.Stored.State.Removals(record => record.IsIn(shards)));
        }

        await storage.DeleteStoredAsync([[]], TimeRange.All, shards.In(context.Map.Rows), cancellationToken).ConfigureAwait(false);
        return held;
    }

    // An aborted move stays in the map for the backoff, which keeps the plan from retrying it.
    private TimeSpan DelayOf(ShardMove move, ShardMap map) => move.Phase == MovePhase.Committed ? ReadGracePeriod
        : move.Gathers || map.Plan.ShardsOf(move.To).Overlaps(move.Shards) ? Retry.After(_aborts)
        : TimeSpan.Zero;

    private async Task ReceiveAsync(StorageEngine storage, InSyncReplicas term, ShardMove move, CancellationToken cancellationToken)
    {
        string source = context.Map.ViewOf(move.From).Name;
        string? error = null;
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task running = RunAsync();
        for (ShardMap map = context.Map; !running.IsCompleted && map.FindMove(move.Id) is { IsActive: true }; map = context.Map)
        {
            await Task.WhenAny(running, context.Latest.WhenNewerThan(map)).ConfigureAwait(false);
        }

        await stop.CancelAsync().ConfigureAwait(false);
        await running.ConfigureAwait(false);
        while (context.Map.FindMove(move.Id) is { IsActive: true })
        {
            await context.ReportMoveAsync(new MoveReport { Move = move.Id, Phase = (uint)MovePhase.Aborted }, cancellationToken).ConfigureAwait(false);
        }

        long bytes = _progress?.Bytes ?? 0;
        string subject = move.Gathers ? "the strings of this group's rows" : $"the virtual shards {move.Shards}";
        if (context.Map.HasCommitted(move))
        {
            _aborts = 0;
            LogCommitted(context.Log, subject, source, bytes);
            return;
        }

        error ??= "It was canceled, or a primary changed or was unavailable.";
        _aborts++;
        _progress = new MoveProgress { Move = move.Id, Bytes = bytes, Error = error };
        LogAborted(context.Log, subject, source, error);

        async Task RunAsync()
        {
            try
            {
                _progress = new MoveProgress { Move = move.Id };
                if (move.Phase == MovePhase.Copying) // otherwise its progress was lost with an earlier term
                {
                    storage.Stored.Incarnations.ThrowIfForeign(); // their purge would take the copies with it
                    await PurgeAsync(storage, move, move.Shards, stop.Token).ConfigureAwait(false);
                    await new MoveReceiver(context, storage, term, move, progress => _progress = progress).RunAsync(stop.Token).ConfigureAwait(false);
                }
            }
            catch (Exception failure)
            {
                error = stop.IsCancellationRequested ? null : failure.Message;
            }
        }
    }

    [LoggerMessage(1, LogLevel.Information, "Moved {Subject} from shard group {Source} to this one: {Bytes} bytes")]
    private static partial void LogCommitted(ILogger logger, string subject, string source, long bytes);

    [LoggerMessage(2, LogLevel.Warning, "The move of {Subject} from shard group {Source} was aborted. {Reason}")]
    private static partial void LogAborted(ILogger logger, string subject, string source, string reason);
}
