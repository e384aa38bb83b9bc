using Tsdb.Model.Samples;
using Tsdb.Storage.Head.Shards;

namespace Tsdb.Storage.Compaction;

/// <summary>Limits background compaction to a share of one CPU while writes are arriving. Not thread-safe.</summary>
/// <param name="sequence">Increases with each write.</param>
/// <param name="time">The clock.</param>
internal sealed class CompactionThrottle(SequenceCounter sequence, TimeProvider time)
{
    private const double Share = 0.3;
    private static readonly TimeSpan Slice = TimeSpan.FromMilliseconds(20); // short enough not to noticeably delay other threads
    private static readonly TimeSpan MaxSlice = TimeSpan.FromSeconds(1); // a longer step has waited for a stalled disk or a suspended machine

    private long _resumed = time.GetTimestamp();
    private SequenceNumber _last = sequence.Last;
    private int _waiters; // callers waiting for the work; updated atomically

    /// <summary>True to work without pauses, because blocks are flushed faster than they are compacted.</summary>
    public bool IsBehind { private get; set; }

    /// <summary>Suspends throttling until the matching call to <see cref="EndUnthrottled"/>. Calls nest. Safe for concurrent use.</summary>
    public void BeginUnthrottled() => Interlocked.Increment(ref _waiters);

    /// <summary>Ends one <see cref="BeginUnthrottled"/>. Safe for concurrent use.</summary>
    public void EndUnthrottled() => Interlocked.Decrement(ref _waiters);

    /// <summary>Returns how long to pause. Call it between small steps of work.</summary>
    /// <returns>Null to continue. Otherwise the pause (zero if there were no writes), after which the caller must call <see cref="Resume"/>.</returns>
    public TimeSpan? PauseDue()
    {
        TimeSpan worked = time.GetElapsedTime(_resumed);
        if (IsBehind || Volatile.Read(ref _waiters) > 0 || worked < Slice)
        {
            return null;
        }

        return sequence.Last > _last ? (worked < MaxSlice ? worked : MaxSlice) * ((1 / Share) - 1) : TimeSpan.Zero;
    }

    /// <summary>Blocks for the pause that is due, if any.</summary>
    public void PauseIfDue(CancellationToken cancellationToken)
    {
        if (PauseDue() is { } pause)
        {
            cancellationToken.WaitHandle.WaitOne(pause);
            Resume();
        }
    }

    /// <summary>Starts a time slice.</summary>
    public void Resume()
    {
        _resumed = time.GetTimestamp();
        _last = sequence.Last;
    }
}
