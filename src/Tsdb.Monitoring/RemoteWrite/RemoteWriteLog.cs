using Microsoft.Extensions.Logging;

namespace Tsdb.Monitoring.RemoteWrite;

/// <summary>The log messages of outgoing remote write.</summary>
internal static partial class RemoteWriteLog
{
    [LoggerMessage(1, LogLevel.Warning, "Remote write to {Endpoint} failed and is retried: {Reason}")]
    public static partial void Retrying(this ILogger logger, string endpoint, string reason);

    [LoggerMessage(2, LogLevel.Error, "Remote write to {Endpoint} was rejected ({Kind}: {Total} so far): {Reason}")]
    public static partial void Rejected(this ILogger logger, string endpoint, OutgoingKind kind, long total, string reason);

    [LoggerMessage(3, LogLevel.Warning, "Remote write to {Endpoint} drops data ({Kind}: {Total} so far): {Reason}")]
    public static partial void Dropped(this ILogger logger, string endpoint, OutgoingKind kind, long total, string reason);

    [LoggerMessage(4, LogLevel.Warning,
        "Remote write to {Endpoint} continues with the stored samples from {From}, because {Reason}. Samples that were written meanwhile with older "
        + "timestamps are not sent")]
    public static partial void CatchingUp(this ILogger logger, string endpoint, string from, string reason);

    [LoggerMessage(5, LogLevel.Warning, "The receiver of remote write to {Endpoint} may lack samples written since {From}: {Reason}")]
    public static partial void MayHaveGap(this ILogger logger, string endpoint, string from, string reason);

    [LoggerMessage(6, LogLevel.Error, "Remote write to {Endpoint} stopped, and resumes at its last position")]
    public static partial void Restarting(this ILogger logger, Exception error, string endpoint);

    [LoggerMessage(7, LogLevel.Error, "Remote write starts at the present and skips what was left to send, because its positions cannot be read: {Reason}")]
    public static partial void PositionsLost(this ILogger logger, string reason);

    [LoggerMessage(8, LogLevel.Warning, "The positions of remote write cannot be saved, so a restart may send samples again: {Reason}")]
    public static partial void PositionsNotSaved(this ILogger logger, string reason);

    [LoggerMessage(9, LogLevel.Information, "Remote write to {Endpoint} is no longer configured; it had sent everything written before {Until}")]
    public static partial void Removed(this ILogger logger, string endpoint, string until);

    [LoggerMessage(10, LogLevel.Information,
        "This node takes over remote write to {Endpoint} with the writes since {From}; what a former primary had not sent before then is missing")]
    public static partial void TakingOver(this ILogger logger, string endpoint, string from);

    [LoggerMessage(11, LogLevel.Warning,
        "Remote write to {Endpoint} continues with the stored samples, including late ones, because it has been behind for an hour")]
    public static partial void Deferring(this ILogger logger, string endpoint);

    [LoggerMessage(12, LogLevel.Warning,
        "Remote write to {Endpoint} {Effect} ({Total} so far, as in {Metric}): its protocol cannot carry them. Forward:Url sends an exact copy")]
    public static partial void Unsupported(this ILogger logger, string endpoint, string effect, long total, string metric);

    [LoggerMessage(13, LogLevel.Warning,
        "Remote write leaves out the tables of the database {Database}. To send their new rows, name it with --remote-write-database")]
    public static partial void LeftOut(this ILogger logger, string database);
}
