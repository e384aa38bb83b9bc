using Tsdb.Model.Placement;
using Tsdb.Storage.Head.Memtable;

namespace Tsdb.Storage.Head.Shards;

/// <summary>Derives the default shard count and memtable size, so that all memtables together use at most 25% of the memory.</summary>
/// <param name="MemoryBytes">The memory the database may use.</param>
/// <param name="MaxNewShards">The shard count of a new directory if memory is plentiful.</param>
internal readonly record struct MemtableBudget(long MemoryBytes, int MaxNewShards)
{
    /// <summary>The memtable size when memory is plentiful: enough for 500,000 new series plus late samples.</summary>
    public const long FullBytes = 96L << 20;

    private const int BytesPerSeries = 256; // about 100 samples of a monitoring series
    private const long LargestBytes = 2L << 30;
    private const long SmallBytes = 16L << 20; // prefer fewer shards to smaller memtables, which produce many small blocks
    private const int Share = 4;               // queries get another 25% of the memory
    private const int MemtablesOfShard = Shard.MaxFrozenMemtables + 1;

    /// <summary>The budget of the library. With one shard, a write needs one sync, and the application gets one more thread.</summary>
    public static MemtableBudget Guest => new(MemoryBudget.Guest.Bytes, MaxNewShards: 1);

    /// <summary>The budget of a server.</summary>
    public static MemtableBudget Server => new(MemoryBudget.Server.Bytes, ShardsOfServer(Environment.ProcessorCount));

    /// <summary>Returns the shard count for a server's CPUs. Each shard costs a request one more sync, and little of a write runs under its lock.</summary>
    public static int ShardsOfServer(int cpuCount) => Math.Clamp(cpuCount / 4, 2, 8);

    /// <summary>The shard count of a new directory, limited by memory.</summary>
    /// <param name="memtableBytes">The configured memtable size, if any.</param>
    public int ShardCount(long? memtableBytes) => (int)Math.Min(FittingShards(memtableBytes), MaxNewShards);

    /// <summary>Returns true if the memory allows an existing directory to keep its shards. It may have twice as many as a new one could.</summary>
    /// <param name="shardCount">Its shard count.</param>
    /// <param name="memtableBytes">The configured memtable size, if any.</param>
    public bool CanKeep(int shardCount, long? memtableBytes) => shardCount <= 2 * FittingShards(memtableBytes);

    /// <summary>The size of a memtable with few series, in whole MiB.</summary>
    public long MemtableBytes(int shardCount) => Math.Min(MaxMemtableBytes(shardCount), FullBytes);

    /// <summary>The size limit of a memtable, which grows with its series as far as the memory allows.</summary>
    public SizeLimit MemtableLimit(int shardCount) => new(MemtableBytes(shardCount), BytesPerSeries, MaxMemtableBytes(shardCount));

    private long FittingShards(long? memtableBytes) => Math.Max(MemoryBytes / Share / MemtablesOfShard / (memtableBytes ?? SmallBytes), 1);

    private long MaxMemtableBytes(int shardCount) => Math.Clamp(MemoryBytes / Share / MemtablesOfShard / shardCount >> 20 << 20, 1L << 20, LargestBytes);
}
