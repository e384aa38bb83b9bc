using Google.Protobuf;
using K4os.Compression.LZ4;
using Tsdb.Cluster.Following;
using Tsdb.Cluster.Groups;
using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage;
using Tsdb.Storage.Replication;
using Tsdb.Storage.State;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Cluster.Moves;

/// <summary>The source's side of one connection of a move. Single use.</summary>
/// <param name="context">This member.</param>
/// <param name="storage">Its engine.</param>
/// <param name="term">Its replicas.</param>
/// <param name="move">The move.</param>
/// <param name="stored">The samples to copy.</param>
/// <param name="send">Sends a part.</param>
internal sealed class MoveSender(
    GroupContext context, StorageEngine storage, InSyncReplicas term, ShardMove move, ISeriesSource stored, Func<TransferPart, Task> send)
{
    private static readonly TimeSpan IdleInterval = TimeSpan.FromMilliseconds(100);

    private readonly ShardSamples _samples = new(context.Map.SeriesOf(move), storage.Stored.Appender.ShardCount);
    private readonly ShardSet _fenced = move.Shards.In(context.Map.Rows); // at the destination, it selects the copies
    private readonly long _started = context.Time.GetTimestamp();

    /// <summary>Sends the stored samples and the WAL, until the move is fenced and the destination has been sent every write that passed the gate.</summary>
    public async Task RunAsync(TransferRequest from, CancellationToken cancellationToken)
    {
        await SendAsync(new TransferPart { Resume = from }).ConfigureAwait(false);
        from = await CopyAsync(from, cancellationToken).ConfigureAwait(false);
        foreach (TransferPart part in PartsOf(storage.Stored.State.List().Where(record => !move.Gathers && record.IsIn(move.Shards))))
        {
            await SendAsync(part).ConfigureAwait(false);
        }

        using WalFeed feed = storage.Log.Read(Messages.ToPositions(from.Places));
        ShardMap map;
        for (map = context.Map; PhaseIn(map) != MovePhase.Fenced; map = context.Map)
        {
            if (!await TrySendNextAsync(feed, from).ConfigureAwait(false))
            {
                await SendAsync(new TransferPart { IsCaughtUp = true }).ConfigureAwait(false);
                await Task.WhenAny(feed.WaitAsync(), context.Latest.WhenNewerThan(map), Task.Delay(IdleInterval, context.Time, cancellationToken))
                    .ConfigureAwait(false);
            }

            cancellationToken.ThrowIfCancellationRequested();
        }

        WalPosition[] ends = await FenceAsync(cancellationToken).ConfigureAwait(false);
        while (!WalMapping.IsReached(ends, feed.Positions))
        {
            if (!await TrySendNextAsync(feed, from).ConfigureAwait(false) && !WalMapping.IsReached(ends, feed.Positions))
            {
                await Task.WhenAny(feed.WaitAsync(), Task.Delay(IdleInterval, context.Time, cancellationToken)).ConfigureAwait(false);
            }

            cancellationToken.ThrowIfCancellationRequested();
        }

        cancellationToken.ThrowIfCancellationRequested(); // what was read after the end of the term may have been truncated
        IEnumerable<ByteString> receipts = StateCodec.Encode(storage.Stored.State.List(StateKind.Receipt)).Select(batch => ByteString.CopyFrom(batch));
        await SendAsync(new TransferPart { IsLast = true, FencedVersion = map.Version, Receipts = { receipts } }).ConfigureAwait(false);
    }

    private static TransferPart PartOf(Samples samples) => new() { Samples = UnsafeByteOperations.UnsafeWrap(LZ4Pickler.Pickle(samples.ToByteArray())) };

    private static IEnumerable<TransferPart> PartsOf(IEnumerable<StateRecord> records) =>
        StateCodec.Encode(records).Select(batch => new TransferPart { State = UnsafeByteOperations.UnsafeWrap(batch) });

    private MovePhase PhaseIn(ShardMap map) =>
        map.FindMove(move.Id) is { IsActive: true } current ? current.Phase : throw new PlacementException("The move was aborted.");

    // Only the copy is rate-limited: a limit below the rate of writes would keep the WAL from ever being caught up.
    private async Task<TransferRequest> CopyAsync(TransferRequest from, CancellationToken cancellationToken)
    {
        while (from.HasCopyFromNs)
        {
            TimeRange window = storage.Stored.Series.WindowFrom(from.CopyFromNs);
            long began = context.Time.GetTimestamp();
            foreach (TransferPart part in _samples.Read(stored, window, cancellationToken).Select(PartOf))
            {
                PhaseIn(context.Map);
                TimeSpan wait = TimeSpan.FromSeconds((double)part.Samples.Length / context.MoveBytesPerSecond) - context.Time.GetElapsedTime(began);
                await Task.Delay(wait > TimeSpan.Zero ? wait : TimeSpan.Zero, context.Time, cancellationToken)
                    .ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
                began = context.Time.GetTimestamp();
                await SendAsync(part).ConfigureAwait(false);
            }

            from = new TransferRequest { Move = from.Move, Log = from.Log, Places = { from.Places } };
            if (window.MaxTimeNs < long.MaxValue)
            {
                from.CopyFromNs = window.MaxTimeNs + 1;
            }

            await SendAsync(new TransferPart { Resume = from }).ConfigureAwait(false);
        }

        return from;
    }

    // Returns false at the durable end of the WAL.
    private async Task<bool> TrySendNextAsync(WalFeed feed, TransferRequest from)
    {
        if (feed.TryRead() is not { } next)
        {
            return false;
        }

        List<TransferPart> parts = [.. _samples.Read(next).Select(PartOf), .. PartsOf(_samples.State)];
        if (next.Deletion is { } deletion && _fenced.Intersect(deletion.Shards ?? ShardSet.All) is { Count: > 0 } shards)
        {
            parts.Add(new TransferPart { Deletion = Messages.ToMessage(deletion.ToSelection() with { Shards = shards }) });
        }

        parts.LastOrDefault()?.Resume = new TransferRequest { Move = from.Move, Log = from.Log, Places = { next.Positions.Select(Messages.ToMessage) } };
        foreach (TransferPart part in parts)
        {
            await SendAsync(part).ConfigureAwait(false);
        }

        return true;
    }

    // Afterwards the WAL before the result has every write of the moving shards, and no member of this group serves them without a warning.
    private async Task<WalPosition[]> FenceAsync(CancellationToken cancellationToken)
    {
        Task replicasKnow = context.PushMapToReplicasAsync(term, context.Map.Version, cancellationToken);
        lock (storage.Stored.State.Gate)
        {
            storage.Stored.Direct.Close();
        }

        storage.Tenants.ToList().ForEach(tenant => tenant.Writer.WaitForAppends());
        await context.Gate.DrainAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
        await context.Replica.ReplicateAsync(term, cancellationToken).ConfigureAwait(false);
        await replicasKnow.ConfigureAwait(false);
        return storage.Log.Ends;
    }

    private Task SendAsync(TransferPart part)
    {
        part.SentMs = (long)context.Time.GetElapsedTime(_started).TotalMilliseconds;
        context.CountSent("move", part.CalculateSize());
        return send(part);
    }
}
