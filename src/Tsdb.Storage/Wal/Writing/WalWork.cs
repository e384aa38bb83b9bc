namespace Tsdb.Storage.Wal.Writing;

/// <summary>One batch of work that the holder of the turn takes from the queue.</summary>
/// <param name="Records">The records to write; may be none.</param>
/// <param name="Position">The position after the last of them.</param>
/// <param name="IsTick">True when a sync interval has passed.</param>
/// <param name="FirstSegmentKept">Segments before this one may be deleted.</param>
/// <param name="IsTrimming">True if a trim was requested.</param>
/// <param name="FirstSegmentOpen">When trimming: segments before this one are sealed and must not change again.</param>
/// <param name="IsClosing">True if this is the last batch.</param>
internal readonly record struct WalWork(
    PendingRecords Records, long Position, bool IsTick, long FirstSegmentKept, bool IsTrimming, long FirstSegmentOpen, bool IsClosing)
{
    /// <summary>The error that ended a writer's attempt at this work, which the flusher continues.</summary>
    public Exception? WriterError { get; init; }
}
