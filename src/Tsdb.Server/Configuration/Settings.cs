using System.Net;
using Tsdb.Model.Writing;

namespace Tsdb.Server.Configuration;

/// <summary>All server settings: the single list used by <c>--help</c>, the parsers and the check for unknown names.</summary>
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
        nameof(DataDirectory), "PATH", "a folder's path", "data", "The folder that holds the data; created if missing, used by one process at a time.");

    public static Setting<ListenAddress> Listen { get; } = new(
        nameof(Listen), "URL", "http:// or https://ADDRESS:PORT with an IP address, localhost or *, or http://unix:/PATH", "http://127.0.0.1:9201",
        "Where to listen; may be repeated. Port 0 takes a free port. Addresses that other machines reach need a token, Anonymous or AllowAnonymous.")
    {
        Default = ListenAddress.TryParse("http://127.0.0.1:9201", out ListenAddress? address) ? address : throw new System.Diagnostics.UnreachableException(),
        Parse = ListenAddress.TryParse!,
        IsRepeatable = true,
    };

    public static Setting<bool> AllowAnonymous { get; } = SettingTypes.Flag(
        nameof(AllowAnonymous), false, "Allows to listen where other machines reach the server although nobody has to say who they are.");

    public static Setting<IPEndPoint?> ClusterListen { get; } = new(
        "Cluster:Listen", "ADDRESS:PORT", "an IP address, localhost or *, and a port, such as 0.0.0.0:9202, or none", "none",
        "Makes the server a node of a cluster, and says where the others reach it. Only nodes of the same cluster are served there, over TLS.")
    {
        Default = null,
        Parse = ClusterOptions.TryParseListen,
    };

    public static Setting<bool> ClusterInit { get; } = SettingTypes.Flag(
        "Cluster:Init", false, "Begins a cluster of servers that hold the same samples and decide by themselves which one takes writes.");

    public static Setting<Uri?> ClusterJoin { get; } = new(
        "Cluster:Join", "HOST:PORT", "where a member of a cluster listens to others, such as first:9202, or none", "none",
        "Joins the cluster that a server began with --cluster-init. Needed at the first start; later ones ignore it.")
    {
        Default = null,
        Parse = ClusterOptions.TryParseNode,
    };

    public static Setting<bool> ClusterWitness { get; } = SettingTypes.Flag(
        "Cluster:Witness", false, "Joins without holding samples: the third vote for two machines that do.");

    public static Setting<string> ClusterZone { get; } = new(
        "Cluster:Zone", "NAME", "any name", "", "What the machine shares its fate with, such as a rack; shown in the cluster's status.")
    {
        Default = "",
        Parse = (string text, out string value) =>
        {
            value = text;
            return true;
        },
    };

    public static Setting<long> ClusterMinCopies { get; } = SettingTypes.Count(
        "Cluster:MinCopies", "servers", 0, 0, 3,
        "Servers that have to have a write on disk before it is acknowledged; 0: two as soon as there are three, else one.");

    public static Setting<string?> ClusterToken { get; } = new(
        "Cluster:Token", "TOKEN", "what tsdb cluster token prints, or none", "none",
        "Lets the server join the cluster of the node it follows. Needed at its first start; later ones ignore it.")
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
        nameof(Follow), "HOST:PORT", "where a node of a cluster listens to others, such as first:9202, or none", "none",
        "Makes the server a standby: it follows that node, answers queries, and takes no writes.")
    {
        Default = null,
        Parse = ClusterOptions.TryParseNode,
    };

    public static Setting<long> HttpMaxConnections { get; } = SettingTypes.Count(
        "Http:MaxConnections", "connections", 20_000, 1, 1_000_000,
        "Connections open at once; more are closed. Fewer where the system lets the process open few files.");

    public static Setting<long> HttpMaxRequestBytes { get; } = SettingTypes.Size(
        "Http:MaxRequestBytes", 4L << 20, 1L << 10, 1L << 30, "Largest body of a request that is no write.");

    public static Setting<TimeSpan> HttpShutdownTimeout { get; } = SettingTypes.Duration(
        "Http:ShutdownTimeout", TimeSpan.FromSeconds(30), TimeSpan.FromSeconds(1), TimeSpan.FromHours(1), "How long a stop waits for requests in flight.");

    public static Setting<string> HttpAllowedOrigin { get; } = SettingTypes.Text(
        "Http:AllowedOrigin", "ORIGIN", "an origin such as https://grafana.example, * or none", "*",
        "The web origin whose pages may call the query API from a browser; * allows any, none allows none.");

    public static Setting<string?> HttpTrustedOrigins { get; } = new(
        "Http:TrustedOrigins", "ORIGIN", "an origin such as https://tsdb.example or a name such as tsdb.example, or none", "none",
        "Web origins whose pages may write and delete, and names of this server, such as the one a reverse proxy shows it by; may be repeated. The " +
        "server's own pages may where it is called by an IP address, localhost or the machine's name. Programs need none of this.")
    {
        Default = null,
        Parse = WebOrigin.TryParse,
        IsRepeatable = true,
    };

    public static Setting<string> HttpPathPrefix { get; } = new(
        "Http:PathPrefix", "PATH", "a path such as /tsdb, or / for none", "/",
        "The path below which a reverse proxy shows the server: it is taken off where requests have it. Requests without it are served, too.")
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
        "When a write is acknowledged: always = after its log record is synced to disk; interval = after it is handed to the operating system, which syncs " +
        "every Storage:WalSyncInterval; os = the same, synced when the operating system likes.");

    public static Setting<bool> WriteAllowWeakerDurability { get; } = SettingTypes.Flag(
        "Write:AllowWeakerDurability", false, "Whether the parameter durability= of a write may be weaker than Write:Durability.");

    public static Setting<long> WriteMaxLineProtocolBytes { get; } = SettingTypes.Size(
        "Write:MaxLineProtocolBytes", 1L << 30, 1L << 10, 1L << 40, "Largest line-protocol body, decompressed.");

    public static Setting<long> WriteMaxRemoteWriteBytes { get; } = SettingTypes.Size(
        "Write:MaxRemoteWriteBytes", 32L << 20, 1L << 10, 1L << 30, "Largest remote-write body, decompressed.");

    public static Setting<long> WriteMaxLineBytes { get; } = SettingTypes.Size(
        "Write:MaxLineBytes", LineDefaults.MaxLineBytes, 1L << 10, 4L << 20, "Longest line of line protocol; longer ones are refused.");

    public static Setting<long> WriteMaxLabels { get; } = SettingTypes.Count(
        "Write:MaxLabels", "labels", LineDefaults.MaxLabels, 2, 1024, "Labels of a series, the metric name included; lines with more are refused.");

    public static Setting<long> WriteMaxLabelNameBytes { get; } = SettingTypes.Size(
        "Write:MaxLabelNameBytes", LineDefaults.MaxLabelNameBytes, 16, 64L << 10, "Longest label name; lines with longer ones are refused.");

    public static Setting<long> WriteMaxLabelValueBytes { get; } = SettingTypes.Size(
        "Write:MaxLabelValueBytes", LineDefaults.MaxLabelValueBytes, 16, 1L << 20,
        "Longest label value, the metric name too; lines with longer ones are refused.");

    public static Setting<bool> WriteDetectPrecision { get; } = SettingTypes.Flag(
        "Write:DetectPrecision", true,
        "Whether the first timestamp of a line-protocol write without the parameter precision tells the unit of them all: seconds, milliseconds or " +
        "microseconds where that gives a date from 2000 to tomorrow. Otherwise, and always with false, they are nanoseconds.");

    public static Setting<bool?> WriteAddDatabaseLabel { get; } = SettingTypes.FlagOrAuto(
        "Write:AddDatabaseLabel",
        "Whether the parameter db (or bucket) of a line-protocol write becomes the label db, which keeps databases apart. auto does what " +
        "the data folder was created with: new ones add the label, those from before there was this choice do not.");

    public static Setting<TimeSpan> QueryTimeout { get; } = SettingTypes.Duration(
        "Query:Timeout", QueryDefaults.Timeout, TimeSpan.FromMilliseconds(1), TimeSpan.FromDays(1),
        "How long a query may run, waiting for its turn included; a request's timeout parameter can only shorten it.");

    public static Setting<long> QueryMaxConcurrency { get; } = SettingTypes.Count(
        "Query:MaxConcurrency", "queries", 2L * Environment.ProcessorCount, 1, 10_000,
        "Queries that run at once, and beside them as many that have taken long. The default is twice the processors.");

    public static Setting<long> QueryQueueLength { get; } = SettingTypes.Count(
        "Query:QueueLength", "queries", 64, 0, 100_000, "Queries that may wait for their turn; more are answered 503.");

    public static Setting<TimeSpan> QueryLookbackDelta { get; } = SettingTypes.Duration(
        "Query:LookbackDelta", QueryDefaults.Lookback, TimeSpan.FromMilliseconds(1), TimeSpan.FromDays(365),
        "How far back an instant selector looks for a sample.");

    public static Setting<long> QueryMaxSamples { get; } = SettingTypes.Count(
        "Query:MaxSamples", "samples", QueryDefaults.MaxSamplesPerQuery, 1, 100_000_000_000,
        "Samples one query may hold in memory; beyond it the query fails.");

    public static Setting<long> QueryMaxBytes { get; } = SettingTypes.Size(
        "Query:MaxBytes", QueryDefaults.MaxBytesPerQuery, 1L << 20, 1L << 40, "Bytes one query may hold in memory; beyond it the query fails.");

    public static Setting<long> QueryMaxTotalBytes { get; } = SettingTypes.Size(
        "Query:MaxTotalBytes", MemorySettings.ShareOfMemory(4), 1L << 20, 1L << 40,
        "Bytes all queries together may hold in memory; a query that would need more is answered 503. The default is a quarter of the memory there is.");

    public static Setting<TimeSpan> QuerySlowLogThreshold { get; } = SettingTypes.Duration(
        "Query:SlowLogThreshold", TimeSpan.FromSeconds(5), TimeSpan.FromMilliseconds(1), TimeSpan.FromDays(365),
        "Queries that take longer, waiting and sending the answer included, are logged as warnings.");

    public static Setting<bool> QueryWarmUp { get; } = SettingTypes.Flag(
        "Query:WarmUp", true, "Run sample queries at startup, so that the first real ones do not wait for the JIT. Without it, startup takes less CPU time.");

    public static Setting<string> QueryLogFile { get; } = new(
        "Query:LogFile", "PATH", "a file's path, or none", "none",
        "The file in which every query is logged as a line of JSON, as in Prometheus' query log; at 64 MiB it is renamed to end in .1 and begun anew.")
    {
        Default = "",
        Parse = (string text, out string value) =>
        {
            value = text.Equals("none", StringComparison.OrdinalIgnoreCase) ? "" : text;
            return text.Length > 0;
        },
    };

    public static Setting<long> QueryMaxPointsPerSeries { get; } = SettingTypes.Count(
        "Query:MaxPointsPerSeries", "points", QueryDefaults.MaxPointsPerSeries, 1, 10_000_000, "Steps of a range query.");

    public static Setting<long> QueryMaxLength { get; } = SettingTypes.Count(
        "Query:MaxLength", "characters", QueryDefaults.Syntax.MaxLength, 1, 16L << 20, "Longest query text; longer ones are refused.");

    public static Setting<long> QueryMaxNesting { get; } = SettingTypes.Count(
        "Query:MaxNesting", "brackets", QueryDefaults.Syntax.MaxNesting, 1, Query.Syntax.SyntaxLimits.DeepestNesting,
        "Brackets of a query open at once; what is nested deeper is refused.");

    public static Setting<long> QueryMaxOperators { get; } = SettingTypes.Count(
        "Query:MaxOperators", "operators", QueryDefaults.Syntax.MaxOperators, 1, Query.Syntax.SyntaxLimits.MostOperators,
        "Operators, signs and ranges of a query; queries with more are refused.");

    public static Setting<bool> QueryExperimentalFunctions { get; } = SettingTypes.Flag(
        "Query:ExperimentalFunctions", FeatureDefaults.ExperimentalFunctions,
        "Functions and aggregations Prometheus calls experimental, such as info, limitk and mad_over_time.");

    public static Setting<bool> QueryDurationExpressions { get; } = SettingTypes.Flag(
        "Query:DurationExpressions", FeatureDefaults.DurationExpressions, "Arithmetic in durations, such as rate(a[2 * step()]).");

    public static Setting<bool> QueryExtendedRangeSelectors { get; } = SettingTypes.Flag(
        "Query:ExtendedRangeSelectors", FeatureDefaults.ExtendedRangeSelectors, "The modifiers anchored and smoothed.");

    public static Setting<bool> QueryFillModifiers { get; } = SettingTypes.Flag(
        "Query:FillModifiers", FeatureDefaults.FillModifiers, "The modifiers fill, fill_left and fill_right of binary operators.");

    public static Setting<bool> QueryDelayedNameRemoval { get; } = SettingTypes.Flag(
        "Query:DelayedNameRemoval", FeatureDefaults.DelayedNameRemoval,
        "Whether functions and operators that drop the metric name do so at the end of the query only.");

    /// <summary>Whether queries request start timestamps, which the engine does not store.</summary>
    public static Setting<bool> QueryStartTimestamps { get; } = SettingTypes.Flag(
        "Query:StartTimestamps", FeatureDefaults.StartTimestamps,
        "Start timestamps are not stored, so this does not change rate, increase, irate or resets; it only makes start_timestamp return 0 instead of " +
        "nothing, and keeps rate and increase from using rollups. To count from a counter's start, see Otlp:KeepStartTimes.");

    public static Setting<long> StorageShardCount { get; } = SettingTypes.Count(
        "Storage:ShardCount", "shards", StorageDefaults.ShardCount, 1, 64,
        "Writers that work side by side. The default is the number of processors, or fewer where " +
        "their memtables would take more than a quarter of the memory.");

    public static Setting<long> StorageMemtableBytes { get; } = SettingTypes.Size(
        "Storage:MemtableBytes", StorageDefaults.MemtableBytes, 1L << 20, 1L << 30,
        "Size of a shard's memtable at which it is flushed to a block; a shard has up to three. The default " +
        "is 96 MiB, or less where all would take more than a quarter of the memory.");

    public static Setting<TimeSpan> StorageMemtableAge { get; } = SettingTypes.Duration(
        "Storage:MemtableAge", StorageDefaults.MemtableAge, TimeSpan.FromMinutes(1), TimeSpan.FromHours(24),
        "Age at which a memtable is flushed however small it is.");

    public static Setting<long> StorageWalSegmentBytes { get; } = SettingTypes.Size(
        "Storage:WalSegmentBytes", StorageDefaults.WalSegmentBytes, 1L << 20, 1L << 30, "Size at which a log segment is closed and the next begun.");

    public static Setting<long> StorageMaxReplayBytes { get; } = SettingTypes.Size(
        "Storage:MaxReplayBytes", StorageDefaults.MaxReplayBytes, 8L << 20, 8L << 30,
        "Log that a start after a crash has to replay at most, before compression: checkpoints are written as often as that takes.");

    public static Setting<TimeSpan> StorageWalSyncInterval { get; } = SettingTypes.Duration(
        "Storage:WalSyncInterval", StorageDefaults.WalSyncInterval, TimeSpan.FromMilliseconds(1), TimeSpan.FromMinutes(1),
        "How often the log is synced for writes of durability interval.");

    public static Setting<TimeSpan?> StorageRetention { get; } = SettingTypes.DurationOrForever(
        "Storage:Retention", TimeSpan.FromHours(1), "How long samples are kept, by their timestamps. Shortening it deletes data.");

    public static Setting<Storage.RetentionRule?> StorageRetentionRules { get; } = new(
        "Storage:RetentionRules", "RULE", "a series selector and how long to keep, such as {env=\"dev\"} 7d, or none", "none",
        "How long samples of some series are kept, where that is not Storage:Retention; may be repeated, and the first selector that matches a series counts.")
    {
        Default = null,
        Parse = SeriesRule.TryParseRetention,
        IsRepeatable = true,
    };

    public static Setting<Storage.RollupRule?> StorageRollupRules { get; } = new(
        "Storage:RollupRules", "RULE", "a series selector, a resolution and how long to keep, such as {env=\"prod\"} 5m 2y, or none", "none",
        "Which series are rolled up, for queries over long times and for when their samples are " +
        "gone; may be repeated, also with one selector and several resolutions.")
    {
        Default = null,
        Parse = SeriesRule.TryParseRollup,
        IsRepeatable = true,
    };

    public static Setting<long?> StorageRetentionBytes { get; } = SettingTypes.SizeOrUnlimited(
        "Storage:RetentionBytes", 1L << 20,
        "Most that blocks may take on the disk; beyond it the oldest are deleted. The log and what is being merged are not counted.");

    public static Setting<long> StorageMaxExemplars { get; } = SettingTypes.Count(
        "Storage:MaxExemplars", "exemplars", StorageDefaults.MaxExemplars, 0, 10_000_000,
        "How many exemplars are kept; a new one takes the place of the oldest.");

    public static Setting<bool> StorageAllowUnlockedFolder { get; } = SettingTypes.Flag(
        "Storage:AllowUnlockedFolder", false,
        "Opens a data folder whose file system has no locks, as some network shares: see to it " +
        "yourself that one process at a time uses it, or both destroy data.");

    /// <summary>All settings, in <c>--help</c> order.</summary>
    public static IReadOnlyList<Setting> All { get; } =
    [
        DataDirectory, Listen, AllowAnonymous, AccessSettings.Anonymous, AccessSettings.TlsCertificate,
        AccessSettings.TlsKey, AccessSettings.TlsClientAuthority, .. ProviderSettings.All,
        Follow, ClusterInit, ClusterJoin, ClusterListen, ClusterToken, ClusterWitness, ClusterZone, ClusterMinCopies,
        WriteDurability, WriteAllowWeakerDurability, WriteMaxLineProtocolBytes, WriteMaxRemoteWriteBytes, WriteMaxLineBytes,
        WriteMaxLabels, WriteMaxLabelNameBytes, WriteMaxLabelValueBytes, WriteDetectPrecision, WriteAddDatabaseLabel, .. OtlpSettings.All,
        QueryTimeout, QueryMaxConcurrency, QueryQueueLength, QueryLookbackDelta, QueryMaxSamples, QueryMaxBytes, QueryMaxTotalBytes, QueryMaxPointsPerSeries,
        QueryMaxLength, QueryMaxNesting, QueryMaxOperators, QuerySlowLogThreshold, QueryLogFile, QueryWarmUp,
        QueryExperimentalFunctions, QueryDurationExpressions, QueryExtendedRangeSelectors, QueryFillModifiers, QueryDelayedNameRemoval, QueryStartTimestamps,
        StorageRetention, StorageRetentionRules, StorageRollupRules, StorageRetentionBytes, StorageShardCount, StorageMemtableBytes, StorageMemtableAge,
        StorageWalSegmentBytes, StorageMaxReplayBytes, StorageWalSyncInterval,
        StorageMaxExemplars, StorageAllowUnlockedFolder, .. MemorySettings.All,
        HttpMaxConnections, HttpMaxRequestBytes, HttpShutdownTimeout, HttpAllowedOrigin, HttpTrustedOrigins, HttpPathPrefix,
        .. PushSettings.All, .. StreamSettings.All, .. TelemetrySettings.All,
    ];
}
