using System.Net;
using Tsdb.AspNetCore.Configuration;
using Tsdb.Embedded.Configuration;

namespace Tsdb.Server.Configuration;

/// <summary>All server settings: the single source of <c>--help</c>, docs/configuration.md, the parsers and the check for unknown names.</summary>
/// <remarks>
/// A setting <c>Query:Timeout</c> is <c>--query-timeout</c> on the command line, <c>TSDB__Query__Timeout</c> in the environment, and
/// <c>Tsdb:Query:Timeout</c> in a configuration file.
/// </remarks>
internal static class Settings
{
    public static Setting<ListenAddress> Listen { get; } = new(
        nameof(Listen), "URL", "http:// or https://ADDRESS:PORT with an IP address, localhost or *, or http://unix:/PATH", "http://127.0.0.1:9201",
        "HTTP listen address. Port 0 picks a free port. A non-loopback address requires an access token, `Oidc:Authority`, `Anonymous` or `AllowAnonymous`.")
    {
        Default = ListenAddress.TryParse("http://127.0.0.1:9201", out ListenAddress? address) ? address : throw new System.Diagnostics.UnreachableException(),
        Parse = ListenAddress.TryParse!,
        IsRepeatable = true,
    };

    public static Setting<bool> AllowAnonymous { get; } = SettingTypes.Flag(
        nameof(AllowAnonymous), false, "Allow everything without a token, also on non-loopback addresses and through a proxy.");

    public static Setting<bool> InheritSettings { get; } = SettingTypes.Flag(
        "Storage:InheritSettings", true,
        "Keep the retention that came with the data from a cluster or a backup. With false, the server's own settings apply, and may delete that data.");

    public static Setting<IPEndPoint?> ClusterListen { get; } = new(
        "Cluster:Listen", "ADDRESS:PORT", "an IP address, localhost or *, and a port, such as 0.0.0.0:9202, or none", "none",
        "Address for connections from other nodes. It uses TLS, and serves only nodes of the same cluster. A cluster member defaults to 0.0.0.0:9202.")
    {
        Default = null,
        Parse = ClusterOptions.TryParseListen,
    };

    public static Setting<DnsEndPoint?> ClusterAdvertise { get; } = new(
        "Cluster:Advertise", "HOST[:PORT]", "a host name or IP address, with an optional port other than 443, such as first.example.org:9202, or none", "none",
        "Address at which other nodes reach this one. Raft uses the next port. The default is `Cluster:Listen`, with the host name in place of a wildcard.")
    {
        Default = null,
        Parse = ClusterOptions.TryParseAdvertise,
    };

    public static Setting<long> ClusterInitialNodes { get; } = SettingTypes.Count(
        "Cluster:InitialNodes", "nodes", 2, 1, 1000,
        "Nodes that a new cluster needs before it serves. So a first node with a new disk accepts no writes alone. Set 1 for a cluster of one node.");

    public static Setting<bool> ClusterInit { get; } = SettingTypes.Flag(
        "Cluster:Init", false,
        "Create a cluster with replication and automatic failover. The node serves once `Cluster:InitialNodes` nodes have joined.");

    public static Setting<Uri?> ClusterJoin { get; } = new(
        "Cluster:Join", "HOST:PORT", "the cluster address of a member, such as first:9202, or none", "none",
        "Join a cluster through the node at this address. Required at the first start, and ignored afterward.")
    {
        Default = null,
        Parse = ClusterOptions.TryParseNode,
    };

    public static Setting<bool> ClusterWitness { get; } = SettingTypes.Flag(
        "Cluster:Witness", false, "Join as a witness, which votes but stores no samples. A witness gives 2 data nodes a third vote.");

    public static Setting<string> ClusterZone { get; } = new(
        "Cluster:Zone", "NAME", "any name", "", "Failure domain, such as a rack. Shown in the cluster status.")
    {
        Default = "",
        Parse = (string text, out string value) =>
        {
            value = text;
            return true;
        },
    };

    public static Setting<long> ClusterMinCopies { get; } = SettingTypes.Count(
        "Cluster:MinCopies", "nodes", 0, 0, 3,
        "Minimum in-sync replicas, including the primary; 0 is automatic. A write is acknowledged once this many nodes have it on disk. 0 means 2 with 3 " +
        "data nodes, otherwise 1.");

    public static Setting<string?> ClusterToken { get; } = new(
        "Cluster:Token", "TOKEN", "a join token, or none", "none",
        "Join token from `tsdb cluster token`. Required at the first start unless there is a join secret, and ignored afterward.")
    {
        Default = null,
        IsSecret = true,
        Parse = (string text, out string? value) =>
        {
            value = text == "none" ? null : text.Trim();
            return text.Length > 0;
        },
    };

    public static Setting<Uri?> Follow { get; } = new(
        nameof(Follow), "HOST:PORT", "the cluster address of a node, such as first:9202, or none", "none",
        "Run as a read-only standby of the node at this address.")
    {
        Default = null,
        Parse = ClusterOptions.TryParseNode,
    };

    private static IReadOnlyList<(string Title, IReadOnlyList<Setting> Members)> AllGroups { get; } =
    [
        ("Server", [StorageSettings.DataDirectory, Listen]),
        ("Authentication and TLS", [
            AllowAnonymous, AccessSettings.Anonymous, AccessSettings.StaticTokens,
            AccessSettings.TlsCertificate, AccessSettings.TlsKey, AccessSettings.TlsClientAuthority,
            .. ProviderSettings.All]),
        ("Cluster", [
            Follow, ClusterInit, ClusterInitialNodes, ClusterJoin, ClusterListen, ClusterAdvertise, ClusterToken, AccessSettings.JoinSecret,
            ClusterWitness, ClusterZone, ClusterMinCopies]),
        ("Sharding", [ShardingSettings.Group, ShardingSettings.MoveRate]),
        ("Writes", [
            WriteSettings.Durability, WriteSettings.AllowWeakerDurability, WriteSettings.MaxLineProtocolBytes, WriteSettings.MaxRemoteWriteBytes,
            WriteSettings.MaxLineBytes, WriteSettings.MaxLabels, WriteSettings.MaxLabelNameBytes, WriteSettings.MaxLabelValueBytes,
            WriteSettings.MaxStringBytes, WriteSettings.StoreStrings, StorageSettings.MaxFields, WriteSettings.DetectPrecision,
            WriteSettings.AddDatabaseLabel, TenantSettings.RateLimitStatus, .. IngestSettings.All, .. UdpSettings.All]),
        ("OpenTelemetry receiver", OtlpSettings.All),
        ("Scraping, rules and alerts", MonitoringSettings.All),
        ("MQTT", MqttSettings.All),
        ("Forwarding", ForwardSettings.All),
        ("Queries", QuerySettings.All),
        ("InfluxQL", InfluxSettings.All),
        ("Storage", [.. StorageSettings.All, InheritSettings]),
        ("Storage tier", TierSettings.All),
        ("HTTP", HttpSettings.All),
        ("Pushgateway API", PushSettings.All),
        ("Live queries", StreamSettings.All),
        ("Dashboards", DashboardSettings.All),
        ("Telemetry", TelemetrySettings.All),
    ];

    /// <summary>All settings, in <c>--help</c> order.</summary>
    public static IReadOnlyList<Setting> All { get; } = [.. AllGroups.SelectMany(group => group.Members)];

    /// <summary>The sections of <c>--help</c> and of docs/configuration.md.</summary>
    public static IReadOnlyList<(string Title, IReadOnlyList<Setting> Members)> Groups { get; } =
        [.. AllGroups.Select(group => group with { Members = [.. group.Members.Where(setting => !setting.IsForTests)] })];
}
