using Microsoft.Extensions.Logging;

namespace Tsdb.Monitoring.Notifying;

/// <summary>The log messages of the notifier.</summary>
internal static partial class NotifierLog
{
    [LoggerMessage(1, LogLevel.Warning, "Alerts cannot be sent to {Alertmanager}, and are retried: {Reason}")]
    public static partial void Retrying(this ILogger logger, string alertmanager, string reason);

    [LoggerMessage(2, LogLevel.Information, "Alerts reach {Alertmanager} again")]
    public static partial void Recovered(this ILogger logger, string alertmanager);

    [LoggerMessage(3, LogLevel.Error, "Dropped {Count} alerts for {Alertmanager}: {Reason}")]
    public static partial void Dropped(this ILogger logger, int count, string alertmanager, string reason);

    [LoggerMessage(4, LogLevel.Error, "{Count} discovered Alertmanagers are ignored, because their address or scheme is invalid")]
    public static partial void InvalidTargets(this ILogger logger, int count);

    [LoggerMessage(5, LogLevel.Error, "The template of {Webhook} failed, so the message has the default form: {Reason}")]
    public static partial void TemplateFailed(this ILogger logger, string webhook, string reason);

    [LoggerMessage(6, LogLevel.Warning, "The template of {Webhook} prints <no value>, because it names a field that does not exist")]
    public static partial void UnknownField(this ILogger logger, string webhook);

    [LoggerMessage(7, LogLevel.Warning, "{Webhook} has accepted an alert only with its texts cut to {Bytes} bytes")]
    public static partial void Shortened(this ILogger logger, string webhook, int bytes);

    [LoggerMessage(8, LogLevel.Warning, "The announced alerts cannot be stored or reviewed, which is retried: {Reason}")]
    public static partial void LedgerFailed(this ILogger logger, string reason);

    [LoggerMessage(9, LogLevel.Error, "The record of an announced alert is kept, but its end cannot be sent: {Reason}")]
    public static partial void UnreadableRecord(this ILogger logger, string reason);
}
