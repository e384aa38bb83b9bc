using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Time;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Sending;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Monitoring.RemoteWrite;

/// <summary>Sends everything after an endpoint's position, and advances it: from the WAL if possible, otherwise from the stored samples. Single use.</summary>
internal sealed class PrimarySender
{
    private const long MinWindowNs = 60 * Timestamps.NsPerSecond; // at first, where a receiver may already have some of the samples
    private const long MaxWindowNs = 600 * Timestamps.NsPerSecond;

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
        _round = new Round(context, statistics, externalLabels);
        _stored = new StoredSamples(context, statistics, _round, sender);
    }

    /// <summary>Sends until it is canceled, or has reached the end of the WAL after <paramref name="draining"/> was canceled.</summary>
    public async Task RunAsync(CancellationToken draining, CancellationToken cancellationToken)
    {
        for (bool isDrained = false; !isDrained;)
        {
            try
            {
                await CatchUpAsync(cancellationToken).ConfigureAwait(false);
                isDrained = await TailAsync(draining, cancellationToken).ConfigureAwait(false);
            }
            catch (WalGoneException error)
            {
                _round.Take();
                _progress.LeaveWal();
                _statistics.CatchUp(_progress.Position.TimeNs, error.Message);
                await _context.PauseAsync(PollInterval, draining).ConfigureAwait(false);
                draining.ThrowIfCancellationRequested();
            }
        }
    }

    // Sends the owed ranges in time order, before the WAL. An open-ended one ends with a single read from about the present on.
    private async Task CatchUpAsync(CancellationToken cancellationToken)
    {
        bool isAtWalEnd = _progress.Position.Wal is null;
        if (isAtWalEnd)
        {
            await _progress.AttachAsync(_progress.Position.TimeNs, _context.NowNs, cancellationToken).ConfigureAwait(false);
        }

        for (long windowNs = MinWindowNs; _progress.Position is { Owed.Items: [var next, ..] } position;)
        {
            long endNs = Math.Min(next.Range.MaxTimeNs, Timestamps.AddSaturating(next.Range.MinTimeNs, windowNs - 1));
            bool isOpen = next.Range.MaxTimeNs == long.MaxValue;
            bool reachesWal = isOpen && endNs >= position.TimeNs - SendPosition.OverlapNs;
            if (!isAtWalEnd && (reachesWal || _context.NowNs - position.TimeNs >= SendProgress.MaxLag.TotalNanoseconds))
            {
                DeferWal(cancellationToken);
                isAtWalEnd = true;
                continue;
            }

            isAtWalEnd = false;
            CoveredRange window = reachesWal ? next : next with { Range = next.Range with { MaxTimeNs = endNs } };
            if (await TrySendStoredAsync(window, cancellationToken).ConfigureAwait(false))
            {
                _progress.Complete(window.Range);
                windowNs = Math.Min(windowNs + (MinWindowNs / 2), MaxWindowNs);
                if (_stored.WasEmpty && !isOpen && endNs < next.Range.MaxTimeNs)
                {
                    _progress.Complete(_stored.GapAtStart(next with { Range = next.Range with { MinTimeNs = endNs + 1 } }, cancellationToken));
                }
            }
        }
    }

    // Gives up the WAL for its footprint, which includes the late samples.
    private void DeferWal(CancellationToken cancellationToken)
    {
        long readNs = _context.NowNs;
        var footprint = new UnsentFootprint(_context);
        using var wal = new WalSampleReader<LabelSet>(_context.Storage.Log, _progress.Position.Wal!, footprint) { Skipped = _stored.Overlap };
        wal.Read(cancellationToken);
        List<CoveredRange> owed = footprint.ToRanges();
        owed.ForEach(_stored.OnOwed);
        _progress.Defer(owed, wal.Positions, readNs);
    }

    private Task<bool> TrySendStoredAsync(CoveredRange owed, CancellationToken cancellationToken)
    {
        ShardSet? owned = _context.OwnedShards();
        if (Exceeds(_progress.Position.Shards, owned))
        {
            _statistics.Gap(owed.Range.MinTimeNs, "virtual shards were moved away before their stored samples were sent");
        }

        _progress.Update(current => current with { Shards = owned });
        return _stored.TrySendAsync(owed, owned, cancellationToken);
    }

    private static bool Exceeds(ShardSet? shards, ShardSet? others) => (shards ?? ShardSet.All).Except(others ?? ShardSet.All).Count > 0;

    // Returns true once it is drained, and false to be called again.
    private async Task<bool> TailAsync(CancellationToken draining, CancellationToken cancellationToken)
    {
        using var lag = new CancellationTokenSource(SendProgress.MaxLag, _context.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(lag.Token, cancellationToken);
        try
        {
            return await TailAsync(lag, draining, either.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (lag.IsCancellationRequested)
        {
            _round.Take();
            _statistics.Defer();
            DeferWal(cancellationToken);
            return false;
        }
    }

    private async Task<bool> TailAsync(CancellationTokenSource lag, CancellationToken draining, CancellationToken cancellationToken)
    {
        QueueConfig queue = _statistics.Config.Queue;
        using var wal = new WalSampleReader<OutgoingSeries>(_context.Storage.Log, _progress.Position.Wal!, _round) { Skipped = _stored.Overlap };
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
            _round.BeginRead(cancellationToken);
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

                lag.CancelAfter(SendProgress.MaxLag);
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
