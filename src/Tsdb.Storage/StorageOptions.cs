using Tsdb.Model.Placement;
using Tsdb.Model.Schema;
using Tsdb.Storage.Head.Memtable;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Packing;
using Tsdb.Storage.Retention;
using Tsdb.Storage.Rollups;
using Tsdb.Storage.Tiering.Store;

namespace Tsdb.Storage;

/// <summary>Settings of the storage engine, validated when it opens.</summary>
public sealed record StorageOptions
{
    private readonly int? _shardCount;
    private readonly long? _memtableBytes;
    private readonly long? _maxReplayBytes;

    /// <summary>
    /// The number of shards, which write concurrently. 1 to 64. Default 1. If it is not set, an existing directory keeps its count, unless the memory is far
    /// too small for that.
    /// </summary>
    /// <remarks>May change between runs: the next startup then flushes the WAL to blocks and continues with the new count.</remarks>
    public int ShardCount
    {
        get => _shardCount ?? Budget.ShardCount(_memtableBytes);
        init => _shardCount = value;
    }

    /// <summary>
    /// The size in bytes at which a shard's memtable is frozen and flushed. 1 MiB to 1 GiB. Default: 96 MiB, or 256 bytes per series if that is more,
    /// reduced so that all memtables use at most 1/8 of the memory.
    /// </summary>
    /// <remarks>May change between runs. A shard holds up to three memtables: one active, two being flushed.</remarks>
    public long MemtableBytes
    {
        get => _memtableBytes ?? Budget.MemtableBytes(ShardCount);
        init => _memtableBytes = value;
    }

    /// <summary>The age at which a memtable is frozen regardless of its size. 1 min to 24 h. Default 2 h.</summary>
    public TimeSpan MemtableAge { get; init; } = TimeSpan.FromHours(2);

    /// <summary>The size in bytes at which a WAL segment is closed. 1 MiB to 1 GiB. Default 64 MiB.</summary>
    /// <remarks>May change between runs: replay trusts file lengths, not this value.</remarks>
    public long WalSegmentBytes { get; init; } = 64L << 20;

    /// <summary>
    /// The maximum uncompressed WAL bytes, over all shards, to replay after a crash. A shard checkpoints its memtable when it has written its share. 8 MiB to 8
    /// GiB. Default: 128 MiB, or 64 bytes per series if that is more, plus up to 256 MiB of records that define series.
    /// </summary>
    /// <remarks>May change between runs.</remarks>
    public long MaxReplayBytes
    {
        get => _maxReplayBytes ?? (128L << 20);
        init => _maxReplayBytes = value;
    }

    /// <summary>The WAL fsync interval for writes with <see cref="Model.Writing.Durability.Interval"/>. 1 ms to 1 min. Default 100 ms.</summary>
    public TimeSpan WalSyncInterval { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>Whether samples in a newly created data directory get their database as the db label, which keeps the databases apart. Default true.</summary>
    /// <remarks>May change between runs: an existing directory keeps the mode it was created with (<see cref="Databases.DatabaseNames.AreLabels"/>).</remarks>
    public bool LabelsDatabasesWhenNew { get; init; } = true;

    /// <summary>False to create a directory as servers up to 0.6.0 did, without <see cref="Databases.UnifiedFile"/>. For their tests.</summary>
    internal bool UnifiesDefaultWhenNew { get; init; } = true;

    /// <summary>The size limit in the directory's SETTINGS, which is <see cref="long.MaxValue"/> for none; null without that file.</summary>
    internal long? StoredRetentionBytes { get; init; }

    /// <summary>How long samples are kept, by their timestamps. Null (the default) keeps them forever; otherwise 1 h to 200 years.</summary>
    /// <remarks>May change between runs; shortening it deletes data after <see cref="RetentionGrace"/>.</remarks>
    public TimeSpan? Retention { get; init; }

    /// <summary>
    /// How long the data that a shortened retention newly expires is only hidden, so that restoring the setting restores it. 0 to 10 years. Default 24 h.
    /// </summary>
    /// <remarks>Covers rules, rollups, tenants and policies, but not the size limit. May change between runs, and applies to running periods.</remarks>
    public TimeSpan RetentionGrace { get; init; } = TimeSpan.FromHours(24);

    /// <summary>The rate at which blocks are read in the background, to find and repair corruption. 0 (the default) turns that off.</summary>
    public long ScrubBytesPerSecond { get; init; }

    /// <summary>The minimum time between two scrubs of a block. 1 s to 1 year. Default 24 h.</summary>
    public TimeSpan ScrubInterval { get; init; } = TimeSpan.FromHours(24);

    /// <summary>Per-series overrides of <see cref="Retention"/>; the first matching rule applies. At most 100. Default none.</summary>
    /// <remarks>
    /// May change between runs; shortening a retention deletes data. A sample older than the longest retention is rejected. One that is only older than its own
    /// series' retention is accepted but not returned.
    /// </remarks>
    public IReadOnlyList<RetentionRule> RetentionRules { get; init; } = [];

    /// <summary>
    /// True lets the durations of all InfluxQL retention policies expire their samples and rollups, and false lets none. If it is not set, which reads as
    /// false, every duration applies unless a release before 0.7.0 stored it. A duration never extends a retention.
    /// </summary>
    /// <remarks>May change between runs; enabling it deletes data after <see cref="RetentionGrace"/>.</remarks>
    public bool EnforceRetentionPolicies
    {
        get => PolicyEnforcement == PolicyEnforcement.All;
        init => PolicyEnforcement = value ? PolicyEnforcement.All : PolicyEnforcement.None;
    }

    /// <summary>
    /// The series to roll up, with resolution and retention. Functions over long windows read rollups when the result is the same, or when the raw samples have
    /// expired. At most 20. Default none.
    /// </summary>
    /// <remarks>
    /// May change between runs: new rollups are built from the existing samples. Rollups at a resolution that no rule names anymore are kept; add a rule with a
    /// short retention to delete them.
    /// </remarks>
    public IReadOnlyList<RollupRule> RollupRules { get; init; } = [];

    /// <summary>
    /// The maximum size of the database in bytes, with its WAL and the room for flushes and compactions; the oldest blocks are deleted beyond it. Excludes
    /// snapshots. Null (the default) sets no limit; otherwise at least 1 MiB.
    /// </summary>
    /// <remarks>May change between runs; lowering it deletes data.</remarks>
    public long? RetentionBytes { get; init; }

    /// <summary>The number of exemplars kept; a new one evicts the oldest. 0 (none) to 10 million. Default 100,000.</summary>
    /// <remarks>They use up to 64 MiB of memory, and up to a few times that on disk.</remarks>
    public int MaxExemplars { get; init; } = 100_000;

    /// <summary>
    /// The maximum number of line protocol fields in a tenant's schema catalog. Further fields are stored without their type. 0 to 100 million. Default
    /// 1,000,000.
    /// </summary>
    public int MaxFields { get; init; } = 1_000_000;

    /// <summary>
    /// Whether to open a data directory on a file system without locks, such as some network shares. The operator must then ensure that only one process uses
    /// it, or data is destroyed. A directory locked by another process is still rejected. Default false.
    /// </summary>
    public bool AllowUnlockedFolder { get; init; }

    /// <summary>
    /// Whether to force a garbage collection after many series are created, flushed or evicted, to release memory immediately. It pauses all threads for a time
    /// proportional to the heap size, so use it only in a dedicated process. Default false.
    /// </summary>
    public bool CollectGarbage { get; init; }

    /// <summary>
    /// Size in bytes of the process's managed heap above which a write that creates a series fails with <see cref="Model.Errors.UnavailableException"/>, and
    /// idle series are evicted early. Near it the engine forces garbage collections. At least 1 MiB, or null for no limit. Default: 3/4 of the
    /// memory, which applies only once the series may take more than is still free, since the heap includes the application's.
    /// </summary>
    public long? NewSeriesHeapLimit { get; init => (field, IsHeapLimitSet) = (value, true); } = MemoryBudget.Guest.NewSeriesHeapBytes;

    /// <summary>False while <see cref="NewSeriesHeapLimit"/> is the derived default.</summary>
    internal bool IsHeapLimitSet { get; private init; }

    /// <summary>The longest retention of any series; null means forever.</summary>
    internal TimeSpan? LongestRetention => RetentionPolicy.LongestOf(Retention, RetentionRules);

    /// <summary>The size limit of a memtable. Only the default grows with the series.</summary>
    internal SizeLimit MemtableLimit => _memtableBytes is { } bytes ? new SizeLimit(bytes) : Budget.MemtableLimit(ShardCount);

    /// <summary>A shard's WAL bytes between checkpoints. Only the default grows with the series: a checkpoint then covers 6 or more samples of each.</summary>
    internal SizeLimit CheckpointInterval => new(MaxReplayBytes / ShardCount, BytesPerSeries: _maxReplayBytes is null ? 64 : 0);

    /// <summary>The storage tier for old blocks; null for none.</summary>
    internal TierOptions? Tier { get; init; }

    /// <inheritdoc cref="Compaction.RetentionDecider.ReadCommitted"/>
    internal Func<CancellationToken, Task<RetentionSettings?>>? ReadCommittedRetention { get; init; }

    /// <summary>False compacts strings as releases before 0.4.0 did, for tests of their blocks.</summary>
    internal bool SealsFieldValues { get; init; } = true;

    /// <inheritdoc cref="PackingOptions"/>
    internal PackingOptions Packing { get; init; } = PackingOptions.Default;

    /// <summary>The number of senders that may need flushed WAL of the last run. It is retained until each has ended its hold.</summary>
    internal int OpeningHolds { get; init; }

    internal RetentionSettings RetentionSettings => new(
        RollupSet.PeriodsOf(RollupRules).Select(kept => ((RetentionScope)new RollupScope(kept.Key), new RetentionLimit(kept.Value)))
            .Prepend((new SamplesScope(), new RetentionLimit(Retention, RetentionRules))).ToDictionary(),
        RetentionBytes ?? long.MaxValue,
        PolicyEnforcement);

    /// <inheritdoc cref="Model.Schema.PolicyEnforcement"/>
    internal PolicyEnforcement PolicyEnforcement { get; private init; } = PolicyEnforcement.Confirmed;

    /// <summary>The resources that determine the defaults of <see cref="ShardCount"/> and <see cref="MemtableBytes"/>.</summary>
    internal MemtableBudget Budget { get; init; } = MemtableBudget.Guest;

    /// <summary>The settings for an existing data directory, which keeps its shard count unless one is set: resharding flushes the whole WAL.</summary>
    /// <remarks>A cluster node keeps it even if memory is scarce, because the other nodes refer to positions in its WAL.</remarks>
    internal StorageOptions ForExistingShards(int shardCount, bool isNode = false)
    {
        bool canKeep = isNode || Budget.CanKeep(shardCount, _memtableBytes);
        return _shardCount is null && canKeep ? this with { ShardCount = shardCount } : this;
    }

    /// <summary>Returns these settings with <see cref="EnforceRetentionPolicies"/> set; for null, not set.</summary>
    internal StorageOptions EnforcingPolicies(bool? enforces) =>
        enforces is { } stated ? this with { EnforceRetentionPolicies = stated } : this with { PolicyEnforcement = PolicyEnforcement.Confirmed };

    /// <summary>Returns true if these settings delete nothing that others keep, and nothing sooner.</summary>
    internal bool KeepsAllOf(StorageOptions other) => RetentionSettings.Covers(other.RetentionSettings)
        && RetentionGrace >= other.RetentionGrace
        && !(Tier?.Grace < other.Tier?.Grace)
        && other.RollupRules.All(rule => RollupRules.Any(own => own.Name == rule.Name));

    /// <summary>Checks every setting.</summary>
    /// <exception cref="ArgumentOutOfRangeException">A setting is out of its range; the message names it, its value and the range.</exception>
    internal void Validate()
    {
        Check(ShardCount is >= 1 and <= 64, nameof(ShardCount), ShardCount, "1 to 64");
        Check(MemtableBytes is >= 1 << 20 and <= 1 << 30, nameof(MemtableBytes), MemtableBytes, "1 MiB to 1 GiB");
        Check(MemtableAge >= TimeSpan.FromMinutes(1) && MemtableAge <= TimeSpan.FromHours(24), nameof(MemtableAge), MemtableAge, "1 min to 24 h");
        Check(WalSegmentBytes is >= 1 << 20 and <= 1 << 30, nameof(WalSegmentBytes), WalSegmentBytes, "1 MiB to 1 GiB");
        Check(MaxReplayBytes is >= 8L << 20 and <= 8L << 30, nameof(MaxReplayBytes), MaxReplayBytes, "8 MiB to 8 GiB");
        Check(
            WalSyncInterval >= TimeSpan.FromMilliseconds(1) && WalSyncInterval <= TimeSpan.FromMinutes(1),
            nameof(WalSyncInterval), WalSyncInterval, "1 ms to 1 min");
        Check(MaxExemplars is >= 0 and <= 10_000_000, nameof(MaxExemplars), MaxExemplars, "0 to 10,000,000");
        Check(MaxFields is >= 0 and <= 100_000_000, nameof(MaxFields), MaxFields, "0 to 100,000,000");
        CheckRetention(Retention);
        Check(RetentionGrace >= TimeSpan.Zero && RetentionGrace <= TimeSpan.FromDays(3650), nameof(RetentionGrace), RetentionGrace, "0 to 10 years");
        Check(ScrubBytesPerSecond >= 0, nameof(ScrubBytesPerSecond), ScrubBytesPerSecond, "at least 0");
        Check(ScrubInterval >= TimeSpan.FromSeconds(1) && ScrubInterval <= TimeSpan.FromDays(365), nameof(ScrubInterval), ScrubInterval, "1 s to 1 year");
        Check(RollupRules.Count <= 20, nameof(RollupRules), RollupRules.Count, "at most 20 rules");
        foreach (RollupRule rule in RollupRules)
        {
            Check(rule.Matchers.Count > 0, nameof(RollupRules), "a rule without matchers", "rules with at least one matcher");
            Check(rule.Name.Length <= 400, nameof(RollupRules), "a rule whose selector is too long", "rules whose selector has at most 400 characters");
            Check(rule.HasValidResolution, nameof(RollupRule.Resolution), rule.Resolution, "10 s to 24 h in whole seconds, and divide 24 h evenly");
            CheckRetention(rule.Retention);
        }

        Check(RetentionRules.Count <= 100, nameof(RetentionRules), RetentionRules.Count, "at most 100 rules");
        foreach (RetentionRule rule in RetentionRules)
        {
            Check(rule.Matchers.Count > 0, nameof(RetentionRules), "a rule without matchers", "rules with at least one matcher");
            CheckRetention(rule.Retention);
        }

        Check(NewSeriesHeapLimit is not < 1 << 20, nameof(NewSeriesHeapLimit), NewSeriesHeapLimit, "at least 1 MiB, or unset for no limit");
        Check(RetentionBytes is not < 1 << 20, nameof(RetentionBytes), RetentionBytes, "at least 1 MiB, or unset for no limit");
    }

    private static void CheckRetention(TimeSpan? retention) => Check(
        retention is not { } kept || (kept >= TimeSpan.FromHours(1) && kept <= TimeSpan.FromDays(200 * 365)),
        nameof(Retention), retention, "1 h to 200 years, or unset to keep data forever");

    private static void Check(bool isValid, string name, object? value, string range)
    {
        if (!isValid)
        {
            throw new ArgumentOutOfRangeException(name, value, $"{name} is {value}, but must be {range}.");
        }
    }
}
