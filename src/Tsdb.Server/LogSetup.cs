using Tsdb.Embedded.Configuration;
using Tsdb.Server.Configuration;
using Tsdb.Server.Transport;

namespace Tsdb.Server;

/// <summary>Configures the server log.</summary>
internal static class LogSetup
{
    private const string TimestampFormat = "yyyy-MM-dd'T'HH:mm:ss.fff'Z'";

    /// <summary>Sets the levels and the format.</summary>
    /// <exception cref="SettingException">A level is unknown.</exception>
    public static void AddLog(this WebApplicationBuilder builder, ServerOptions options)
    {
        if (options.LogLevel is { } level)
        {
            builder.Configuration.AddInMemoryCollection(
                [new("Logging:LogLevel:Default", $"{level}"), new("Logging:LogLevel:Microsoft", $"{(level > LogLevel.Warning ? level : LogLevel.Warning)}")]);
        }

        LogLevels.Check(builder.Configuration);

        // A startup failure is reported in one line; the host would add a stack trace.
        builder.Logging.AddFilter("Microsoft.Extensions.Hosting.Internal.Host", LogLevel.None);
        builder.Logging.AddFilter("DotNext", LogLevel.Error); // the cluster logs an unreachable member once, not 4 times a second
        builder.Logging.AddFilter("DotNext.Net.Cluster.Consensus.Raft.NetworkTransport", LogLevel.None); // otherwise any rejected peer could flood the log
        builder.Logging.AddSimpleConsole(console =>
        {
            console.SingleLine = true;
            console.UseUtcTimestamp = true;
            console.TimestampFormat = TimestampFormat + " ";
        });
        if (options.LogsJson || "json".Equals(builder.Configuration["Logging:Console:FormatterName"], StringComparison.OrdinalIgnoreCase))
        {
            builder.Logging.AddJsonConsole(console => (console.UseUtcTimestamp, console.TimestampFormat) = (true, TimestampFormat));
        }

        VisibleConsoleFormatter.Use(builder.Services);
        builder.Services.PostConfigure<LoggerFilterOptions>(UnloggedRequests.DisableHostDiagnostics);
    }
}
