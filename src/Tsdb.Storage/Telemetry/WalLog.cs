using Microsoft.Extensions.Logging;

namespace Tsdb.Storage.Telemetry;

/// <summary>The WAL's log messages.</summary>
internal static partial class WalLog
{
    [LoggerMessage(1, LogLevel.Error, "The WAL {Directory} could not be written or synced; writes are rejected until a restart.")]
    public static partial void Poisoned(this ILogger logger, string directory, Exception error);

    [LoggerMessage(2, LogLevel.Error, "The disk of the WAL {Directory} is full; writes are rejected until space is freed.")]
    public static partial void DiskFull(this ILogger logger, string directory, Exception error);

    [LoggerMessage(3, LogLevel.Warning, "The disk of the WAL {Directory} has free space again; accepting writes.")]
    public static partial void DiskSpaceAvailable(this ILogger logger, string directory);

    [LoggerMessage(4, LogLevel.Error, "The WAL {Directory} was closed while it was not writable: {Reason} Unsynced writes are dropped.")]
    public static partial void ClosedInOutage(this ILogger logger, string directory, string reason);

    [LoggerMessage(11, LogLevel.Error, "Writes are rejected. {Reason}")]
    public static partial void DirectoryMissing(this ILogger logger, string reason);

    [LoggerMessage(12, LogLevel.Warning, "The WAL {Directory} is back at its path; accepting writes.")]
    public static partial void DirectoryRestored(this ILogger logger, string directory);

    [LoggerMessage(5, LogLevel.Warning, "Cannot delete obsolete segments of the WAL {Directory}; will retry later.")]
    public static partial void SegmentNotDeleted(this ILogger logger, string directory, Exception error);

    [LoggerMessage(
        6, LogLevel.Warning, "{Path} ends in an incomplete write at byte {OffsetBytes}; truncating {TornBytes} bytes.")]
    public static partial void TornTail(this ILogger logger, string path, long offsetBytes, long tornBytes);

    [LoggerMessage(9, LogLevel.Information,
        "{Path} was not closed cleanly: its records end at byte {OffsetBytes}; truncating {RoomBytes} preallocated bytes.")]
    public static partial void PreallocationTruncated(this ILogger logger, string path, long offsetBytes, long roomBytes);

    [LoggerMessage(10, LogLevel.Information,
        "{Path} was not closed cleanly: its records end at byte {OffsetBytes}; truncating {Bytes} bytes left by its former use as segment {FormerNumber} "
        + "or by an incomplete write.")]
    public static partial void StaleTailTruncated(this ILogger logger, string path, long offsetBytes, long bytes, long formerNumber);

    [LoggerMessage(
        7, LogLevel.Error, "{Path} is corrupt from byte {OffsetBytes} to {EndBytes} ({Reason}); the records in that range are lost, and replay continues.")]
    public static partial void Quarantined(this ILogger logger, string path, long offsetBytes, long endBytes, string reason);

    [LoggerMessage(
        8, LogLevel.Information, "Replayed {Directory}: segments {FirstSegment} to {LastSegment}, {Records} records, {Series} series, {Samples} samples.")]
    public static partial void Replayed(this ILogger logger, string directory, long firstSegment, long lastSegment, long records, long series, long samples);
}
