using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Tsdb.Embedded;

/// <summary>Connects the hints of <see cref="ITsdb"/> to the application's logger.</summary>
internal static partial class NoticeLog
{
    public static Notices For(ILoggerFactory logging) =>
        new(logging == NullLoggerFactory.Instance ? StandardError.Write : notice => Log(logging.CreateLogger<TimeSeriesDatabase>(), notice));

    [LoggerMessage(2, LogLevel.Warning, "{Notice}")]
    private static partial void Log(ILogger logger, string notice);
}
