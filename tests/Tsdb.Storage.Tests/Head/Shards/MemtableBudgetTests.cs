using Tsdb.Storage.Head.Memtable;
using Tsdb.Storage.Head.Shards;

namespace Tsdb.Storage.Tests.Head.Shards;

public sealed class MemtableBudgetTests
{
    private const long GiB = 1L << 30;
    private const int MemtablesOfShard = 3; // one active, two being flushed

    [Test]
    public void ShardCount_Library_IsOne() => Assert.That(new StorageOptions().ShardCount, Is.EqualTo(1));

    [TestCase(24, 1, ExpectedResult = 2)]
    [TestCase(24, 11, ExpectedResult = 2)]
    [TestCase(24, 16, ExpectedResult = 4)]
    [TestCase(64, 32, ExpectedResult = 8)]
    [TestCase(512, 128, ExpectedResult = 8)]
    public int ShardCount_ServerWithEnoughMemory_IsAQuarterOfTheCpusWithLargeMemtables(long memoryGiB, int processors)
    {
        StorageOptions options = On(memoryGiB * GiB, processors);
        Assert.That(options.MemtableBytes, Is.EqualTo(96L << 20));
        return options.ShardCount;
    }

    [Test]
    public void Defaults_AnyMemoryAndProcessors_TakeAQuarterOfTheMemoryAtMost(
        [Values(128L << 20, 256L << 20, GiB * 3 / 4, GiB, 2 * GiB, 7 * GiB)] long memoryBytes, [Values(1, 2, 8, 48, 256)] int processors)
    {
        StorageOptions options = On(memoryBytes, processors);
        options.Validate();
        Assert.That(options.ShardCount * options.MemtableBytes * MemtablesOfShard, Is.LessThanOrEqualTo(memoryBytes / 4));
        Assert.That(options.ShardCount * options.MemtableLimit.For(int.MaxValue) * MemtablesOfShard, Is.LessThanOrEqualTo(memoryBytes / 4));
        Assert.That(options.ShardCount, Is.LessThanOrEqualTo(MemtableBudget.ShardsOfServer(processors)));
    }

    [Test]
    public void Limits_ManySeries_GrowOnlyIfNotConfigured()
    {
        const int series = 1 << 21;
        StorageOptions defaults = On(24 * GiB, 2);
        StorageOptions configured = defaults with { MemtableBytes = 96L << 20, MaxReplayBytes = 128L << 20 };

        Assert.That((defaults.MemtableLimit.For(1000), defaults.CheckpointInterval.For(1000)), Is.EqualTo((96L << 20, 64L << 20)));
        Assert.That((defaults.MemtableLimit.For(series), defaults.CheckpointInterval.For(series)), Is.EqualTo((512L << 20, 128L << 20)));
        Assert.That((configured.MemtableLimit.For(series), configured.CheckpointInterval.For(series)), Is.EqualTo((96L << 20, 64L << 20)));
    }

    [Test]
    public void IsFull_LimitPerSeries_HoldsManySamplesOfEachSeries()
    {
        const int series = 50_000; // their first samples alone take 7 MB
        var memtable = new ShardMemtable(new SizeLimit(1 << 20, BytesPerSeries: 256));
        int scrapes = 0;
        for (; scrapes < 1000 && !memtable.IsFull; scrapes++)
        {
            for (uint slot = 0; slot < series; slot++)
            {
                memtable.Append(slot, scrapes * 15_000_000_000, scrapes * (slot % 100));
            }
        }

        memtable.Release();
        Assert.That(memtable.SeriesCount, Is.EqualTo(series));
        Assert.That(scrapes, Is.InRange(20, 300));
    }

    [Test]
    public void Defaults_TheOtherSettingIsGiven_FollowItAndLeaveItAsItIs()
    {
        StorageOptions manyShards = On(GiB, 48) with { ShardCount = 32 };
        StorageOptions largeMemtables = On(GiB, 48) with { MemtableBytes = 40L << 20 };
        StorageOptions both = On(GiB, 48) with { ShardCount = 48, MemtableBytes = 96L << 20 };

        Assert.That((manyShards.ShardCount, manyShards.MemtableBytes), Is.EqualTo((32, 2L << 20)));
        Assert.That((largeMemtables.ShardCount, largeMemtables.MemtableBytes), Is.EqualTo((2, 40L << 20)));
        Assert.That((both.ShardCount, both.MemtableBytes), Is.EqualTo((48, 96L << 20)));
    }

    [TestCase(5, ExpectedResult = 5)]
    [TestCase(4, ExpectedResult = 4, Description = "was written with a little less memory")]
    [TestCase(10, ExpectedResult = 10, Description = "was written with twice the memory")]
    [TestCase(48, ExpectedResult = 5, Description = "was written with plenty of memory")]
    [TestCase(1, ExpectedResult = 1, Description = "was written by the library")]
    public int ForExistingShards_MemoryLimited_KeepsUpToTwiceTheCountThatFits(int shardCount) => On(GiB, 48).ForExistingShards(shardCount).ShardCount;

    [Test]
    public void ForExistingShards_EnoughMemory_KeepsTheCountWithinAQuarterOfTheMemory([Values(1, 3, 16, 64)] int shardCount, [Values(2, 16)] int processors)
    {
        StorageOptions options = On(8 * GiB, processors).ForExistingShards(shardCount);
        Assert.That(options.ShardCount, Is.EqualTo(shardCount));
        Assert.That(shardCount * options.MemtableLimit.For(int.MaxValue) * MemtablesOfShard, Is.LessThanOrEqualTo(2 * GiB));
    }

    [Test]
    public void ForExistingShards_NodeWithLittleMemory_KeepsTheCount() =>
        Assert.That(On(GiB, 48).ForExistingShards(48, isNode: true).ShardCount, Is.EqualTo(48));

    [Test]
    public void ForExistingShards_Configured_UsesThatCount() =>
        Assert.That((On(GiB, 48) with { ShardCount = 6 }).ForExistingShards(5).ShardCount, Is.EqualTo(6));

    private static StorageOptions On(long memoryBytes, int processors) => new() { Budget = new(memoryBytes, MemtableBudget.ShardsOfServer(processors)) };
}
