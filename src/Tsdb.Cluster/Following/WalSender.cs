using Grpc.Core;
using Tsdb.Cluster.Protocol;
using Tsdb.Embedded;
using Tsdb.Storage.Replication;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Cluster.Following;

/// <summary>Streams the records of the WAL to one replica as soon as they are durable, with a heartbeat every second. Single use.</summary>
/// <param name="database">The source database.</param>
/// <param name="steps">The response stream.</param>
/// <param name="term">This node's term.</param>
/// <param name="isAwaited">Returns true if writes wait for this replica.</param>
/// <param name="committed">Returns the high watermark; null if it is unknown.</param>
/// <param name="time">The clock.</param>
internal sealed class WalSender(
    TimeSeriesDatabase database, IServerStreamWriter<Step> steps, ulong term, Func<bool> isAwaited, Func<IReadOnlyList<WalPosition>?> committed,
    TimeProvider time)
{
    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(1);

    private WalPosition[] _sent = [];
    private (DateTimeOffset Time, WalPosition[] Ends)? _heartbeat; // sent once the stream reaches these ends

    /// <summary>Streams until canceled.</summary>
    /// <param name="from">The start position.</param>
    /// <param name="cancellationToken">Canceled when the replica disconnects or the term ends.</param>
    /// <exception cref="WalGoneException">The WAL no longer contains the start position.</exception>
    public async Task RunAsync(IReadOnlyList<WalPosition> from, CancellationToken cancellationToken)
    {
        using WalFeed feed = database.Storage.Log.Read(from);
        _sent = [.. from];
        (long lastHeartbeat, long heartbeats) = (0, 0);
        while (true)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (_heartbeat is null && (lastHeartbeat == 0 || time.GetElapsedTime(lastHeartbeat) >= HeartbeatInterval))
            {
                _heartbeat = (time.GetUtcNow(), database.Storage.Log.Ends);
                lastHeartbeat = time.GetTimestamp();
            }

            if (_heartbeat is { } heartbeat && WalMapping.IsReached(heartbeat.Ends, feed.Positions))
            {
                await SendAsync(CreateHeartbeat(heartbeat.Time, feed.Positions), cancellationToken).ConfigureAwait(false);
                _heartbeat = null;
                if (++heartbeats == 2)
                {
                    database.Storage.Compaction.Decider.Request(); // the first retention decision that covers what this replica had missed
                }
            }

            if (feed.TryRead() is { } part)
            {
                cancellationToken.ThrowIfCancellationRequested(); // records after the end of a term belong to another primary
                await SendAsync(Messages.ToStep(part), cancellationToken).ConfigureAwait(false);
            }
            else if (!feed.Positions.SequenceEqual(_sent)) // skipped markers, whose acknowledgment writes may wait for
            {
                await SendAsync(new Step { Places = { feed.Positions.Select(Messages.ToMessage) } }, cancellationToken).ConfigureAwait(false);
            }
            else if (_heartbeat is null || !WalMapping.IsReached(_heartbeat.Value.Ends, feed.Positions))
            {
                await Task.WhenAny(feed.WaitAsync(), Task.Delay(HeartbeatInterval, time, cancellationToken)).ConfigureAwait(false);
            }
        }
    }

    private async Task SendAsync(Step step, CancellationToken cancellationToken)
    {
        step.IsAwaited = isAwaited();
        _sent = Messages.ToPositions(step.Places);
        await steps.WriteAsync(step, cancellationToken).ConfigureAwait(false);
    }

    private Step CreateHeartbeat(DateTimeOffset completeThrough, WalPosition[] positions) => new()
    {
        CompleteThroughNs = Messages.ToNs(completeThrough),
        Term = term,
        Committed = { (committed() ?? []).Select(Messages.ToMessage) },
        Places = { positions.Select(Messages.ToMessage) },
    };
}
