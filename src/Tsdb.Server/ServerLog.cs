namespace Tsdb.Server;

/// <summary>Log messages of the server's start.</summary>
internal static partial class ServerLog
{
    /// <summary>Says where the server listens.</summary>
    [LoggerMessage(3, LogLevel.Information, "TsdbServer {Version} listens on {Urls}")]
    public static partial void Listening(ILogger logger, string urls, string version);

    /// <summary>Says that the data lies where an earlier version kept it.</summary>
    [LoggerMessage(4, LogLevel.Warning, "The data folder is {Folder}, as there is no data in {Expected}: move it there, or name it with --data-dir")]
    public static partial void DataElsewhere(ILogger logger, string folder, string expected);

    /// <summary>Says that the settings of the cluster do not count.</summary>
    [LoggerMessage(6, LogLevel.Warning,
        "This server left its cluster and is a single one, whatever its --cluster settings say. To let it begin or join another one, delete {Folder}")]
    public static partial void LeftCluster(ILogger logger, string folder);

    /// <summary>Says that fewer connections can be open than the settings allow.</summary>
    [LoggerMessage(EventId = 5, Message =
        "Only {Connections} connections can be open at once, not {Wanted} (setting Http:MaxConnections), as the system lets this process open {Files} files. "
            + "Raise that with ulimit -n, systemd's LimitNOFILE= or docker's --ulimit nofile=.")]
    public static partial void FewConnections(ILogger logger, LogLevel level, long connections, long wanted, long files);
}
