using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Retention;

namespace Tsdb.Storage;

/// <summary>Settings of the storage engine; checked once when it opens.</summary>
public sealed record StorageOptions
{
    private readonly int? _shardCount;
    private readonly long? _memtableBytes;

    /// <summary>
    /// Shards: writers that work side by side. 1 to 64. Default: the number of processors, or fewer where all memtables would take more than a quarter of
    /// the memory.
    /// </summary>
    /// <remarks>May change between runs: the next start then moves what is in the log to blocks and begins anew with the new count.</remarks>
    public int ShardCount
    {
        get => _shardCount ?? Room.ShardCount(_memtableBytes);
        init => _shardCount = value;
    }

    /// <summary>
    /// Size in bytes of a shard's memtable at which it is frozen and flushed to a block. 1 MiB to 1 GiB. Default: 96 MiB, or less where all memtables would
    /// take more than a quarter of the memory.
    /// </summary>
    /// <remarks>May change between runs. A shard holds up to three memtables: one active, two being flushed.</remarks>
    public long MemtableBytes
    {
        get => _memtableBytes ?? Room.MemtableBytes(ShardCount);
        init => _memtableBytes = value;
    }

    /// <summary>How long a memtable takes samples before it is frozen however small it is. 1 min to 24 h. Default 2 h.</summary>
    public TimeSpan MemtableAge { get; init; } = TimeSpan.FromHours(2);

    /// <summary>Size in bytes at which a log segment is closed and the next begun. 1 MiB to 1 GiB. Default 64 MiB.</summary>
    /// <remarks>May change between runs: replay trusts file lengths, not this value.</remarks>
    public long WalSegmentBytes { get; init; } = 64L << 20;

    /// <summary>
    /// Bytes of log, before compression and over all shards, that a start after a crash has to replay at most: a shard that has written its part writes a
    /// checkpoint of its memtable. 8 MiB to 8 GiB. Default 128 MiB.
    /// </summary>
    /// <remarks>May change between runs.</remarks>
    public long MaxReplayBytes { get; init; } = 128L << 20;

    /// <summary>How often the log is synced for writes that asked for <see cref="Model.Writing.Durability.Interval"/>. 1 ms to 1 min. Default 100 ms.</summary>
    public TimeSpan WalSyncInterval { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// Whether the samples of a folder that is created now are to bear the InfluxDB database they are written into as the label db. Default false.
    /// </summary>
    /// <remarks>May change between runs: a folder keeps what it was created with (<see cref="Databases.DatabaseNames.AreLabels"/>).</remarks>
    public bool LabelsDatabasesWhenNew { get; init; }

    /// <summary>How long samples are kept, by their timestamps. Null (the default) keeps them for ever; otherwise 1 h to 200 years.</summary>
    /// <remarks>May change between runs; shortening it deletes data.</remarks>
    public TimeSpan? Retention { get; init; }

    /// <summary>
    /// How long the samples of some series are kept, where that is not <see cref="Retention"/>: the first rule that matches a series holds for it. At most 100.
    /// Default none.
    /// </summary>
    /// <remarks>
    /// May change between runs; shortening a retention deletes data. A sample is refused when it is older than any series' are kept; between that and its own
    /// series' retention it is taken and not shown.
    /// </remarks>
    public IReadOnlyList<RetentionRule> RetentionRules { get; init; } = [];

    /// <summary>
    /// Which series are rolled up, at which resolution, and how long that is kept: functions of long windows read rollups where that changes no result, and
    /// where samples are gone they are what is left. At most 20. Default none.
    /// </summary>
    /// <remarks>
    /// May change between runs: what is new is then made of the samples there are. Rollups of a resolution that no rule names any more stay; a rule with a
    /// short retention deletes them.
    /// </remarks>
    public IReadOnlyList<RollupRule> RollupRules { get; init; } = [];

    /// <summary>
    /// Most bytes that blocks may take; beyond it the oldest are deleted. The log and what is being merged are not counted. Null (the default) sets no
    /// limit; otherwise at least 1 MiB.
    /// </summary>
    /// <remarks>May change between runs; lowering it deletes data.</remarks>
    public long? RetentionBytes { get; init; }

    /// <summary>How many exemplars are kept: a new one takes the place of the oldest. 0 (none) to 10 million. Default 100,000.</summary>
    /// <remarks>They take up to 64 MiB of memory, and as much on the disk or a few times more.</remarks>
    public int MaxExemplars { get; init; } = 100_000;

    /// <summary>
    /// Whether a data folder is opened although its file system has no locks, as some network shares: then it is yours to see that one process at a time
    /// uses it, or both destroy data. A folder that another process has locked is refused all the same. Default false.
    /// </summary>
    public bool AllowUnlockedFolder { get; init; }

    /// <summary>
    /// Whether garbage is collected when many series were flushed or left memory, so that the process gives back at once what they took. The collection
    /// stops every thread of the process, for as long as its heap is large: for a process that does little else. Default false.
    /// </summary>
    public bool CollectGarbage { get; init; }

    /// <summary>
    /// Size in bytes of the process's managed heap above which a write that creates a series fails with <see cref="Model.Errors.UnavailableException"/>, and
    /// idle series are evicted early. Near it the engine forces garbage collections. Null (the default) sets no limit; otherwise at least 1 MiB.
    /// </summary>
    public long? NewSeriesHeapLimit { get; init; }

    /// <summary>The longest time that the samples of any series are kept; null for ever.</summary>
    public TimeSpan? LongestRetention => RetentionPolicy.LongestOf(Retention, RetentionRules);

    /// <summary>What the defaults of <see cref="ShardCount"/> and <see cref="MemtableBytes"/> follow from.</summary>
    internal MemtableRoom Room { get; init; } = MemtableRoom.OfProcess;

    /// <summary>
    /// The settings for a folder that has a number of shards already. Where memory decides how many there are, and that is about as many, the number stays:
    /// memory limits change more often than processors, and another number has everything in the log moved to blocks.
    /// </summary>
    internal StorageOptions ForFolder(int shardCount) =>
        _shardCount is null && ShardCount < Room.MaxShards && shardCount <= Room.MaxShards && shardCount >= ShardCount / 2 && shardCount <= ShardCount * 2
            ? this with { ShardCount = shardCount }
            : this;

    /// <summary>Checks every setting.</summary>
    /// <exception cref="ArgumentOutOfRangeException">A setting is out of its range; the message names it, its value and the range.</exception>
    public void Validate()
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
        CheckRetention(Retention);
        Check(RollupRules.Count <= 20, nameof(RollupRules), RollupRules.Count, "at most 20 rules");
        foreach (RollupRule rule in RollupRules)
        {
            Check(rule.Matchers.Count > 0, nameof(RollupRules), "a rule without matchers", "rules of at least one matcher each");
            Check(rule.Name.Length <= 400, nameof(RollupRules), "a rule with longer matchers", "rules whose matchers have at most 400 characters");
            Check(rule.HasValidResolution, nameof(RollupRule.Resolution), rule.Resolution, "10 s to a day, in whole seconds, and a whole part of a day");
            CheckRetention(rule.Retention);
        }

        Check(RetentionRules.Count <= 100, nameof(RetentionRules), RetentionRules.Count, "at most 100 rules");
        foreach (RetentionRule rule in RetentionRules)
        {
            Check(rule.Matchers.Count > 0, nameof(RetentionRules), "a rule without matchers", "rules of at least one matcher each");
            CheckRetention(rule.Retention);
        }

        Check(NewSeriesHeapLimit is not < 1 << 20, nameof(NewSeriesHeapLimit), NewSeriesHeapLimit, "at least 1 MiB, or none to set no limit");
        Check(RetentionBytes is not < 1 << 20, nameof(RetentionBytes), RetentionBytes, "at least 1 MiB, or none to set no limit");
    }

    private static void CheckRetention(TimeSpan? retention) => Check(
        retention is not { } kept || (kept >= TimeSpan.FromHours(1) && kept <= TimeSpan.FromDays(200 * 365)),
        nameof(Retention), retention, "1 h to 200 years, or none to keep data for ever");

    private static void Check(bool holds, string name, object? value, string range)
    {
        if (!holds)
        {
            throw new ArgumentOutOfRangeException(name, value, $"{name} is {value}, but must be {range}.");
        }
    }
}
