using Tsdb.Model.Placement;
using Tsdb.Storage.Head.Memtable;

namespace Tsdb.Storage.Head.Shards;

/// <summary>Derives the default shard count and memtable size, so that all memtables together use at most 25% of the memory.</summary>
/// <param name="MemoryBytes">The memory the database may use.</param>
/// <param name="CpuCount">The number of CPUs it may use.</param>
internal readonly record struct MemtableBudget(long MemoryBytes, int CpuCount)
{
    /// <summary>The memtable size when memory is plentiful: enough for 500,000 new series plus late samples.</summary>
    public const long FullBytes = 96L << 20;

    private const int BytesPerSeries = 256; // about 100 samples of a monitoring series
    private const long LargestBytes = 2L << 30;
    private const long SmallBytes = 16L << 20; // prefer fewer shards to smaller memtables, which produce many small blocks
    private const int Share = 4;               // queries get another 25% of the memory
    private const int MemtablesOfShard = Shard.MaxFrozenMemtables + 1;

    /// <summary>The maximum useful shard count.</summary>
    public int MaxShards => Math.Clamp(CpuCount, 1, 64);

    /// <summary>Returns the budget for a share of this process's memory, and all its CPUs.</summary>
    public static MemtableBudget Of(MemoryBudget memory) => new(memory.Bytes, Environment.ProcessorCount);

    /// <summary>The default shard count: one per CPU, limited by memory.</summary>
    /// <param name="memtableBytes">The configured memtable size, if any.</param>
    public int ShardCount(long? memtableBytes) => (int)Math.Clamp(MemoryBytes / Share / MemtablesOfShard / (memtableBytes ?? SmallBytes), 1, MaxShards);

    /// <summary>The size of a memtable with few series, in whole MiB.</summary>
    public long MemtableBytes(int shardCount) => Math.Min(MaxMemtableBytes(shardCount), FullBytes);

    /// <summary>The size limit of a memtable, which grows with its series as far as the memory allows.</summary>
    public SizeLimit MemtableLimit(int shardCount) => new(MemtableBytes(shardCount), BytesPerSeries, MaxMemtableBytes(shardCount));

    private long MaxMemtableBytes(int shardCount) => Math.Clamp(MemoryBytes / Share / MemtablesOfShard / shardCount >> 20 << 20, 1L << 20, LargestBytes);
}
