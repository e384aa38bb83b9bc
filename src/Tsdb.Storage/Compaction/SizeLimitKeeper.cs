using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Retention;
using Tsdb.Storage.Threads;

namespace Tsdb.Storage.Compaction;

/// <summary>Applies the size limit after each round of flushes and before each compaction: a background round comes too late for a fast writer.</summary>
/// <param name="space">Measures the data directory.</param>
/// <param name="decider">Decides which blocks are removed.</param>
/// <param name="expiry">Removes them.</param>
internal sealed class SizeLimitKeeper(SpaceBudget space, RetentionDecider decider, BlockExpiry expiry)
{
    private volatile TaskCompletionSource _due = new(TaskCreationOptions.RunContinuationsAsynchronously);

    // On a full disk each check deletes a block, so only the retries of the flush may set that pace.
    private bool ChecksCompactions => space.Share.IsLimited && !decider.IsOutOfSpace;

    /// <summary>Makes a check due. Safe for concurrent use.</summary>
    public void Request() => _due.TrySetResult();

    /// <summary>Waits until a check is due and no compaction is running, and deletes the blocks beyond the limit.</summary>
    /// <param name="exclusive">Held while blocks are compacted or removed.</param>
    /// <param name="commitPending">Commits a compaction whose commit has failed, since its inputs must not be deleted before.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public async Task CheckWhenDueAsync(SemaphoreSlim exclusive, Action commitPending, CancellationToken cancellationToken)
    {
        await _due.Task.WaitAsync(cancellationToken).ConfigureAwait(false);
        await exclusive.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await DedicatedThread.RunAsync(() =>
            {
                commitPending();
                expiry.DropOversize(Decide(cancellationToken));
            }).ConfigureAwait(false);
        }
        finally
        {
            exclusive.Release();
        }
    }

    /// <summary>Makes room for the output of a compaction, and runs it unless that has deleted one of its inputs.</summary>
    public void Run(PlannedCompaction compaction, Action<PlannedCompaction, CancellationToken> compact, CancellationToken cancellationToken)
    {
        space.CompactionBytes = compaction.Removed.Sum(block => block.Meta.SizeBytes);
        try
        {
            List<BlockMeta> oversize = ChecksCompactions ? Decide(cancellationToken) : [];
            expiry.DropOversize(oversize);
            if (!oversize.Exists(compaction.Job.Inputs.Contains))
            {
                compact(compaction, cancellationToken);
            }
        }
        finally
        {
            space.CompactionBytes = 0;
        }
    }

    /// <summary>Deletes the blocks beyond the limit if a check is due. Call on the thread of the running compaction.</summary>
    /// <returns>False if they include one of its inputs. The compaction must then be abandoned, so that the next check can delete them.</returns>
    public bool TryCheckDuring(PlannedCompaction compaction, CancellationToken cancellationToken)
    {
        if (!_due.Task.IsCompleted || !ChecksCompactions)
        {
            return true;
        }

        List<BlockMeta> oversize = Decide(cancellationToken);
        if (oversize.Exists(compaction.Job.Inputs.Contains))
        {
            return false;
        }

        expiry.DropOversize(oversize);
        return true;
    }

    private List<BlockMeta> Decide(CancellationToken cancellationToken)
    {
        if (_due.Task.IsCompleted) // otherwise the background loop is waiting for it
        {
            _due = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }

        decider.DecideAsync(isOrdered: false, cancellationToken).GetAwaiter().GetResult();
        return expiry.FindOversize();
    }
}
