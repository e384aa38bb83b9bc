using Microsoft.Extensions.Logging;

namespace Tsdb.Storage.Telemetry;

/// <summary>The engine's log messages.</summary>
internal static partial class StorageLog
{
    [LoggerMessage(1, LogLevel.Information, "Opened {Path}: {Blocks} blocks, {Series} series and {Samples} samples from the log, in {Milliseconds:F0} ms.")]
    public static partial void Opened(ILogger log, string path, int blocks, long series, long samples, double milliseconds);

    [LoggerMessage(60, LogLevel.Warning,
        "{Path} is open without a lock, as AllowUnlockedFolder permits: another process that opens it, too, would destroy data. {Reason}")]
    public static partial void Unlocked(ILogger log, string path, string reason);

    [LoggerMessage(61, LogLevel.Error, "What is in memory cannot be saved. {Reason}")]
    public static partial void FolderGone(ILogger log, string reason);

    [LoggerMessage(2, LogLevel.Debug, "Flushed {Samples} samples of shard {Shard} to {Blocks} block(s) in {Milliseconds:F0} ms.")]
    public static partial void Flushed(ILogger log, long samples, int shard, int blocks, double milliseconds);

    [LoggerMessage(3, LogLevel.Error, "A flush failed; nothing is lost, and it will be tried again in a second.")]
    public static partial void FlushFailed(ILogger log, Exception failure);

    [LoggerMessage(4, LogLevel.Information, "Deleted {Blocks} block(s) whose samples are older than the retention period.")]
    public static partial void Expired(ILogger log, int blocks);

    [LoggerMessage(33, LogLevel.Warning, "The clock says {Clock:u}, which is more than a day ahead of {Expected:u}, where the newest sample, or the clock "
        + "until now, would have it. Should it be "
        + "wrong, put it right: retention believes it, and deletes what is too old by it, only when it has said so for a day.")]
    public static partial void ClockFarAhead(ILogger log, DateTimeOffset clock, DateTimeOffset expected);

    [LoggerMessage(32, LogLevel.Information, "Deleted the oldest {Blocks} block(s), {Bytes} bytes: all together took more than RetentionBytes, {Limit}.")]
    public static partial void BeyondSize(ILogger log, int blocks, long bytes, long limit);

    [LoggerMessage(5, LogLevel.Warning, "The block folder {Path} is named by no MANIFEST: most likely a stop came between writing or deleting it and "
        + "the MANIFEST, and its samples are in the log or meant to go. Moved to {Quarantine}.")]
    public static partial void Orphan(ILogger log, string path, string quarantine);

    [LoggerMessage(
        6, LogLevel.Information, "The data folder was written with {Old} shards and is opened with {New}: what the log holds moves to blocks first.")]
    public static partial void Resharding(ILogger log, int old, int @new);

    [LoggerMessage(12, LogLevel.Information, "Opening {Path}: {Progress}, at {MebibytesPerSecond:F1} MiB/s.")]
    public static partial void Replaying(ILogger log, string path, object progress, double mebibytesPerSecond);

    [LoggerMessage(8, LogLevel.Debug, "Wrote a checkpoint of shard {Shard}: {Samples} samples, {Bytes} bytes, in {Milliseconds:F0} ms.")]
    public static partial void Checkpointed(ILogger log, int shard, long samples, long bytes, double milliseconds);

    [LoggerMessage(9, LogLevel.Warning, "No checkpoint of shard {Shard} could be written; nothing is lost, but the next start has more of the log to replay.")]
    public static partial void CheckpointFailed(ILogger log, int shard, Exception failure);

    [LoggerMessage(10, LogLevel.Warning, "Checkpoints of shard {Shard} that are no longer needed could not be deleted; tried again later.")]
    public static partial void CheckpointNotDeleted(ILogger log, int shard, Exception failure);

    [LoggerMessage(11, LogLevel.Warning, "{Detail}. Nothing is lost: the checkpoint before it, or the whole log, is read instead.")]
    public static partial void CheckpointDamaged(ILogger log, string detail);

    [LoggerMessage(
        7, LogLevel.Warning, "{Damage}. What counts was worked out from its other edits, the blocks and the logs, and written anew: {Blocks} block(s).")]
    public static partial void ManifestRebuilt(ILogger log, string damage, int blocks);

    [LoggerMessage(43, LogLevel.Warning, "Blocks that the damaged MANIFEST still named are not there: {Blocks}. Most likely others took their place, or they "
        + "had expired: edits are missing that would tell.")]
    public static partial void BlocksGone(ILogger log, string blocks);

    [LoggerMessage(60, LogLevel.Warning, "The block folder {Path} is not needed any more and cannot be deleted yet: {Reason} It is tried again by itself.")]
    public static partial void BlockLeft(ILogger log, string path, string reason);

    [LoggerMessage(61, LogLevel.Warning,
        "{Path} belongs to nothing and cannot be put aside or deleted: {Reason} It costs nothing but its room, and the next start tries again.")]
    public static partial void LeftoverStays(ILogger log, string path, string reason);

    [LoggerMessage(22, LogLevel.Information, "Deleted {Blocks} block(s) of {Bytes} bytes, every sample of which was deleted or is too old.")]
    public static partial void Deleted(ILogger log, int blocks, long bytes);

    [LoggerMessage(21, LogLevel.Warning,
        "The tombstones of {Path} end in an unfinished record of {TornBytes} bytes; it is cut off: that deletion was never acknowledged.")]
    public static partial void TombstonesTorn(ILogger log, string path, long tornBytes);

    [LoggerMessage(
        23, LogLevel.Warning, "{Damage}. Every deletion is known from its copy; the file is written anew now, or with the next deletion if the disk refuses.")]
    public static partial void TombstonesMended(ILogger log, string damage);

    [LoggerMessage(13, LogLevel.Debug, "{Forgotten} idle series of shard {Shard} left memory, {Kept} stay; took {Milliseconds:F0} ms.")]
    public static partial void Forgotten(ILogger log, int forgotten, int shard, int kept, double milliseconds);

    [LoggerMessage(
        30, LogLevel.Debug, "{What} {Inputs} block(s) of {Samples} samples into {Outputs} of level {Level}: {ReadBytes} bytes became {WrittenBytes}; "
        + "took {Milliseconds:F0} ms, pauses included.")]
    public static partial void Merged(
        ILogger log, string what, int inputs, int outputs, int level, long samples, long readBytes, long writtenBytes, double milliseconds);

    [LoggerMessage(31, LogLevel.Error, "Blocks could not be merged; nothing is lost, and it will be tried again.")]
    public static partial void MergeFailed(ILogger log, Exception failure);

    [LoggerMessage(50, LogLevel.Information, "Made the snapshot {Path}: {Blocks} blocks and the log, in {Milliseconds:F0} ms.")]
    public static partial void Snapshot(ILogger log, string path, int blocks, double milliseconds);

    [LoggerMessage(20, LogLevel.Warning, "The metric metadata of {Path} has {DamagedBytes} bytes that cannot be read: the families in them are known again "
        + "once a sender tells of them.")]
    public static partial void MetadataDamaged(ILogger log, string path, long damagedBytes);

    [LoggerMessage(
        62, LogLevel.Warning, "The exemplars of {Path} have {DamagedBytes} bytes that cannot be read: what was in them is lost. Samples are not concerned.")]
    public static partial void ExemplarsDamaged(ILogger log, string path, long damagedBytes);

    [LoggerMessage(
        25, LogLevel.Warning, "{Path} has {DamagedBytes} bytes that cannot be read: the databases named there are listed again once somebody writes to them.")]
    public static partial void DatabasesDamaged(ILogger log, string path, long damagedBytes);

    [LoggerMessage(26, LogLevel.Warning,
        "The name of a database cannot be written to {Path}: {Reason} It is listed until a restart, and again once somebody writes to it.")]
    public static partial void DatabaseNotSaved(ILogger log, string path, string reason);

    [LoggerMessage(
        40, LogLevel.Error, "{Damage}. Its samples are left out, as are those of other damaged chunks of this block; answers that lack some say so. All "
        + "else is served. `tsdb verify` names every damaged chunk, `tsdb repair` keeps the others.")]
    public static partial void ChunkDamaged(ILogger log, string damage);

    [LoggerMessage(41, LogLevel.Warning, "{Blocks} block(s) stay as they are and are not merged any more: {Damage}.")]
    public static partial void MergeSetAside(ILogger log, int blocks, string damage);

    [LoggerMessage(44, LogLevel.Warning, "{Damage}. Nothing of it is lost.")]
    public static partial void BlockMended(ILogger log, string damage);

    [LoggerMessage(70, LogLevel.Warning, "{Reason} This is logged at most once an hour.")]
    public static partial void NewSeriesRejected(ILogger log, string reason);

    [LoggerMessage(45, LogLevel.Information, "A page of a block that the disk cannot read will end the process: {Reason}.")]
    public static partial void PagesUnguarded(ILogger log, string reason);

    [LoggerMessage(42, LogLevel.Error,
        "{Damage}. The whole block is left out: missing are {Loss} is damaged. Answers that may lack some of it say so. All else is served.")]
    public static partial void BlockFenced(ILogger log, string damage, string loss);
}
