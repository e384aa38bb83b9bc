using Tsdb.Storage.Head.Memtable;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Head.Shards;

namespace Tsdb.Storage.Tests.Head.Shards;

public sealed class WalGenerationTests
{
    private const long MiB = 1 << 20;

    [TestCase(false, 256, 127, ExpectedResult = false)]
    [TestCase(false, 256, 128, ExpectedResult = true)]
    [TestCase(false, 384, 0, ExpectedResult = true)]
    [TestCase(true, 100, 27, ExpectedResult = false)]
    [TestCase(true, 100, 28, ExpectedResult = true)]
    public bool IsCheckpointDue_SeriesRecords_CountBeyondTheirBoundOrIfTheLimitIsSet(bool isLimitSet, int seriesMiB, int samplesMiB)
    {
        var defaults = new StorageOptions { ShardCount = 1 };
        StorageOptions options = isLimitSet ? defaults with { MaxReplayBytes = 128 * MiB } : defaults;
        var memtable = new ShardMemtable();
        var services = new ShardServices(TimeProvider.System, () => memtable, () => { }, options.CheckpointInterval, new WalShare(1, long.MaxValue));
        var generation = new WalGeneration(new RecoveredShard(new SeriesTable(), new SlotMarks(), [], memtable, default, default, default, 0, 0, 0), services);

        generation.AddSeries(100 * MiB);
        generation.BeginCheckpoint(100 * MiB);
        generation.AddSeries(seriesMiB * MiB);
        generation.OnWritten((100 + seriesMiB + samplesMiB) * MiB, new MemtableSet(memtable, []));

        memtable.Release();
        return generation.IsCheckpointDue;
    }
}
