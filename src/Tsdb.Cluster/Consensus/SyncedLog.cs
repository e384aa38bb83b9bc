using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;

namespace Tsdb.Cluster.Consensus;

/// <summary>DotNext's Raft log, changed so that a follower acknowledges entries only after an fsync.</summary>
/// <remarks>
/// By default a follower flushes in the background, so an entry that the leader has counted as replicated is lost if both followers lose power. The leader
/// flushes what it commits, so its own appends need no wait. DotNext writes votes and terms synchronously.
/// </remarks>
internal sealed class SyncedLog(WriteAheadLog.Options options, IStateMachine stateMachine)
    : WriteAheadLog(options, stateMachine), IAuditTrail<IRaftLogEntry>
{
    // Flush even without entries: the response also acknowledges earlier ones, which an interrupted call may have left unflushed.
    async ValueTask IAuditTrail<IRaftLogEntry>.AppendAsync<TEntry>(
        ILogEntryProducer<TEntry> entries, long startIndex, bool skipCommitted, CancellationToken token)
    {
        await AppendAsync(entries, startIndex, skipCommitted, token).ConfigureAwait(false);
        await FlushAsync(token).ConfigureAwait(false);
    }
}
