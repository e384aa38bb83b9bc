using System.Net;
using Tsdb.Model.Writing;

namespace Tsdb.Server.Configuration;

/// <summary>All server settings: the single source of <c>--help</c>, docs/configuration.md, the parsers and the check for unknown names.</summary>
/// <remarks>
/// A setting <c>Query:Timeout</c> is <c>--query-timeout</c> on the command line, <c>TSDB__Query__Timeout</c> in the environment, and
/// <c>Tsdb:Query:Timeout</c> in a configuration file.
/// </remarks>
internal static class Settings
{
    private static readonly Storage.StorageOptions StorageDefaults = new();
    private static readonly Query.QueryEngineOptions QueryDefaults = new();
    private static readonly Query.QueryFeatures FeatureDefaults = QueryDefaults.Features;
    private static readonly Ingest.LineProtocol.LineProtocolOptions LineDefaults = new();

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
        "Join token from `tsdb cluster token`. Required at the first start, and ignored afterward.")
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

    public static Setting<long> HttpMaxConnections { get; } = SettingTypes.Count(
        "Http:MaxConnections", "connections", 20_000, 1, 1_000_000,
        "Maximum open connections. Further connections are closed. Lowered if the limit on open files is low.");

    public static Setting<long> HttpMaxRequestBytes { get; } = SettingTypes.Size(
        "Http:MaxRequestBytes", 4L << 20, 1L << 10, 1L << 30, "Maximum body of a request other than a write.");

    public static Setting<TimeSpan> HttpShutdownTimeout { get; } = SettingTypes.Duration(
        "Http:ShutdownTimeout", TimeSpan.FromSeconds(30), TimeSpan.FromSeconds(1), TimeSpan.FromHours(1), "How long shutdown waits for requests in flight.");

    public static Setting<string> HttpAllowedOrigin { get; } = SettingTypes.Text(
        "Http:AllowedOrigin", "ORIGIN", "an origin such as https://grafana.example, * or none", "*",
        "Origin that may call the query API from a browser (CORS). `*` allows any origin; `none` disables CORS.");

    public static Setting<string?> HttpTrustedOrigins { get; } = new(
        "Http:TrustedOrigins", "ORIGIN", "an origin such as https://tsdb.example or a host name such as tsdb.example, or none", "none",
        "Origin that may write and delete from a browser. Also list the host names under which a reverse proxy publishes this server. The web UI is always " +
        "trusted at an IP address, `localhost` or the machine's name. Clients other than browsers are not affected.")
    {
        Default = null,
        Parse = WebOrigin.TryParse,
        IsRepeatable = true,
    };

    public static Setting<string> HttpPathPrefix { get; } = new(
        "Http:PathPrefix", "PATH", "a path such as /tsdb, or / for none", "/",
        "Path prefix under which a reverse proxy publishes the server. Requests without the prefix are also served.")
    {
        Default = "",
        Parse = (string text, out string value) =>
        {
            value = text.TrimEnd('/');
            return text.StartsWith('/') && text.IndexOfAny(['?', '#', '%', ' ']) < 0 && !text.Contains("//", StringComparison.Ordinal);
        },
    };

    public static Setting<Durability> WriteDurability { get; } = SettingTypes.Choice(
        "Write:Durability", Durability.Always,
        "When a write is acknowledged: `always`, `interval` or `os`. `always` waits for the WAL fsync. `interval` fsyncs every `Storage:WalSyncInterval`, " +
        "and `os` leaves that to the operating system; both can lose acknowledged writes in a power loss.");

    public static Setting<bool> WriteAllowWeakerDurability { get; } = SettingTypes.Flag(
        "Write:AllowWeakerDurability", false, "Allow a request to choose a weaker durability. Applies to the `durability` parameter.");

    public static Setting<long> WriteMaxLineProtocolBytes { get; } = SettingTypes.Size(
        "Write:MaxLineProtocolBytes", 1L << 30, 1L << 10, 1L << 40, "Maximum line protocol body, decompressed.");

    public static Setting<long> WriteMaxRemoteWriteBytes { get; } = SettingTypes.Size(
        "Write:MaxRemoteWriteBytes", 32L << 20, 1L << 10, 1L << 30, "Maximum remote write body, decompressed.");

    public static Setting<long> WriteMaxLineBytes { get; } = SettingTypes.Size(
        "Write:MaxLineBytes", LineDefaults.MaxLineBytes, 1L << 10, 4L << 20, "Maximum length of a line of line protocol.");

    public static Setting<long> WriteMaxLabels { get; } = SettingTypes.Count(
        "Write:MaxLabels", "labels", LineDefaults.MaxLabels, 2, 1024, "Maximum labels per series, including the metric name.");

    public static Setting<long> WriteMaxLabelNameBytes { get; } = SettingTypes.Size(
        "Write:MaxLabelNameBytes", LineDefaults.MaxLabelNameBytes, 16, 64L << 10, "Maximum length of a label name.");

    public static Setting<long> WriteMaxLabelValueBytes { get; } = SettingTypes.Size(
        "Write:MaxLabelValueBytes", LineDefaults.MaxLabelValueBytes, 16, 1L << 20,
        "Maximum length of a label value or metric name.");

    public static Setting<long> WriteMaxStringBytes { get; } = SettingTypes.Size(
        "Write:MaxStringBytes", LineDefaults.MaxStringBytes, 1, Ingest.LineProtocol.LineProtocolOptions.MaxStorableStringBytes,
        "Maximum length of a string field.");

    public static Setting<bool> WriteStoreStrings { get; } = SettingTypes.Flag(
        "Write:StoreStrings", LineDefaults.StoreStrings,
        "Store string fields, and integers beyond 2^53 exactly. If disabled, strings are skipped and such integers are rounded.");

    public static Setting<long> WriteMaxFields { get; } = SettingTypes.Count(
        "Write:MaxFields", "fields", StorageDefaults.MaxFields, 0, 100_000_000,
        "Maximum line protocol fields in a tenant's schema. Further fields are stored, but InfluxQL does not list them or know their types.");

    public static Setting<bool> WriteDetectPrecision { get; } = SettingTypes.Flag(
        "Write:DetectPrecision", true,
        "Infer the timestamp unit of line protocol without `precision`. The unit is seconds, milliseconds or microseconds if that puts the first timestamp " +
        "between 2000 and tomorrow. Otherwise, or if disabled, it is nanoseconds.");

    public static Setting<bool?> WriteAddDatabaseLabel { get; } = SettingTypes.FlagOrAuto(
        "Write:AddDatabaseLabel",
        "Store the `db` or `bucket` parameter as the label `db`. This keeps databases apart. `auto` uses the choice that the data directory was created " +
        "with: true for a new one, false for one that predates this setting.");

    public static Setting<TimeSpan> QueryTimeout { get; } = SettingTypes.Duration(
        "Query:Timeout", QueryDefaults.Timeout, TimeSpan.FromMilliseconds(1), TimeSpan.FromDays(1),
        "Maximum query duration, including queuing. A request's `timeout` parameter can only shorten it.");

    public static Setting<long> QueryMaxConcurrency { get; } = SettingTypes.Count(
        "Query:MaxConcurrency", "queries", 2L * Environment.ProcessorCount, 1, 10_000,
        "Maximum concurrent queries. As many long-running queries may run in addition.") with
    {
        DefaultRule = "2 × CPUs",
    };

    public static Setting<long> QueryQueueLength { get; } = SettingTypes.Count(
        "Query:QueueLength", "queries", 64, 0, 100_000, "Maximum queued queries. Further queries get 503.");

    public static Setting<TimeSpan> QueryLookbackDelta { get; } = SettingTypes.Duration(
        "Query:LookbackDelta", QueryDefaults.Lookback, TimeSpan.FromMilliseconds(1), TimeSpan.FromDays(365),
        "How far back an instant selector looks for a sample.");

    public static Setting<long> QueryMaxSamples { get; } = SettingTypes.Count(
        "Query:MaxSamples", "samples", QueryDefaults.MaxSamplesPerQuery, 1, 100_000_000_000,
        "Maximum samples in memory per query.");

    public static Setting<long> QueryMaxBytes { get; } = SettingTypes.Size(
        "Query:MaxBytes", QueryDefaults.MaxBytesPerQuery, 1L << 20, 1L << 40, "Maximum memory per query.");

    public static Setting<long> QueryMaxTotalBytes { get; } = SettingTypes.Size(
        "Query:MaxTotalBytes", MemorySettings.ShareOfMemory(4), 1L << 20, 1L << 40,
        "Maximum memory of all queries. A query that would exceed it gets 503.") with
    {
        DefaultRule = "1/4 of memory",
    };

    public static Setting<long> QueryCacheBytes { get; } = SettingTypes.Size(
        "Query:CacheBytes", 64L << 20, 0, 1L << 40, "Maximum memory of cached range query results. 0 disables the cache.");

    public static Setting<TimeSpan> QuerySlowLogThreshold { get; } = SettingTypes.Duration(
        "Query:SlowLogThreshold", TimeSpan.FromSeconds(5), TimeSpan.FromMilliseconds(1), TimeSpan.FromDays(365),
        "Log slower queries as warnings. The time includes queuing and sending the response.");

    public static Setting<bool> QueryWarmUp { get; } = SettingTypes.Flag(
        "Query:WarmUp", true, "Run sample queries at startup. The first real queries then do not wait for the JIT, but startup takes more CPU time.");

    public static Setting<string> QueryLogFile { get; } = new(
        "Query:LogFile", "PATH", "a file path, or none", "none",
        "File that logs every query as JSON. It has the format of Prometheus' query log, and is rotated to `.1` at 64 MiB.")
    {
        Default = "",
        Parse = (string text, out string value) =>
        {
            value = text.Equals("none", StringComparison.OrdinalIgnoreCase) ? "" : text;
            return text.Length > 0;
        },
    };

    public static Setting<long> QueryMaxPointsPerSeries { get; } = SettingTypes.Count(
        "Query:MaxPointsPerSeries", "points", QueryDefaults.MaxPointsPerSeries, 1, 10_000_000, "Maximum steps of a range query.");

    public static Setting<long> QueryMaxLength { get; } = SettingTypes.Count(
        "Query:MaxLength", "characters", QueryDefaults.Syntax.MaxLength, 1, 16L << 20, "Maximum length of a query.");

    public static Setting<long> QueryMaxNesting { get; } = SettingTypes.Count(
        "Query:MaxNesting", "levels", QueryDefaults.Syntax.MaxNesting, 1, Query.Syntax.SyntaxLimits.DeepestNesting,
        "Maximum nesting depth of a query.");

    public static Setting<long> QueryMaxOperators { get; } = SettingTypes.Count(
        "Query:MaxOperators", "operators", QueryDefaults.Syntax.MaxOperators, 1, Query.Syntax.SyntaxLimits.MostOperators,
        "Maximum operators, signs and ranges in a query.");

    public static Setting<bool> QueryExperimentalFunctions { get; } = SettingTypes.Flag(
        "Query:ExperimentalFunctions", FeatureDefaults.ExperimentalFunctions,
        "Enable Prometheus' experimental functions. Examples are `info`, `limitk` and `mad_over_time`.");

    public static Setting<bool> QueryDurationExpressions { get; } = SettingTypes.Flag(
        "Query:DurationExpressions", FeatureDefaults.DurationExpressions, "Enable arithmetic in durations, such as `rate(a[2 * step()])`.");

    public static Setting<bool> QueryExtendedRangeSelectors { get; } = SettingTypes.Flag(
        "Query:ExtendedRangeSelectors", FeatureDefaults.ExtendedRangeSelectors, "Enable the modifiers `anchored` and `smoothed`.");

    public static Setting<bool> QueryFillModifiers { get; } = SettingTypes.Flag(
        "Query:FillModifiers", FeatureDefaults.FillModifiers, "Enable the modifiers `fill`, `fill_left` and `fill_right`.");

    public static Setting<bool> QueryDelayedNameRemoval { get; } = SettingTypes.Flag(
        "Query:DelayedNameRemoval", FeatureDefaults.DelayedNameRemoval,
        "Drop metric names only at the end of a query.");

    public static Setting<bool> QueryStartTimestamps { get; } = SettingTypes.Flag(
        "Query:StartTimestamps", FeatureDefaults.StartTimestamps,
        "Make `start_timestamp` return 0 instead of no result. It also keeps `rate` and `increase` from using rollups. Start timestamps are not stored, so " +
        "the results of `rate`, `increase`, `irate` and `resets` do not change. To count from a counter's start, use `Otlp:KeepStartTimes`.");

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
        "Maximum WAL to replay after a crash, uncompressed. Determines how often checkpoints are written. The default grows to 128 bytes per series.");

    public static Setting<TimeSpan> StorageWalSyncInterval { get; } = SettingTypes.Duration(
        "Storage:WalSyncInterval", StorageDefaults.WalSyncInterval, TimeSpan.FromMilliseconds(1), TimeSpan.FromMinutes(1),
        "Time between WAL fsyncs with durability `interval`.");

    public static Setting<TimeSpan?> StorageRetention { get; } = SettingTypes.DurationOrForever(
        "Storage:Retention", TimeSpan.FromHours(1), "How long samples are kept. Age is measured by sample timestamp. Shortening it deletes data.");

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
        "Storage:RetentionBytes", 1L << 20,
        "Maximum disk space of blocks. The oldest blocks are deleted first. The WAL and running compactions are not counted.");

    public static Setting<bool> StorageEnforceRetentionPolicies { get; } = SettingTypes.Flag(
        "Storage:EnforceRetentionPolicies", false,
        "Expire data by the durations of InfluxQL retention policies. A policy can only shorten the retention that the other settings give its series.");

    public static Setting<long> StorageMaxExemplars { get; } = SettingTypes.Count(
        "Storage:MaxExemplars", "exemplars", StorageDefaults.MaxExemplars, 0, 10_000_000,
        "Maximum exemplars kept. The oldest are evicted first.");

    public static Setting<bool> StorageAllowUnlockedFolder { get; } = SettingTypes.Flag(
        "Storage:AllowUnlockedFolder", false,
        "Allow a data directory on a file system without locks. Some network shares have none. Make sure that only one process uses the directory: two " +
        "processes destroy data.");

    /// <summary>The sections of <c>--help</c> and of docs/configuration.md.</summary>
    public static IReadOnlyList<(string Title, IReadOnlyList<Setting> Members)> Groups { get; } =
    [
        ("Server", [DataDirectory, Listen]),
        ("Authentication and TLS", [
            AllowAnonymous, AccessSettings.Anonymous, AccessSettings.TlsCertificate, AccessSettings.TlsKey, AccessSettings.TlsClientAuthority,
            .. ProviderSettings.All]),
        ("Cluster", [Follow, ClusterInit, ClusterJoin, ClusterListen, ClusterToken, ClusterWitness, ClusterZone, ClusterMinCopies]),
        ("Sharding", [ShardingSettings.Group, ShardingSettings.MoveRate, ShardingSettings.PartialResults]),
        ("Writes", [
            WriteDurability, WriteAllowWeakerDurability, WriteMaxLineProtocolBytes, WriteMaxRemoteWriteBytes, WriteMaxLineBytes, WriteMaxLabels,
            WriteMaxLabelNameBytes, WriteMaxLabelValueBytes, WriteMaxStringBytes, WriteStoreStrings, WriteMaxFields, WriteDetectPrecision,
            WriteAddDatabaseLabel, .. UdpSettings.All]),
        ("OpenTelemetry receiver", OtlpSettings.All),
        ("Scraping, rules and alerts", MonitoringSettings.All),
        ("Queries", [
            QueryTimeout, QueryMaxConcurrency, QueryQueueLength, QueryLookbackDelta, QueryMaxSamples, QueryMaxBytes, QueryMaxTotalBytes, QueryCacheBytes,
            QueryMaxPointsPerSeries, QueryMaxLength, QueryMaxNesting, QueryMaxOperators, QuerySlowLogThreshold, QueryLogFile, QueryWarmUp,
            QueryExperimentalFunctions, QueryDurationExpressions, QueryExtendedRangeSelectors, QueryFillModifiers, QueryDelayedNameRemoval,
            QueryStartTimestamps]),
        ("InfluxQL", InfluxSettings.All),
        ("Storage", [
            StorageRetention, StorageRetentionRules, StorageRollupRules, StorageRetentionBytes, StorageEnforceRetentionPolicies,
            StorageShardCount, StorageMemtableBytes, StorageMemtableAge,
            StorageWalSegmentBytes, StorageMaxReplayBytes, StorageWalSyncInterval, StorageMaxExemplars, StorageAllowUnlockedFolder,
            MemorySettings.NewSeriesHeapLimit]),
        ("Storage tier", TierSettings.All),
        ("HTTP", [
            HttpMaxConnections, HttpMaxRequestBytes, MemorySettings.MaxTotalRequestBytes, HttpShutdownTimeout, HttpAllowedOrigin, HttpTrustedOrigins,
            HttpPathPrefix]),
        ("Pushgateway API", PushSettings.All),
        ("Live queries", StreamSettings.All),
        ("Telemetry", TelemetrySettings.All),
    ];

    /// <summary>All settings, in <c>--help</c> order.</summary>
    public static IReadOnlyList<Setting> All { get; } = [.. Groups.SelectMany(group => group.Members)];
}
