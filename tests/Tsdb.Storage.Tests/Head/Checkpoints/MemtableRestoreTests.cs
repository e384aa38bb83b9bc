using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Head.Checkpoints;
using Tsdb.Storage.Head.Memtable;
using Tsdb.Storage.Head.Series;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Recovery;
using Tsdb.Storage.Tests.Head.Memtable;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Head.Checkpoints;

/// <summary>A memtable restored from a checkpoint has the same samples and handles further appends identically.</summary>
public sealed class MemtableRestoreTests
{
    private const string Directory = "/wal/0000";

    [FsCheck.NUnit.Property(MaxTest = 150)]
    public bool Restore_AnySamples_MatchesTheOriginalAfterFurtherAppends(int seed)
    {
        var random = new Random(seed);
        var original = new ShardMemtable();
        var newest = new long[4];
        int count = random.Next(1, 3000);
        int deletions = random.Next(3);
        for (int i = 0; i < count; i++)
        {
            AppendAny(random, newest, original);
            if (random.Next(count) < deletions)
            {
                int series = random.Next(newest.Length);
                long untilNs = newest[series] - random.NextInt64(100_000_000_000);
                original.Delete(SlotOf(series), new TimeRange(untilNs - random.NextInt64(2_000_000_000_000), untilNs));
            }
        }

        ShardMemtable restored = ThroughCheckpoint(original);
        bool agreed = Agree(original, restored);
        for (int i = 0; i < 500; i++)
        {
            AppendAny(random, newest, original, restored);
        }

        bool agrees = agreed && Agree(original, restored);
        original.Release();
        restored.Release();
        return agrees;
    }

    [Test]
    public void Of_OpenChunksOfASparseSeries_StayWithinAWindow()
    {
        const long DayNs = 86_400 * Timestamps.NsPerSecond;
        var memtable = new ShardMemtable();
        foreach (int day in new[] { 3, 4, 1, 2 })
        {
            memtable.Append(0, day * DayNs, day);
        }

        using (var chunks = new CheckpointChunks(memtable))
        {
            Assert.That(chunks.Of(0).Select(chunk => (chunk.Rank, chunk.MaxTimeNs / DayNs)), Is.EqualTo(new (long, long)[] { (0, 3), (0, 4), (1, 1), (1, 2) }));
        }

        memtable.Release();
    }

    private static void AppendAny(Random random, long[] newest, params ShardMemtable[] memtables)
    {
        int series = random.Next(newest.Length);
        long step = random.Next(20) == 0 ? random.NextInt64(7_000_000_000_000) : 10_000_000_000;
        long timestampNs = newest[series] + (random.Next(5) == 0 ? -step * random.Next(40) : step * random.Next(2));
        newest[series] = Math.Max(newest[series], timestampNs);
        double value = random.Next(3) == 0 ? random.NextDouble() : random.Next(5);
        foreach (ShardMemtable memtable in memtables)
        {
            memtable.Append(SlotOf(series), timestampNs, value);
        }
    }

    private static uint SlotOf(int series) => (uint)series * 700;

    // A leaf sample that equals the chunk's sample is dropped as a duplicate, so the count may be lower.
    private static bool Agree(ShardMemtable original, ShardMemtable restored) =>
        original.SampleCount >= restored.SampleCount
        && original.Range.MinTimeNs <= restored.Range.MinTimeNs && original.Range.MaxTimeNs >= restored.Range.MaxTimeNs
        && Enumerable.Range(0, 4).All(series => MemtableContent.Read(original, SlotOf(series), TimeRange.All)
            .SequenceEqual(MemtableContent.Read(restored, SlotOf(series), TimeRange.All)));

    private static ShardMemtable ThroughCheckpoint(ShardMemtable original)
    {
        var files = new InMemoryFileSystem();
        files.CreateDirectory(Directory);
        var header = new CheckpointHeader(0, 1, 2, new SequenceNumber(1), new SequenceNumber(9), 10_000);
        using (var writer = new CheckpointWriter(files.CreateFile(CheckpointName.PathOf(Directory, 2)), header))
        {
            var series = new SeriesTable();
            var slots = new List<uint>();
            original.CopySlots(slots);
            slots.ForEach(slot => series.Restore(slot, Model.Labels.LabelSet.OfMetric("m", ("slot", $"{slot}")).Canonical));
            writer.WriteSeries(series, [.. slots]);
            using var chunks = new CheckpointChunks(original);
            foreach (uint slot in original.Slots())
            {
                writer.AddChunks(slot, chunks.Of(slot));
            }

            writer.Complete();
        }

        var replayer = new ShardReplayer(() => new ShardMemtable(), (_, _) => { });
        CheckpointReader.Read(files, Directory, shard: 0, firstSegment: 1, tailSegment: 2, replayer, CancellationToken.None);
        RecoveredShard recovered = replayer.Finish(0, default);
        Assert.That((recovered.MinSequence.Value, recovered.MaxSequence.Value, recovered.Series.NextSlot), Is.EqualTo((1UL, 9UL, 10_000U)));
        return recovered.Memtable;
    }
}
