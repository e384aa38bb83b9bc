using Tsdb.Cluster.Placement;
using Tsdb.Cluster.Protocol;

namespace Tsdb.Cluster.Membership;

/// <summary>Converts cluster-wide settings to and from gRPC messages.</summary>
internal static class SettingMessages
{
    public static IEnumerable<Setting> Of(IEnumerable<ClusterSetting> settings) =>
        settings.Select(setting => new Setting { Name = setting.Name, Values = { setting.Values } });

    public static IEnumerable<ClusterSetting> Read(IEnumerable<Setting> messages) =>
        messages.Select(message => new ClusterSetting(message.Name, [.. message.Values]));
}
