using Tsdb.Storage;
using Tsdb.Storage.Head.Shards;

namespace Tsdb.Embedded.Configuration;

/// <summary>The settings of the storage engine, with the server's defaults.</summary>
internal static class StorageSettings
{
    public const long MinRetentionBytes = 1L << 20;

    public static readonly TimeSpan MinRetention = TimeSpan.FromHours(1);

    private static readonly StorageOptions Defaults = new() { Budget = MemtableBudget.Server };

    public static Setting<string> DataDirectory { get; } = SettingTypes.Text(
        nameof(DataDirectory), "PATH", "a directory path", "data", "Data directory. Created if missing; only one process may use it at a time.");

    public static Setting<long> MaxFields { get; } = SettingTypes.Count(
        "Write:MaxFields", "fields", Defaults.MaxFields, 0, 100_000_000,
        "Maximum line protocol fields in a tenant's schema. Further fields are stored, but InfluxQL does not list them or know their types.");

    public static Setting<long> ShardCount { get; } = SettingTypes.Count(
        "Storage:ShardCount", "shards", Defaults.ShardCount, 1, 64,
        "Concurrent writers, each with its own WAL and memtables. The default applies to a new directory, and is lower if memory is scarce. An existing " +
        "directory keeps its count.") with
    {
        DefaultRule = "CPUs / 4, from 2 to 8",
    };

    public static Setting<long> MemtableBytes { get; } = SettingTypes.Size(
        "Storage:MemtableBytes", Defaults.MemtableBytes, 1L << 20, 1L << 30,
        "Size at which a memtable is flushed to a block. A shard has up to 3 memtables. The default grows to 256 bytes per series, and keeps all memtables " +
        "within 1/4 of memory.") with
    {
        DefaultRule = "96MiB, or less",
    };

    public static Setting<TimeSpan> MemtableAge { get; } = SettingTypes.Duration(
        "Storage:MemtableAge", Defaults.MemtableAge, TimeSpan.FromMinutes(1), TimeSpan.FromHours(24),
        "Age at which a memtable is flushed regardless of size.");

    public static Setting<long> WalSegmentBytes { get; } = SettingTypes.Size(
        "Storage:WalSegmentBytes", Defaults.WalSegmentBytes, 1L << 20, 1L << 30, "Size of a WAL segment.") with
    {
        IsForTests = true,
    };

    public static Setting<long> MaxReplayBytes { get; } = SettingTypes.Size(
        "Storage:MaxReplayBytes", Defaults.MaxReplayBytes, 8L << 20, 8L << 30,
        "Maximum WAL to replay after a crash, uncompressed. Less means more checkpoints and flushes. "
        + "The default grows to 64 bytes per series, plus up to 256MiB of their labels.");

    public static Setting<TimeSpan> WalSyncInterval { get; } = SettingTypes.Duration(
        "Storage:WalSyncInterval", Defaults.WalSyncInterval, TimeSpan.FromMilliseconds(1), TimeSpan.FromMinutes(1),
        "Time between WAL fsyncs with durability `interval`.");

    public static Setting<TimeSpan?> Retention { get; } = SettingTypes.DurationOrForever(
        "Storage:Retention", MinRetention,
        "How long samples are kept. Age is measured by sample timestamp. Shortening it deletes data after `Storage:RetentionGrace`.");

    public static Setting<TimeSpan> RetentionGrace { get; } = SettingTypes.Duration(
        "Storage:RetentionGrace", Defaults.RetentionGrace, TimeSpan.Zero, TimeSpan.FromDays(3650),
        "How long a shortened retention can be undone. Until then, the data that it expires is only hidden.");

    public static Setting<long> ScrubRate { get; } = SettingTypes.Size(
        "Storage:ScrubRate", 4L << 20, 0, 1L << 40, "Bytes per second at which blocks are read to find and repair corruption. 0 turns the scrub off.");

    public static Setting<TimeSpan> ScrubInterval { get; } = SettingTypes.Duration(
        "Storage:ScrubInterval", Defaults.ScrubInterval, TimeSpan.FromSeconds(1), TimeSpan.FromDays(365), "Minimum time between two scrubs of a block.") with
    {
        IsForTests = true,
    };

    public static Setting<RetentionRule?> RetentionRules { get; } = new(
        "Storage:RetentionRules", "RULE", "a series selector and a retention, such as {env=\"dev\"} 7d, or none", "none",
        "Retention for matching series, such as `{env=\"dev\"} 7d`. The first matching rule overrides `Storage:Retention`.")
    {
        Default = null,
        Parse = SeriesRule.TryParseRetention,
        IsRepeatable = true,
    };

    public static Setting<RollupRule?> RollupRules { get; } = new(
        "Storage:RollupRules", "RULE", "a series selector, a resolution and a retention, such as {env=\"prod\"} 5m 2y, or none", "none",
        "Selector, resolution and retention of a rollup. Rollups speed up long-range queries and can outlive the raw samples. One selector may have several " +
        "resolutions.")
    {
        Default = null,
        Parse = SeriesRule.TryParseRollup,
        IsRepeatable = true,
    };

    public static Setting<long?> RetentionBytes { get; } = SettingTypes.SizeOrUnlimited(
        "Storage:RetentionBytes", MinRetentionBytes,
        "Maximum disk space of the database. It includes the WAL and the room for flushes and compactions. The oldest blocks are deleted first.");

    public static Setting<bool?> EnforceRetentionPolicies { get; } = SettingTypes.FlagOrAuto(
        "Storage:EnforceRetentionPolicies",
        "Expire data by the durations of InfluxQL retention policies. `auto` applies all except those that a release before 0.7.0 stored.");

    public static Setting<long> MaxExemplars { get; } = SettingTypes.Count(
        "Storage:MaxExemplars", "exemplars", Defaults.MaxExemplars, 0, 10_000_000,
        "Maximum exemplars kept. The oldest of the tenant with the most are evicted first.");

    public static Setting<bool> AllowUnlockedFolder { get; } = SettingTypes.Flag(
        "Storage:AllowUnlockedFolder", false,
        "Allow a data directory on a file system without locks. Some network shares have none. Make sure that only one process uses the directory: two " +
        "processes destroy data.");

    /// <summary>The settings of the section Storage, in <c>--help</c> order.</summary>
    public static IReadOnlyList<Setting> All { get; } =
    [
        Retention, RetentionRules, RollupRules, RetentionBytes, RetentionGrace, EnforceRetentionPolicies, ShardCount, MemtableBytes, MemtableAge, ScrubRate,
        ScrubInterval, WalSegmentBytes, MaxReplayBytes, WalSyncInterval, MaxExemplars, AllowUnlockedFolder, MemorySettings.NewSeriesHeapLimit,
    ];
}
