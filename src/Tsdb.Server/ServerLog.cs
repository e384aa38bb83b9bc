namespace Tsdb.Server;

/// <summary>Startup log messages.</summary>
internal static partial class ServerLog
{
    /// <summary>Logs the listen addresses.</summary>
    // Scripts wait for "listens on".
    [LoggerMessage(3, LogLevel.Information, "TsdbServer {Version} listens on {Urls}")]
    public static partial void Listening(ILogger logger, string urls, string version);

    /// <summary>Warns that the cluster settings are ignored.</summary>
    [LoggerMessage(6, LogLevel.Warning,
        "This server has left its cluster and runs standalone, ignoring its --cluster settings. To create or join another cluster, delete {Folder}")]
    public static partial void LeftCluster(ILogger logger, string folder);

    /// <summary>Warns of a flag that does not have its usual effect.</summary>
    [LoggerMessage(7, LogLevel.Warning, "{Note}")]
    public static partial void CommandLineNote(ILogger logger, string note);

    /// <summary>Reports that the open-file limit allows fewer connections than configured.</summary>
    [LoggerMessage(EventId = 5, Message =
        "Connections are limited to {Connections} instead of {Wanted} (setting Http:MaxConnections) because the open-file limit is {Files}. "
            + "Raise it with ulimit -n, systemd's LimitNOFILE= or Docker's --ulimit nofile=.")]
    public static partial void ConnectionLimitLowered(ILogger logger, LogLevel level, long connections, long wanted, long files);
}
