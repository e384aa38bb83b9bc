using Tsdb.Model.Labels;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Compaction;
using Tsdb.Storage.Masking;
using Tsdb.Storage.Tests.Blocks;
using Tsdb.Testing.Samples;

namespace Tsdb.Storage.Tests.Compaction;

public sealed class BlockCompactorTests
{
    private static readonly double[] OddValues = [0, -0.0, 1, 2.5, double.NaN, double.PositiveInfinity, A.Stale, 1e300, Math.PI];

    // Model check against a dictionary: for each series and timestamp, the block with the latest writes wins.
    [FsCheck.NUnit.Property(MaxTest = 200)]
    public void Compact_AnyBlocks_KeepsLatestSamplePerTimestamp(int seed)
    {
        var random = new Random(seed);
        using var harness = new CompactionHarness();
        var expected = new Dictionary<LabelSet, SortedDictionary<long, ulong>>();
        List<Block> inputs = [];
        for (int i = 0; i < random.Next(1, 6); i++)
        {
            TestSeries[] series = AnySeries(random);
            inputs.Add(harness.Write(series, sequence: (ulong)i + 1));
            foreach (TestSeries one in series)
            {
                SortedDictionary<long, ulong> samples = expected.TryGetValue(one.Labels, out SortedDictionary<long, ulong>? known) ? known
                    : expected[one.Labels] = [];
                one.Samples.ToList().ForEach(sample => samples[sample.TimestampNs] = BitConverter.DoubleToUInt64Bits(sample.Value));
            }
        }

        IReadOnlyList<TimeRange> windows = random.Next(2) == 0 ? [TimeRange.All] : [new(long.MinValue, 49_999), new(50_000, long.MaxValue)];
        IReadOnlyList<Block> outputs = harness.Compact(inputs, windows);

        var found = new Dictionary<LabelSet, SortedDictionary<long, ulong>>();
        foreach ((Block output, uint row) in outputs.SelectMany(output => Enumerable.Range(0, output.SeriesCount).Select(row => (output, (uint)row))))
        {
            LabelSet labels = TestBlock.LabelsOf(output, row);
            SortedDictionary<long, ulong> samples = found.TryGetValue(labels, out SortedDictionary<long, ulong>? known) ? known : found[labels] = [];
            TestBlock.SamplesOf(output, row).ForEach(sample => samples.Add(sample.TimestampNs, BitConverter.DoubleToUInt64Bits(sample.Value)));
        }

        Assert.That(found.Keys, Is.EquivalentTo(expected.Keys));
        Assert.That(found.Keys.Select(labels => found[labels]), Is.EqualTo(found.Keys.Select(labels => expected[labels])));
    }

    [Test]
    public void Compact_OneDistantSample_VisitsEachSeriesOnlyInItsOwnWindow()
    {
        const int SeriesCount = 1600;
        using var harness = new CompactionHarness();
        IEnumerable<TestSeries> recent = Enumerable.Range(0, SeriesCount).Select(i => A.Series("m", ("id", $"{i:D4}")).From(99_500).Values(1));
        Block input = harness.Write([A.Series("a").From(0).Values(1), .. recent], sequence: 1);
        TimeRange[] windows = [.. Enumerable.Range(0, 100).Select(i => new TimeRange(i * 1000, (i * 1000) + 999))];
        using var compactor = new BlockCompactor(new CompactionJob([input.Meta], windows, Level: 1), [input], new SampleMasks([]), default, harness.Files);

        int steps = 0;
        while (compactor.Advance())
        {
            steps++;
        }

        IReadOnlyList<Block> outputs = compactor.TakeOutputs();
        Assert.That(outputs.Select(output => output.SeriesCount), Is.EqualTo([1, SeriesCount]));
        Assert.That(steps, Is.LessThan(500), "A step takes 16 series, and there are two passes.");
        outputs.ToList().ForEach(output => output.Release());
    }

    [Test]
    public void Compact_OutputMeta_SpansInputs()
    {
        using var harness = new CompactionHarness();
        Block early = harness.Write([A.Series("a").Values(1, 2)], sequence: 3);
        Block late = harness.Write([A.Series("b").Values(1, 2, 3)], sequence: 9);

        BlockMeta merged = harness.Compact([early, late], [TimeRange.All]).Single().Meta;

        Assert.That((merged.MinSequence.Value, merged.MaxSequence.Value), Is.EqualTo((3ul, 9ul)));
        Assert.That((merged.SeriesCount, merged.SampleCount, merged.Level), Is.EqualTo((2, 5L, 1)));
    }

    [Test]
    public void Compact_WindowsWithoutSamples_WritesNoBlock()
    {
        using var harness = new CompactionHarness();
        Block only = harness.Write([A.Series("a").Values(1, 2)], sequence: 1);

        Assert.That(harness.Compact([only], [new TimeRange(0, 1)]), Is.Empty);
        Assert.That(harness.Directories, Is.EqualTo(new[] { only.Meta.Id.ToString() }));
    }

    [Test]
    public void Dispose_BeforeTheOutputsAreTaken_DeletesThem()
    {
        using var harness = new CompactionHarness();
        Block only = harness.Write([A.Series("a").Values(1, 2)], sequence: 1);
        using (var merger = new BlockCompactor(
            new CompactionJob([only.Meta], [TimeRange.All], 1), [only], new SampleMasks([]), deletionsThrough: default, harness.Files))
        {
            while (merger.Advance())
            {
            }
        }

        Assert.That(harness.Directories, Is.EqualTo(new[] { only.Meta.Id.ToString() }));
    }

    private static TestSeries[] AnySeries(Random random) => [.. Enumerable.Range(0, 8).Where(_ => random.Next(3) > 0).Select(i =>
        new TestSeries(
            LabelSet.OfMetric("m", ("i", $"{i}")), [.. Enumerable.Range(0, random.Next(1, 60)).Select(_ => random.Next(100) * 1_000L).Distinct().Order()
            .Select(timestampNs => new Sample(timestampNs, OddValues[random.Next(OddValues.Length)]))]))];
}
