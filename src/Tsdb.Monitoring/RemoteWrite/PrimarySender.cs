using Tsdb.Model.Errors;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Time;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Monitoring.RemoteWrite;

/// <summary>Sends everything after an endpoint's position, and advances it: from the WAL if possible, otherwise from the stored samples. Single use.</summary>
internal sealed class PrimarySender
{
    private const long MinWindowNs = 60 * Timestamps.NsPerSecond; // at first, where a receiver may already have some of the samples
    private const long MaxWindowNs = 600 * Timestamps.NsPerSecond;

    private static readonly TimeSpan MaxLag = TimeSpan.FromHours(1); // bounds the WAL that is retained, as for a replica
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan HandoverDelay = TimeSpan.FromSeconds(2);

    private readonly RemoteWriteContext _context;
    private readonly EndpointStatistics _statistics;
    private readonly SendProgress _progress;
    private readonly RoundSender _sender;
    private readonly Round _round;
    private readonly StoredSamples _stored;

    public PrimarySender(RemoteWriteContext context, EndpointStatistics statistics, SendProgress progress, RoundSender sender, LabelSet externalLabels)
    {
        (_context, _statistics, _progress, _sender) = (context, statistics, progress, sender);
        _round = new Round(statistics, externalLabels);
        _stored = new StoredSamples(context, statistics, _round, sender);
    }

    /// <summary>Sends until it is canceled, or has reached the end of the WAL after <paramref name="draining"/> was canceled.</summary>
    public async Task RunAsync(CancellationToken draining, CancellationToken cancellationToken)
    {
        for (bool isDrained = false; !isDrained;)
        {
            await CatchUpAsync(cancellationToken).ConfigureAwait(false);
            using var lag = new CancellationTokenSource(MaxLag, _context.Time);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(lag.Token, cancellationToken);
            try
            {
                isDrained = await TailAsync(lag, draining, either.Token).ConfigureAwait(false);
            }
            catch (Exception error)
                when (error is WalGoneException or CorruptionException or IOException || (error is OperationCanceledException && lag.IsCancellationRequested))
            {
                _round.Take();
                _progress.LeaveWal();
                _statistics.CatchUp(_progress.Position.TimeNs, error is OperationCanceledException ? "it has been behind for an hour" : error.Message);
                await _context.PauseAsync(PollInterval, draining).ConfigureAwait(false);
                draining.ThrowIfCancellationRequested();
            }
        }
    }

    // Sends ranges of time up to the present. The last one is open-ended, and is read after the cut at which the WAL takes over.
    private async Task CatchUpAsync(CancellationToken cancellationToken)
    {
        for (long windowNs = MinWindowNs; _progress.Position is { Wal: null } position; windowNs = Math.Min(windowNs + (MinWindowNs / 2), MaxWindowNs))
        {
            long nowNs = _context.NowNs;
            long endNs = position.TimeNs + windowNs;
            if (endNs < nowNs - SendPosition.OverlapNs)
            {
                if (await TrySendStoredAsync(new TimeRange(position.TimeNs, endNs - 1), cancellationToken).ConfigureAwait(false))
                {
                    _progress.Update(current => current with { TimeNs = endNs });
                }

                continue;
            }

            IReadOnlyList<IDisposable> holds = _context.Storage.Log.Hold(from: null);
            try
            {
                WalPosition[] cut = await _context.Storage.Log.CutAsync(cancellationToken).ConfigureAwait(false);
                if (await TrySendStoredAsync(new TimeRange(position.TimeNs, long.MaxValue), cancellationToken).ConfigureAwait(false))
                {
                    _progress.Update(current => current with { Wal = cut, TimeNs = nowNs });
                }
            }
            finally
            {
                holds.ToList().ForEach(hold => hold.Dispose());
            }
        }
    }

    private Task<bool> TrySendStoredAsync(TimeRange range, CancellationToken cancellationToken)
    {
        ShardSet? owned = _context.OwnedShards();
        if (Exceeds(_progress.Position.Shards, owned))
        {
            _statistics.Gap(range.MinTimeNs, "virtual shards were moved away before their stored samples were sent");
        }

        _progress.Update(current => current with { Shards = owned });
        return _stored.TrySendAsync(range, owned, cancellationToken);
    }

    private static bool Exceeds(ShardSet? shards, ShardSet? others) => (shards ?? ShardSet.All).Except(others ?? ShardSet.All).Count > 0;

    // Returns true once it is drained, and false to be called again.
    private async Task<bool> TailAsync(CancellationTokenSource lag, CancellationToken draining, CancellationToken cancellationToken)
    {
        QueueConfig queue = _statistics.Config.Queue;
        using var wal = new WalSamples(_context, _progress.Position.Wal!, _round, _stored);
        ShardSet? owned = _progress.Position.Shards;
        for (long emptyAt = _context.Time.GetTimestamp(), syncedAt = emptyAt; ;)
        {
            bool isDraining = draining.IsCancellationRequested;
            if (isDraining || _context.Time.GetElapsedTime(syncedAt) >= queue.BatchSendDeadline)
            {
                await _context.Storage.SyncAsync(cancellationToken).ConfigureAwait(false); // only durable records are read, and a writer may not ask for that
                syncedAt = _context.Time.GetTimestamp();
            }

            long readNs = _context.NowNs;
            bool isAtEnd = wal.Read(cancellationToken);

            // A receiver may reject samples out of order. So after a move, the former owner sends its last ones at once, and the new one waits.
            (ShardSet? before, owned) = (owned, _context.OwnedShards());
            await _context.PauseAsync(Exceeds(owned, before) ? HandoverDelay : TimeSpan.Zero, draining).ConfigureAwait(false);
            bool isDue = _round.Count == 0 || _round.Count >= queue.MaxSamplesPerSend || _context.Time.GetElapsedTime(emptyAt) >= queue.BatchSendDeadline;
            if (isDue || isDraining || !isAtEnd || Exceeds(_progress.Position.Shards, before))
            {
                await SendRoundAsync(wal.Positions, isAtEnd ? readNs : null, cancellationToken).ConfigureAwait(false);
                emptyAt = _context.Time.GetTimestamp();
                if (!isAtEnd)
                {
                    continue;
                }

                lag.CancelAfter(MaxLag);
                _stored.Forget();
                _progress.Update(current => current with { Shards = before });
                if (isDraining || wal.IsBloated)
                {
                    return isDraining;
                }
            }

            await _context.PauseAsync(PollInterval, draining).ConfigureAwait(false);
        }
    }

    private async Task SendRoundAsync(WalPosition[] positions, long? completeAtNs, CancellationToken cancellationToken)
    {
        await _sender.SendAsync(_round.Take(), cancellationToken).ConfigureAwait(false);
        _progress.Update(current => current with { Wal = positions, TimeNs = completeAtNs ?? current.TimeNs });
    }
}
