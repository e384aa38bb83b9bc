using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Compaction;

namespace Tsdb.Storage.Tests.Compaction;

public sealed class CompactionPickerTests
{
    private static readonly CompactionPicker Picker = new(retention: null);

    [Test]
    public void Next_FewerFlushedBlocksThanFanIn_ReturnsNull() => Assert.That(Picker.Next(Flushed(CompactionPicker.FanIn - 1), long.MinValue), Is.Null);

    [Test]
    public void Next_FlushedBlocks_CompactsIntoLevel1()
    {
        CompactionJob? job = Picker.Next(Flushed(CompactionPicker.FanIn), long.MinValue);

        Assert.That(job?.Inputs, Has.Count.EqualTo(CompactionPicker.FanIn));
        Assert.That(job?.Level, Is.EqualTo(1));
        Assert.That(job?.Windows, Has.Count.EqualTo(1));
    }

    [TestCase(null, ExpectedResult = 4)]
    [TestCase(40, ExpectedResult = 32)]
    public int? Next_FlushedBlocksOfSeveralDaysEach_ProducesTheLongestBlocksAtOnce(int? retentionDays)
    {
        BlockMeta[] blocks = [.. Enumerable.Range(0, CompactionPicker.FanIn).Select(i => AnyBlock.Of(4 * i, (4 * i) + 3.9, (ulong)i + 1, 0, 1 << 24))];

        return new CompactionPicker(retentionDays * TimeSpan.FromDays(1)).Next(blocks, long.MinValue)?.Windows.Count;
    }

    [TestCase(CompactionPicker.FanIn, 3.9, ExpectedResult = false)]
    [TestCase(4 * CompactionPicker.FanIn, 3.9, ExpectedResult = true)]
    [TestCase(CompactionPicker.FanIn, 0.1, ExpectedResult = true)]
    public bool Next_InABurst_PostponesOnlyABackfillWithoutABacklog(int count, double daysPerBlock)
    {
        BlockMeta[] blocks = [.. Enumerable.Range(0, count).Select(i => AnyBlock.Of(4 * i, (4 * i) + daysPerBlock, (ulong)i + 1, 0, 1 << 24))];

        return new CompactionPicker(null) { IsInBurst = () => true }.Next(blocks, long.MinValue) is not null;
    }

    [TestCase(CompactionPicker.FanIn, ExpectedResult = false)]
    [TestCase(5 * CompactionPicker.FanIn, ExpectedResult = true)]
    public bool IsBacklog_FlushedBlocks_OnlyIfFarMoreThanTheFanIn(int count) => CompactionPicker.IsBacklog(Picker.Next(Flushed(count), long.MinValue)!);

    [Test]
    public void Next_FlushedBlocksAcrossMidnight_ProducesOneBlockPerDay()
    {
        BlockMeta[] blocks = [.. Enumerable.Range(0, CompactionPicker.FanIn).Select(i => AnyBlock.Of(4.7 + (i * 0.1), 4.75 + (i * 0.1), (ulong)i + 1))];

        CompactionJob? job = Picker.Next(blocks, long.MinValue);

        Assert.That(job?.Windows, Is.EqualTo(new TimeRange[]
        {
            new((long)(4.7 * AnyBlock.DayNs), (5 * AnyBlock.DayNs) - 1),
            new(5 * AnyBlock.DayNs, (long)((4.75 + (0.1 * (CompactionPicker.FanIn - 1))) * AnyBlock.DayNs)),
        }));
    }

    [Test]
    public void Next_ClosedDay_CompactsIntoOneBlock()
    {
        BlockMeta[] blocks = [AnyBlock.Of(4, 4.3, 1, level: 1), AnyBlock.Of(4.3, 4.9, 2, level: 1), AnyBlock.Of(5, 5.1, 3, level: 1)];

        CompactionJob? job = Picker.Next(blocks, long.MinValue);

        Assert.That(job?.Inputs, Is.EqualTo(blocks[..2]));
        Assert.That(job?.Level, Is.EqualTo(2));
    }

    [Test]
    public void Next_OpenDay_ReturnsNull() =>
        Assert.That(Picker.Next([AnyBlock.Of(4, 4.3, 1, level: 1), AnyBlock.Of(4.3, 4.9, 2, level: 1)], long.MinValue), Is.Null);

    [TestCase(1_000, 4)]
    [TestCase(100_000_000, 0)]
    public void Next_EightDayWindows_CompactsOnlyIfSparse(long samples, int expectedLevel)
    {
        BlockMeta[] blocks = [.. Enumerable.Range(0, 9).Select(i => AnyBlock.Of(i * 8, (i * 8) + 7, (ulong)i + 1, level: 3, samples))];

        Assert.That(Picker.Next(blocks, long.MinValue)?.Level ?? 0, Is.EqualTo(expectedLevel));
    }

    [Test]
    public void Next_LargeBlocks_ReturnsNull() => Assert.That(
        Picker.Next([AnyBlock.Of(4, 4.3, 1, level: 1, bytes: 3L << 30), AnyBlock.Of(4.3, 4.9, 2, level: 1, bytes: 3L << 30), AnyBlock.Of(5, 5.1, 3, level: 1)],
            long.MinValue),
        Is.Null);

    [TestCase(1, ExpectedResult = 0)]
    [TestCase(4, ExpectedResult = 2)]
    [TestCase(40, ExpectedResult = 1)]
    public int Next_SizeLimit_SealsAtMostATenthOfIt(int mebibytes)
    {
        BlockMeta[] blocks = [.. Enumerable.Range(0, 6).Select(i => AnyBlock.Of(i / 10.0, (i + 1) / 10.0, (ulong)i + 1, bytes: mebibytes << 20))];

        return new CompactionPicker(null, retentionBytes: 100 << 20).Next(blocks, long.MinValue)?.Inputs.Count ?? 0;
    }

    [Test]
    public void Next_ShortRetention_KeepsBlocksShort()
    {
        BlockMeta[] blocks = [AnyBlock.Of(0, 0.9, 1, level: 2), AnyBlock.Of(1, 1.9, 2, level: 2), AnyBlock.Of(9, 9.1, 3, level: 2)];

        Assert.That(Picker.Next(blocks, long.MinValue)?.Inputs, Is.EqualTo(blocks[..2]));
        Assert.That(new CompactionPicker(TimeSpan.FromDays(30)).Next(blocks, long.MinValue), Is.Null);
    }

    [Test]
    public void NextToSettle_FullyCompactedBlocks_ReturnsNull() =>
        Assert.That(Picker.NextToSettle([AnyBlock.Of(0, 7.9, 2, level: 3), AnyBlock.Of(8, 8.1, 1, level: 1)], long.MinValue), Is.Null);

    [Test]
    public void NextToSettle_OneFlushedBlock_IsSealed() =>
        Assert.That(Picker.NextToSettle([AnyBlock.Of(0, 0.1, 1)], long.MinValue)?.Level, Is.GreaterThan(0));

    [Test]
    public void NextToSettle_SparseOldSamples_ProducesFewLongBlocks()
    {
        BlockMeta[] blocks = [AnyBlock.Of(-4400, 19_000, 1, samples: 3_000), AnyBlock.Of(19_000, 19_000.1, 2)];

        CompactionJob? job = Picker.NextToSettle(blocks, long.MinValue);

        Assert.That(job?.Windows, Has.Count.InRange(20, 100));
        Assert.That(job?.Windows[0].MinTimeNs, Is.EqualTo(blocks[0].Range.MinTimeNs));
        Assert.That(job?.Windows[^1].MaxTimeNs, Is.EqualTo(blocks[1].Range.MaxTimeNs));
    }

    [Test]
    public void NextToSettle_FarApartSamples_HaveNoWindowsBetween()
    {
        BlockMeta[] blocks = [AnyBlock.Of(-90_000, -90_000, 1, samples: 1), AnyBlock.Of(90_000, 90_000, 2, samples: 1)];

        CompactionJob? first = Picker.NextToSettle(blocks, long.MinValue);

        Assert.That(first?.Inputs, Is.EqualTo(blocks[..1]));
        Assert.That(OutputWindows.Of(blocks, long.MinValue, CompactionTiers.Day), Has.Count.EqualTo(2));
    }

    [Test]
    public void NextToSettle_EverythingExpired_LeavesNoWindow()
    {
        CompactionJob? job = Picker.NextToSettle([AnyBlock.Of(0, 1, 1)], keptFromNs: 2 * AnyBlock.DayNs);

        Assert.That(job?.Windows, Is.Empty);
    }

    // For any set of blocks, compaction terminates and each step preserves the write order of overlapping blocks.
    [FsCheck.NUnit.Property(MaxTest = 500)]
    public void Next_AnyBlocks_TerminatesAndPreservesWriteOrder(int seed, bool settles)
    {
        var random = new Random(seed);
        List<BlockMeta> blocks = [.. Enumerable.Range(0, random.Next(1, 40)).Select(i => AnyBlockOf(random, (ulong)i + 1))];
        int steps = 0;
        while ((settles ? Picker.NextToSettle(blocks, long.MinValue) : Picker.Next(blocks, long.MinValue)) is { } job)
        {
            Assert.That(++steps, Is.LessThan(200), "compaction does not terminate");
            AssertKeepsOrder(job, [.. blocks.Except(job.Inputs)]);
            blocks.RemoveAll(job.Inputs.Contains);
            blocks.AddRange(AnyBlock.OutputsOf(job));
        }

        Assert.That(blocks.Count(block => block.Level == 0), Is.LessThan(settles ? 1 : CompactionPicker.FanIn));
    }

    private static void AssertKeepsOrder(CompactionJob job, List<BlockMeta> others)
    {
        ulong last = job.Inputs.Max(input => input.MaxSequence.Value);
        foreach (BlockMeta other in others.Where(other => other.MaxSequence.Value <= last))
        {
            Assert.That(job.Inputs.Any(input => input.MaxSequence < other.MaxSequence && input.Range.Overlaps(other.Range)), Is.False);
        }

        Assert.That(job.Inputs.Select(input => input.MaxSequence.Value), Is.Ordered);
        Assert.That(job.Windows.Zip(job.Windows.Skip(1), (one, next) => one.MaxTimeNs < next.MinTimeNs), Is.All.True);
    }

    private static BlockMeta AnyBlockOf(Random random, ulong sequence)
    {
        double from = random.Next(4) == 0 ? random.Next(-2000, 2000) : random.NextDouble() * 20;
        double length = random.Next(4) == 0 ? random.Next(2000) : random.NextDouble();
        return AnyBlock.Of(from, from + length, sequence, random.Next(4), 1L << random.Next(30), 1L << random.Next(33));
    }

    private static BlockMeta[] Flushed(int count) => [.. Enumerable.Range(0, count).Select(i => AnyBlock.Of(4 + (i * 0.01), 4.02 + (i * 0.01), (ulong)i + 1))];
}
