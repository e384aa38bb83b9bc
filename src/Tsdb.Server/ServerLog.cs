namespace Tsdb.Server;

/// <summary>Startup log messages.</summary>
internal static partial class ServerLog
{
    /// <summary>Logs the listen addresses.</summary>
    [LoggerMessage(3, LogLevel.Information, "TsdbServer {Version} listens on {Urls}")]
    public static partial void Listening(ILogger logger, string urls, string version);

    /// <summary>Warns that the data is in the location of an earlier version.</summary>
    [LoggerMessage(4, LogLevel.Warning, "The data folder is {Folder}, as there is no data in {Expected}: move it there, or name it with --data-dir")]
    public static partial void DataElsewhere(ILogger logger, string folder, string expected);

    /// <summary>Warns that the cluster settings are ignored.</summary>
    [LoggerMessage(6, LogLevel.Warning,
        "This server left its cluster and is a single one, whatever its --cluster settings say. To let it begin or join another one, delete {Folder}")]
    public static partial void LeftCluster(ILogger logger, string folder);

    /// <summary>Reports that the open-file limit allows fewer connections than configured.</summary>
    [LoggerMessage(EventId = 5, Message =
        "Only {Connections} connections can be open at once, not {Wanted} (setting Http:MaxConnections), as the system lets this process open {Files} files. "
            + "Raise that with ulimit -n, systemd's LimitNOFILE= or docker's --ulimit nofile=.")]
    public static partial void FewConnections(ILogger logger, LogLevel level, long connections, long wanted, long files);
}
