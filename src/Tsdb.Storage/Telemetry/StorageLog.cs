using Microsoft.Extensions.Logging;

namespace Tsdb.Storage.Telemetry;

/// <summary>The engine's log messages.</summary>
internal static partial class StorageLog
{
    [LoggerMessage(1, LogLevel.Information, "Opened {Path}: {Blocks} blocks, {Series} series and {Samples} samples from the WAL, in {Milliseconds:F0} ms.")]
    public static partial void Opened(ILogger log, string path, int blocks, long series, long samples, double milliseconds);

    [LoggerMessage(60, LogLevel.Warning,
        "{Path} is open without a lock, because AllowUnlockedFolder is set. A second process that opens it would destroy data. {Reason}")]
    public static partial void OpenedWithoutLock(ILogger log, string path, string reason);

    [LoggerMessage(61, LogLevel.Error, "Cannot persist in-memory data. {Reason}")]
    public static partial void DirectoryMissing(ILogger log, string reason);

    [LoggerMessage(2, LogLevel.Debug, "Flushed {Samples} samples of shard {Shard} to {Blocks} block(s) in {Milliseconds:F0} ms.")]
    public static partial void Flushed(ILogger log, long samples, int shard, int blocks, double milliseconds);

    [LoggerMessage(3, LogLevel.Error, "A flush failed and will be retried in 1 s; no data is lost.")]
    public static partial void FlushFailed(ILogger log, Exception failure);

    [LoggerMessage(4, LogLevel.Information, "Deleted {Blocks} block(s) whose samples are older than the retention period.")]
    public static partial void Expired(ILogger log, int blocks);

    [LoggerMessage(33, LogLevel.Warning,
        "The system clock ({Clock:u}) is more than 24 h ahead of the time expected from the newest sample or earlier clock readings ({Expected:u}). "
        + "Correct it if it is wrong: retention ignores the jump until it has persisted for 24 h, then deletes data by the new time.")]
    public static partial void ClockJumped(ILogger log, DateTimeOffset clock, DateTimeOffset expected);

    [LoggerMessage(32, LogLevel.Information,
        "Deleted the oldest {Blocks} block(s), {Bytes} bytes: the total size exceeded RetentionBytes. Up to {Limit} bytes of blocks remain.")]
    public static partial void SizeLimitExceeded(ILogger log, int blocks, long bytes, long limit);

    [LoggerMessage(5, LogLevel.Warning,
        "Moved the block directory {Path} to {Quarantine} because the MANIFEST does not list it. If its samples are missing, stop the server and "
        + "run tsdb repair with --unquarantine. Otherwise you can delete it.")]
    public static partial void OrphanQuarantined(ILogger log, string path, string quarantine);

    [LoggerMessage(116, LogLevel.Information, "Deleting the block {Path}, which was replaced, dropped or not committed yet when the process stopped")]
    public static partial void PendingBlockDeleted(ILogger log, string path);

    [LoggerMessage(
        6, LogLevel.Information, "The shard count changed from {Old} to {New}; flushing the contents of the WAL to blocks first.")]
    public static partial void Resharding(ILogger log, int old, int @new);

    [LoggerMessage(117, LogLevel.Information, "An earlier release spread the fields of rows over shards; flushing the contents of the WAL to blocks first.")]
    public static partial void Relocating(ILogger log);

    [LoggerMessage(12, LogLevel.Information, "Opening {Path}: {Progress}, at {MebibytesPerSecond:F1} MiB/s.")]
    public static partial void Replaying(ILogger log, string path, object progress, double mebibytesPerSecond);

    [LoggerMessage(8, LogLevel.Debug, "Wrote a checkpoint of shard {Shard}: {Samples} samples, {Bytes} bytes, in {Milliseconds:F0} ms.")]
    public static partial void Checkpointed(ILogger log, int shard, long samples, long bytes, double milliseconds);

    [LoggerMessage(9, LogLevel.Warning, "Cannot write a checkpoint of shard {Shard}; no data is lost, but the next startup replays more of the WAL.")]
    public static partial void CheckpointFailed(ILogger log, int shard, Exception failure);

    [LoggerMessage(10, LogLevel.Warning, "Cannot delete obsolete checkpoints of shard {Shard}; will retry later.")]
    public static partial void CheckpointNotDeleted(ILogger log, int shard, Exception failure);

    [LoggerMessage(11, LogLevel.Warning, "{Detail}. No data is lost: recovery uses the previous checkpoint or the entire WAL instead.")]
    public static partial void CheckpointCorrupt(ILogger log, string detail);

    [LoggerMessage(
        7, LogLevel.Warning, "{Damage}. Rebuilt the MANIFEST from its intact edits, the blocks and the WAL: {Blocks} block(s).")]
    public static partial void ManifestRebuilt(ILogger log, string damage, int blocks);

    [LoggerMessage(43, LogLevel.Warning,
        "Blocks listed in the corrupt MANIFEST do not exist: {Blocks}. Most likely they were compacted or expired, and the edits recording that are lost.")]
    public static partial void BlocksMissing(ILogger log, string blocks);

    [LoggerMessage(63, LogLevel.Warning, "The obsolete block directory {Path} cannot be deleted yet: {Reason} Deletion is retried automatically.")]
    public static partial void BlockNotDeleted(ILogger log, string path, string reason);

    [LoggerMessage(64, LogLevel.Warning,
        "Cannot quarantine or delete the orphaned {Path}: {Reason} It only wastes disk space; the next startup retries.")]
    public static partial void OrphanNotRemoved(ILogger log, string path, string reason);

    [LoggerMessage(22, LogLevel.Information, "Deleted {Blocks} block(s) of {Bytes} bytes, all of whose samples were deleted or have expired.")]
    public static partial void Deleted(ILogger log, int blocks, long bytes);

    [LoggerMessage(21, LogLevel.Warning,
        "Truncated an incomplete record of {TornBytes} bytes at the end of the tombstones in {Path}; that deletion was never acknowledged.")]
    public static partial void TombstonesTorn(ILogger log, string path, long tornBytes);

    [LoggerMessage(
        23, LogLevel.Warning, "{Damage}. All deletions were recovered from the other copy. The file is rewritten now or, if that fails, on the next deletion.")]
    public static partial void TombstonesRepaired(ILogger log, string damage);

    [LoggerMessage(13, LogLevel.Debug, "Evicted {Forgotten} idle series from shard {Shard} in {Milliseconds:F0} ms; {Kept} remain.")]
    public static partial void SeriesEvicted(ILogger log, int forgotten, int shard, int kept, double milliseconds);

    [LoggerMessage(
        30, LogLevel.Debug, "{What} {Inputs} block(s) of {Samples} samples into {Outputs} of level {Level}: read {ReadBytes} bytes, wrote {WrittenBytes}; "
        + "took {Milliseconds:F0} ms, including throttling.")]
    public static partial void Compacted(
        ILogger log, string what, int inputs, int outputs, int level, long samples, long readBytes, long writtenBytes, double milliseconds);

    [LoggerMessage(31, LogLevel.Error, "Compaction failed and will be retried; no data is lost.")]
    public static partial void CompactionFailed(ILogger log, Exception failure);

    [LoggerMessage(50, LogLevel.Information, "Created snapshot {Path}: {Blocks} blocks and the WAL, in {Milliseconds:F0} ms.")]
    public static partial void SnapshotCreated(ILogger log, string path, int blocks, double milliseconds);

    [LoggerMessage(85, LogLevel.Error, "{Damage}")]
    public static partial void StateFileLost(ILogger log, string damage);

    [LoggerMessage(81, LogLevel.Warning, "{Path} ends in an incomplete record of {TornBytes} bytes, from an interrupted write; it is dropped.")]
    public static partial void StateFileTorn(ILogger log, string path, long tornBytes);

    [LoggerMessage(82, LogLevel.Warning,
        "The schema catalog is full ({Limit} fields, set by MaxFields): the field {Field} of the measurement {Measurement} and other new fields are stored "
        + "without an entry, so InfluxQL does not list them or know their types. This is logged at most once an hour.")]
    public static partial void SchemaFull(ILogger log, int limit, string field, string measurement);

    [LoggerMessage(83, LogLevel.Warning, "Cannot write a state file in {Path}; no acknowledged change is affected. {Reason}")]
    public static partial void StateFileNotSaved(ILogger log, string path, string reason);

    [LoggerMessage(84, LogLevel.Warning,
        "The duration of the retention policy {Policy} of the database \"{Database}\" is not enforced: {Reason}. Only the first such policy is logged.")]
    public static partial void PolicyNotEnforced(ILogger log, string policy, string database, string reason);

    [LoggerMessage(
        40, LogLevel.Error, "{Damage}. Corrupt chunks of this block are excluded from reads, and queries that need them fail. "
        + "Run `tsdb verify` to list the corrupt chunks and `tsdb repair` to salvage the others.")]
    public static partial void ChunkCorrupt(ILogger log, string damage);

    [LoggerMessage(41, LogLevel.Warning, "{Blocks} block(s) are excluded from compaction: {Damage}.")]
    public static partial void ExcludedFromCompaction(ILogger log, int blocks, string damage);

    [LoggerMessage(44, LogLevel.Warning, "{Damage}. The block was repaired; no data is lost.")]
    public static partial void BlockRepaired(ILogger log, string damage);

    [LoggerMessage(70, LogLevel.Warning, "{Reason} This is logged at most once an hour.")]
    public static partial void NewSeriesRejected(ILogger log, string reason);

    [LoggerMessage(45, LogLevel.Information, "A disk read error in a memory-mapped block will terminate the process: {Reason}.")]
    public static partial void PagesUnguarded(ILogger log, string reason);

    [LoggerMessage(42, LogLevel.Error,
        "{Damage}. The entire block is excluded from reads. Missing: {Loss} is corrupt. Queries of its time range fail until `tsdb repair` has run.")]
    public static partial void BlockExcluded(ILogger log, string damage, string loss);
}
