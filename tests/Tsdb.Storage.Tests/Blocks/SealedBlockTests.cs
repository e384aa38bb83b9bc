using Tsdb.Codecs;
using Tsdb.Model.Labels;
using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Reading;
using Tsdb.Storage.Blocks.Writing;
using Tsdb.Storage.Chunks;
using Tsdb.Storage.Chunks.Reading;
using Tsdb.Testing.Files;
using Tsdb.Testing.Samples;

namespace Tsdb.Storage.Tests.Blocks;

public sealed class SealedBlockTests
{
    private const long StepNs = 10_000_000_000;
    private static readonly double[] OddValues = [0, -0.0, double.NaN, double.NegativeInfinity, A.Stale, 1e300, Math.E, 0.1, 5];

    [FsCheck.NUnit.Property(MaxTest = 200)]
    public void Open_AnySealedSeries_RoundTripsBitExactly(int seed)
    {
        TestSeries[] series = AnySeries(new Random(seed), count: 8, maxSamples: 300);
        InMemoryFileSystem files = TestBlock.NewDisk();
        BlockMeta meta = TestBlock.WriteSealed(files, series, samplesPerChunk: 100);

        Block block = Block.Open(files, TestBlock.DirectoryPath);

        Assert.That(meta.FormatVersion, Is.EqualTo(BlockMeta.SealedFormatVersion));
        for (uint row = 0; row < series.Length; row++)
        {
            Assert.That(TestBlock.LabelsOf(block, row), Is.EqualTo(series[row].Labels));
            Assert.That(Sequences.Difference(BitsOf(TestBlock.SamplesOf(block, row)), BitsOf(series[row].Samples)), Is.Null);
        }

        TestBlock.Scrub(block);
        block.Release();
    }

    [Test]
    public void ReleaseIdleDecoders_IdleSinceLastCall_FreesMemoryAndStaysReadable()
    {
        TestSeries[] series = [new TestSeries(LabelSet.OfMetric("m"), [.. Enumerable.Range(0, 500).Select(i => new Sample(i * StepNs, i * i % 97))])];
        InMemoryFileSystem files = TestBlock.NewDisk();
        TestBlock.WriteSealed(files, series, samplesPerChunk: 500);
        Block block = Block.Open(files, TestBlock.DirectoryPath);
        long unread = block.MemoryBytes;
        TestBlock.SamplesOf(block, 0);
        long read = block.MemoryBytes;

        block.ReleaseIdleDecoders();
        Assert.That(block.MemoryBytes, Is.EqualTo(read).And.GreaterThan(unread), "used since the last call");
        block.ReleaseIdleDecoders();

        Assert.That(block.MemoryBytes, Is.EqualTo(unread));
        Assert.That(TestBlock.SamplesOf(block, 0), Is.EqualTo(series[0].Samples));
        block.Release();
    }

    [Test]
    public void Read_Repeatedly_CachesValuesUntilIdle()
    {
        const int values = 500;
        var budget = new DecodeCacheBudget(limitBytes: 10_000);
        InMemoryFileSystem files = TestBlock.NewDisk();
        TestBlock.WriteSealed(files, [A.Series("m").Values([.. Enumerable.Range(0, values).Select(i => (double)(i * i % 97))])], samplesPerChunk: values);
        Block block = Block.Open(files, TestBlock.DirectoryPath, budget: budget);
        TestBlock.SamplesOf(block, 0);
        long readOnce = block.MemoryBytes;

        TestBlock.SamplesOf(block, 0);
        Assert.That(block.MemoryBytes - readOnce, Is.InRange(values, 2 * values), "a byte for each of the small numbers");
        TestBlock.SamplesOf(block, 0);
        block.ReleaseIdleDecoders();
        Assert.That(block.MemoryBytes, Is.GreaterThan(readOnce), "used since the last call");
        block.ReleaseIdleDecoders();

        Assert.That(block.MemoryBytes, Is.LessThan(readOnce));
        Assert.That(budget.TryReserve(10_000), Is.True, "the entire budget must be released");
        block.Release();
    }

    // Each chunk has several segments, and a range needs only some of them.
    [FsCheck.NUnit.Property(MaxTest = 100)]
    public void Read_AnyRangeOfLongChunk_ReturnsItsSamples(int seed)
    {
        var random = new Random(seed);
        TestSeries[] series = AnySeries(random, count: 3, maxSamples: 5000);
        InMemoryFileSystem files = TestBlock.NewDisk();
        TestBlock.WriteSealed(files, series, samplesPerChunk: 5000);
        Block block = Block.Open(files, TestBlock.DirectoryPath, budget: new DecodeCacheBudget(random.Next(3) * 5000)); // caches none, some or all chunks
        using var reader = new MergedColumnReader();
        for (int i = 0; i < 60; i++)
        {
            uint row = (uint)random.Next(series.Length);
            long fromNs = random.Next(-10, 5000) * StepNs;
            var range = new TimeRange(fromNs, fromNs + (random.Next(3000) * StepNs));
            var chunks = new List<ChunkSlice>();
            block.CollectChunks(row, range, rank: 0, chunks);
            reader.Reset(chunks, range);
            IEnumerable<Sample> expected = series[row].Samples.Where(sample => range.Contains(sample.TimestampNs));
            Assert.That(Sequences.Difference(BitsOf(SamplesOf(reader)), BitsOf(expected)), Is.Null);
        }
    }

    [Test]
    public void AddSealed_SharedTimestamps_AreStoredOnce()
    {
        InMemoryFileSystem files = TestBlock.NewDisk();
        TestBlock.WriteSealed(files, [.. Enumerable.Range(0, 5).Select(i => A.Series("m", ("i", $"{i}")).Values(1, 2, i))]);
        Block block = Block.Open(files, TestBlock.DirectoryPath);

        ChunkEntry[] entries = [.. Enumerable.Range(0, 5).SelectMany(row => TestBlock.EntriesOf(block, (uint)row))];

        Assert.That(entries.Select(entry => entry.ColumnNumber), Is.All.Zero);
        Assert.That(entries.Zip(entries.Skip(1), (one, next) => next.OffsetBytes - one.OffsetBytes - one.FrameBytes), Is.All.Zero);
    }

    [Test]
    public void AddSealed_ConstantSeries_IsArithmetic()
    {
        InMemoryFileSystem files = TestBlock.NewDisk();
        TestBlock.WriteSealed(files, [A.Series("m").Values(7, 7, 7, 7)], samplesPerChunk: 4);
        Block block = Block.Open(files, TestBlock.DirectoryPath);

        ChunkEntry entry = TestBlock.EntriesOf(block, 0).Single();

        Assert.That((entry.Codec, entry.Statistics?.Sum), Is.EqualTo((ChunkCodec.Arithmetic, (double?)28)));
    }

    [Test]
    public void AddSealed_WithoutCodebooks_Throws()
    {
        using BlockWriter writer = TestBlock.NewWriter(TestBlock.NewDisk());
        writer.BeginSeries(LabelSet.OfMetric("m").Canonical);

        Assert.That(() => writer.AddSealed([1], [1]), Throws.InvalidOperationException);
    }

    private static TestSeries[] AnySeries(Random random, int count, int maxSamples) => [.. Enumerable.Range(0, count).Select(i =>
    {
        bool isOdd = random.Next(3) == 0;
        double value = random.Next(1000);
        double digits = Math.Pow(10, random.Next(3));
        return new TestSeries(LabelSet.OfMetric("m", ("i", $"{i}")), [.. Enumerable.Range(0, random.Next(1, maxSamples)).Select(n =>
        {
            value += random.Next(-5, 6);
            long jitterNs = random.Next(5) == 0 ? random.Next(1000) : 0;
            return new Sample((n * StepNs) + jitterNs, isOdd ? OddValues[random.Next(OddValues.Length)] : value / digits);
        })]);
    })];

    private static List<Sample> SamplesOf(MergedColumnReader reader)
    {
        var samples = new List<Sample>();
        while (reader.MoveNext())
        {
            var timestampsNs = new long[reader.Current.Count];
            var values = new double[reader.Current.Count];
            reader.Read(timestampsNs, values);
            samples.AddRange(timestampsNs.Zip(values, (t, v) => new Sample(t, v)));
        }

        return samples;
    }

    private static IEnumerable<(long, ulong)> BitsOf(IEnumerable<Sample> samples) =>
        samples.Select(sample => (sample.TimestampNs, BitConverter.DoubleToUInt64Bits(sample.Value))).ToArray();
}
