using Microsoft.Extensions.Logging;
using Tsdb.Model.Time;

namespace Tsdb.Storage.Telemetry;

/// <summary>The log messages of the storage tier.</summary>
internal static partial class TierLog
{
    [LoggerMessage(101, LogLevel.Information, "{Action} block {Block}: {Bytes} bytes from {Range} are now at {Location}.")]
    public static partial void Tiered(ILogger logger, string action, string block, long bytes, TimeRange range, string location);

    [LoggerMessage(102, LogLevel.Information, "Deleted the {Kind} {Block} from the storage tier.")]
    public static partial void Collected(ILogger logger, string kind, string block);

    [LoggerMessage(103, LogLevel.Warning, "Tiering is delayed, and will be retried: {Reason}")]
    public static partial void Delayed(ILogger logger, string reason);

    [LoggerMessage(104, LogLevel.Information, "Tiering has resumed.")]
    public static partial void Resumed(ILogger logger);

    [LoggerMessage(105, LogLevel.Warning, "The cache {Path} failed, so tiered chunks are cached in 16 MiB of memory for a while: {Reason}")]
    public static partial void CacheFailed(ILogger logger, string path, string reason);

    [LoggerMessage(106, LogLevel.Warning, "{Reason} It takes the new holder {Holder} in the storage tier, and leaves {Former} as it is.")]
    public static partial void Cloned(ILogger logger, string reason, string holder, string former);

    [LoggerMessage(107, LogLevel.Warning, "{Corruption}. This data directory gets a new holder; remove the former one with tsdb tier forget.")]
    public static partial void HolderLost(ILogger logger, string corruption);

    [LoggerMessage(108, LogLevel.Warning, "{Finding}")]
    public static partial void Found(ILogger logger, string finding);

    [LoggerMessage(109, LogLevel.Warning, "Forgot the holder {Holder}, which released {Blocks} blocks in the storage tier.")]
    public static partial void Forgot(ILogger logger, string holder, int blocks);
}
