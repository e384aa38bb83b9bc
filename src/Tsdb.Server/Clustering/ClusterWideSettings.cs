using Tsdb.Cluster.Joining;
using Tsdb.Cluster.Membership;
using Tsdb.Cluster.Placement;
using Tsdb.Embedded.Configuration;
using Tsdb.Server.Configuration;
using Tsdb.Storage.Retention;

namespace Tsdb.Server.Clustering;

/// <summary>Applies and changes the settings that all members share. Safe for concurrent use.</summary>
internal sealed partial class ClusterWideSettings(ServerOptions options, NodeRuntime runtime, SettingsStore stored, ILogger<ClusterWideSettings> logger)
{
    private volatile ServerOptions? _adopted;
    private volatile bool _hasRole;

    /// <inheritdoc cref="IClusterHost.Options"/>
    public ServerOptions Options { get => _adopted ?? options; set => _adopted = value; }

    /// <summary>Replaces this server's values with the committed ones, which a member knows once it is prepared.</summary>
    /// <exception cref="ClusterException">A committed value is invalid on this server.</exception>
    public void Adopt()
    {
        if (runtime.Role is not ClusterMember member)
        {
            _adopted = WithClusterState(options);
            return;
        }

        if (runtime.Node.Settings.Version == 0)
        {
            stored.Adopt(SettingPairs.Of(member.Settings)); // a start without a quorum has applied no map
        }

        _adopted = WithClusterState(With(member.Settings));

        foreach ((Setting setting, string local, string effective) in SharedSettings.FindDifferences(options, Options))
        {
            LogOverridden(logger, setting.Key, setting.Option, local, effective);
        }
    }

    /// <inheritdoc cref="IClusterHost.ChangeSettingsAsync"/>
    public async Task<IReadOnlyList<(string Key, IReadOnlyList<string> Values)>> ChangeAsync(
        IEnumerable<(string Key, IReadOnlyList<string> Values)> changed,
        IEnumerable<(string Key, IReadOnlyList<string> Values)> expected,
        CancellationToken cancellationToken) => SettingPairs.Of(await ClusterAdmin.RunAsync(
            () => runtime.Member.Commands.SetAsync(SettingPairs.ToSettings(changed), SettingPairs.ToSettings(expected), cancellationToken)));

    /// <summary>Allows retention decisions, now that the database knows whether it is a replica.</summary>
    public void Start() => _hasRole = true;

    private ServerOptions With(IEnumerable<ClusterSetting> committed)
    {
        try
        {
            return SharedSettings.Adopt(options, SettingPairs.Of(committed));
        }
        catch (SettingException error)
        {
            throw new ClusterException($"The cluster-wide settings are invalid on this server. {error.Message}", error);
        }
    }

    private ServerOptions WithClusterState(ServerOptions own) =>
        own with { Storage = own.Storage with { ReadCommittedRetention = ReadRetentionAsync } };

    // An empty change asks the Raft leader, and also brings the limits of tenants up to date.
    private async Task<RetentionSettings?> ReadRetentionAsync(CancellationToken cancellationToken)
    {
        if (!_hasRole)
        {
            return null;
        }

        // The primary of a promoted standby may have extended its retention since the standby started.
        ServerOptions latest = runtime.Role is ClusterMember member ? With(await member.Commands.SetAsync([], [], cancellationToken)) : stored.Preview(Options);
        return latest.Storage.RetentionSettings;
    }

    [LoggerMessage(1, LogLevel.Warning,
        "{Setting} ({Option}) is {Own} on this server, but the cluster-wide value {Holds} takes precedence. Change it with tsdb cluster set")]
    private static partial void LogOverridden(ILogger logger, string setting, string option, string own, string holds);
}
