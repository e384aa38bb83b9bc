using Microsoft.Extensions.Logging;

namespace Tsdb.Storage.Telemetry;

/// <summary>The log messages of retention.</summary>
internal static partial class RetentionLog
{
    [LoggerMessage(140, LogLevel.Warning,
        "A new or shortened retention or size limit affects about {Samples} samples ({Bytes} bytes in blocks), which will be deleted from {Deadline:u} on. "
        + "To keep them, restore {Settings} before then. To delete them now, run `tsdb retention apply`.")]
    public static partial void Hidden(ILogger log, long samples, long bytes, DateTimeOffset deadline, string settings);

    [LoggerMessage(141, LogLevel.Warning, "The retention grace period was ended on request: about {Samples} samples are deleted.")]
    public static partial void EndedOnRequest(ILogger log, long samples);

    [LoggerMessage(142, LogLevel.Warning, "The disk is full, which ends the retention grace period: its samples are deleted, except in tiered blocks.")]
    public static partial void EndedByFullDisk(ILogger log);

    [LoggerMessage(143, LogLevel.Error, "{Damage}. The former retention settings are unknown, so expired data is kept for a new grace period.")]
    public static partial void Corrupt(ILogger log, string damage);

    [LoggerMessage(144, LogLevel.Warning, "The retention settings could not be recorded, so a restart may start their grace period again: {Reason}")]
    public static partial void NotSaved(ILogger log, string reason);

    [LoggerMessage(145, LogLevel.Warning, "Expired data is kept until the cluster's settings can be read and a decision can be logged: {Reason}")]
    public static partial void Paused(ILogger log, string reason);
}
