using Tsdb.Model.Time;
using Tsdb.Storage.Sending;

namespace Tsdb.Monitoring.RemoteWrite;

/// <summary>
/// Keeps the send position of a replica 2 minutes behind its last write, so that after its promotion it resends what the former primary may not have
/// sent. The position stands still while nothing is written, as when there is no primary. Not thread-safe.
/// </summary>
internal sealed class ReplicaSendPosition(RemoteWriteContext context, SendProgress progress)
{
    private const long IntervalNs = 10 * Timestamps.NsPerSecond;

    private readonly Queue<SendPosition> _pending = [];
    private SendPosition? _newest;

    /// <summary>Call periodically.</summary>
    public async Task AdvanceAsync(CancellationToken cancellationToken)
    {
        long nowNs = context.NowNs;

        // The ends are compared with the last cut, so that a write that it includes does not count as a later one and move the position past it.
        if (nowNs - _newest?.TimeNs < IntervalNs || context.Storage.Log.Ends.SequenceEqual(_newest?.Wal ?? []))
        {
            return;
        }

        _newest = new SendPosition(await context.Storage.Log.CutAsync(cancellationToken).ConfigureAwait(false), nowNs, context.OwnedShards());
        _pending.Enqueue(_newest);
        while (_pending.Peek().TimeNs <= nowNs - SendPosition.OverlapNs)
        {
            SendPosition position = _pending.Dequeue();
            progress.Update(_ => position);
        }
    }
}
