using Microsoft.Extensions.Logging;

namespace Tsdb.Client.Errors;

/// <summary>The log messages of the client.</summary>
internal static partial class ClientLog
{
    [LoggerMessage(1, LogLevel.Warning, "A request failed and will be retried: {Reason}")]
    public static partial void Failing(this ILogger logger, string reason);

    [LoggerMessage(2, LogLevel.Information, "Requests succeed again, at {Endpoint}")]
    public static partial void Recovered(this ILogger logger, Uri endpoint);

    [LoggerMessage(3, LogLevel.Error, "Samples are lost. {Reason}")]
    public static partial void Lost(this ILogger logger, string reason);

    [LoggerMessage(4, LogLevel.Warning, "{Notice}")]
    public static partial void Notice(this ILogger logger, string notice);
}
