using System.Net;
using Tsdb.AspNetCore.Configuration;

namespace Tsdb.Server.Configuration;

/// <summary>All server settings: the single source of <c>--help</c>, docs/configuration.md, the parsers and the check for unknown names.</summary>
/// <remarks>
/// A setting <c>Query:Timeout</c> is <c>--query-timeout</c> on the command line, <c>TSDB__Query__Timeout</c> in the environment, and
/// <c>Tsdb:Query:Timeout</c> in a configuration file.
/// </remarks>
internal static class Settings
{
    public const long MinRetentionBytes = 1L << 20;

    public static readonly TimeSpan MinRetention = TimeSpan.FromHours(1);

    private static readonly Storage.StorageOptions StorageDefaults = new();

    public static Setting<string> DataDirectory { get; } = SettingTypes.Text(
        nameof(DataDirectory), "PATH", "a directory path", "data", "Data directory. Created if missing; only one process may use it at a time.");

    public static Setting<ListenAddress> Listen { get; } = new(
        nameof(Listen), "URL", "http:// or https://ADDRESS:PORT with an IP address, localhost or *, or http://unix:/PATH", "http://127.0.0.1:9201",
        "HTTP listen address. Port 0 picks a free port. A non-loopback address requires an access token, `Oidc:Authority`, `Anonymous` or `AllowAnonymous`.")
    {
        Default = ListenAddress.TryParse("http://127.0.0.1:9201", out ListenAddress? address) ? address : throw new System.Diagnostics.UnreachableException(),
        Parse = ListenAddress.TryParse!,
        IsRepeatable = true,
    };

    public static Setting<bool> AllowAnonymous { get; } = SettingTypes.Flag(
        nameof(AllowAnonymous), false, "Allow listening on non-loopback addresses without authentication.");

    public static Setting<IPEndPoint?> ClusterListen { get; } = new(
        "Cluster:Listen", "ADDRESS:PORT", "an IP address, localhost or *, and a port, such as 0.0.0.0:9202, or none", "none",
        "Address for connections from other nodes. It uses TLS, and serves only nodes of the same cluster. A cluster member defaults to 0.0.0.0:9202.")
    {
        Default = null,
        Parse = ClusterOptions.TryParseListen,
    };

    public static Setting<bool> ClusterInit { get; } = SettingTypes.Flag(
        "Cluster:Init", false, "Create a cluster with replication and automatic failover.");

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

    public static Setting<long> WriteMaxFields { get; } = SettingTypes.Count(
        "Write:MaxFields", "fields", StorageDefaults.MaxFields, 0, 100_000_000,
        "Maximum line protocol fields in a tenant's schema. Further fields are stored, but InfluxQL does not list them or know their types.");

    public static Setting<long> StorageShardCount { get; } = SettingTypes.Count(
        "Storage:ShardCount", "shards", StorageDefaults.ShardCount, 1, 64,
        "Concurrent writers, each with its own memtables. The default keeps all memtables within 1/4 of memory.") with
    {
        DefaultRule = "CPUs, or fewer",
    };

    public static Setting<long> StorageMemtableBytes { get; } = SettingTypes.Size(
        "Storage:MemtableBytes", StorageDefaults.MemtableBytes, 1L << 20, 1L << 30,
        "Size at which a memtable is flushed to a block. A shard has up to 3 memtables. The default grows to 256 bytes per series, and keeps all memtables " +
        "within 1/4 of memory.") with
    {
        DefaultRule = "96MiB, or less",
    };

    public static Setting<TimeSpan> StorageMemtableAge { get; } = SettingTypes.Duration(
        "Storage:MemtableAge", StorageDefaults.MemtableAge, TimeSpan.FromMinutes(1), TimeSpan.FromHours(24),
        "Age at which a memtable is flushed regardless of size.");

    public static Setting<long> StorageWalSegmentBytes { get; } = SettingTypes.Size(
        "Storage:WalSegmentBytes", StorageDefaults.WalSegmentBytes, 1L << 20, 1L << 30, "Size of a WAL segment.");

    public static Setting<long> StorageMaxReplayBytes { get; } = SettingTypes.Size(
        "Storage:MaxReplayBytes", StorageDefaults.MaxReplayBytes, 8L << 20, 8L << 30,
        "Maximum WAL to replay after a crash, uncompressed. Less means more checkpoints and flushes. The default grows to 64 bytes per series.");

    public static Setting<TimeSpan> StorageWalSyncInterval { get; } = SettingTypes.Duration(
        "Storage:WalSyncInterval", StorageDefaults.WalSyncInterval, TimeSpan.FromMilliseconds(1), TimeSpan.FromMinutes(1),
        "Time between WAL fsyncs with durability `interval`.");

    public static Setting<TimeSpan?> StorageRetention { get; } = SettingTypes.DurationOrForever(
        "Storage:Retention", MinRetention,
        "How long samples are kept. Age is measured by sample timestamp. Shortening it deletes data after `Storage:RetentionGrace`.");

    public static Setting<TimeSpan> StorageRetentionGrace { get; } = SettingTypes.Duration(
        "Storage:RetentionGrace", StorageDefaults.RetentionGrace, TimeSpan.Zero, TimeSpan.FromDays(3650),
        "How long a shortened retention can be undone. Until then, the data that it expires is only hidden.");

    public static Setting<long> StorageScrubRate { get; } = SettingTypes.Size(
        "Storage:ScrubRate", 4L << 20, 0, 1L << 40, "Bytes per second at which blocks are read to find and repair corruption. 0 turns the scrub off.");

    public static Setting<TimeSpan> StorageScrubInterval { get; } = SettingTypes.Duration(
        "Storage:ScrubInterval", StorageDefaults.ScrubInterval, TimeSpan.FromSeconds(1), TimeSpan.FromDays(365), "Minimum time between two scrubs of a block.");

    public static Setting<Storage.RetentionRule?> StorageRetentionRules { get; } = new(
        "Storage:RetentionRules", "RULE", "a series selector and a retention, such as {env=\"dev\"} 7d, or none", "none",
        "Retention for matching series, such as `{env=\"dev\"} 7d`. The first matching rule overrides `Storage:Retention`.")
    {
        Default = null,
        Parse = SeriesRule.TryParseRetention,
        IsRepeatable = true,
    };

    public static Setting<Storage.RollupRule?> StorageRollupRules { get; } = new(
        "Storage:RollupRules", "RULE", "a series selector, a resolution and a retention, such as {env=\"prod\"} 5m 2y, or none", "none",
        "Selector, resolution and retention of a rollup. Rollups speed up long-range queries and can outlive the raw samples. One selector may have several " +
        "resolutions.")
    {
        Default = null,
        Parse = SeriesRule.TryParseRollup,
        IsRepeatable = true,
    };

    public static Setting<long?> StorageRetentionBytes { get; } = SettingTypes.SizeOrUnlimited(
        "Storage:RetentionBytes", MinRetentionBytes,
        "Maximum disk space of blocks. The oldest blocks are deleted first. The WAL and running compactions are not counted.");

    public static Setting<bool> StorageEnforceRetentionPolicies { get; } = SettingTypes.Flag(
        "Storage:EnforceRetentionPolicies", false,
        "Expire data by the durations of InfluxQL retention policies. A policy can only shorten the retention that the other settings give its series.");

    public static Setting<long> StorageMaxExemplars { get; } = SettingTypes.Count(
        "Storage:MaxExemplars", "exemplars", StorageDefaults.MaxExemplars, 0, 10_000_000,
        "Maximum exemplars kept. The oldest of the tenant with the most are evicted first.");

    public static Setting<bool> StorageAllowUnlockedFolder { get; } = SettingTypes.Flag(
        "Storage:AllowUnlockedFolder", false,
        "Allow a data directory on a file system without locks. Some network shares have none. Make sure that only one process uses the directory: two " +
        "processes destroy data.");

    /// <summary>The sections of <c>--help</c> and of docs/configuration.md.</summary>
    public static IReadOnlyList<(string Title, IReadOnlyList<Setting> Members)> Groups { get; } =
    [
        ("Server", [DataDirectory, Listen]),
        ("Authentication and TLS", [
            AllowAnonymous, AccessSettings.Anonymous, AccessSettings.StaticTokens,
            AccessSettings.TlsCertificate, AccessSettings.TlsKey, AccessSettings.TlsClientAuthority,
            .. ProviderSettings.All]),
        ("Cluster", [Follow, ClusterInit, ClusterJoin, ClusterListen, ClusterToken, AccessSettings.JoinSecret, ClusterWitness, ClusterZone, ClusterMinCopies]),
        ("Sharding", [ShardingSettings.Group, ShardingSettings.MoveRate, ShardingSettings.PartialResults]),
        ("Writes", [
            WriteSettings.Durability, WriteSettings.AllowWeakerDurability, WriteSettings.MaxLineProtocolBytes, WriteSettings.MaxRemoteWriteBytes,
            WriteSettings.MaxLineBytes, WriteSettings.MaxLabels, WriteSettings.MaxLabelNameBytes, WriteSettings.MaxLabelValueBytes,
            WriteSettings.MaxStringBytes, WriteSettings.StoreStrings, WriteMaxFields, WriteSettings.DetectPrecision, WriteSettings.AddDatabaseLabel,
            .. IngestSettings.All, .. UdpSettings.All]),
        ("OpenTelemetry receiver", OtlpSettings.All),
        ("Scraping, rules and alerts", MonitoringSettings.All),
        ("Queries", QuerySettings.All),
        ("InfluxQL", InfluxSettings.All),
        ("Storage", [
            StorageRetention, StorageRetentionRules, StorageRollupRules, StorageRetentionBytes, StorageRetentionGrace, StorageEnforceRetentionPolicies,
            StorageShardCount, StorageMemtableBytes, StorageMemtableAge, StorageScrubRate, StorageScrubInterval,
            StorageWalSegmentBytes, StorageMaxReplayBytes, StorageWalSyncInterval, StorageMaxExemplars, StorageAllowUnlockedFolder,
            MemorySettings.NewSeriesHeapLimit]),
        ("Storage tier", TierSettings.All),
        ("HTTP", HttpSettings.All),
        ("Pushgateway API", PushSettings.All),
        ("Live queries", StreamSettings.All),
        ("Dashboards", DashboardSettings.All),
        ("Telemetry", TelemetrySettings.All),
    ];

    /// <summary>All settings, in <c>--help</c> order.</summary>
    public static IReadOnlyList<Setting> All { get; } = [.. Groups.SelectMany(group => group.Members)];
}
