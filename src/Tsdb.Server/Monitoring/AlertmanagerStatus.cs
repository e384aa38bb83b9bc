using System.ComponentModel;
using Tsdb.AspNetCore.Json;

namespace Tsdb.Server.Monitoring;

[Description("The server, described as an Alertmanager. The uptime is the time of its start.")]
internal sealed record AlertmanagerStatus(AlertmanagerCluster Cluster, AlertmanagerVersion VersionInfo, AlertmanagerRouting Config, Rfc3339Time Uptime);

[Description("Always disabled and without peers, since every node lists the alerts of the whole cluster.")]
internal sealed record AlertmanagerCluster(string Status, string[] Peers);

[Description("The version and the revision of this server. The other members are empty.")]
internal sealed record AlertmanagerVersion(
    string Version, string Revision, string Branch, string BuildUser, string BuildDate, string GoVersion);

internal sealed record AlertmanagerRouting(
    [property: Description("The tenant's webhooks and their matchers, without URLs, as a configuration file of Alertmanager.")] string Original);
