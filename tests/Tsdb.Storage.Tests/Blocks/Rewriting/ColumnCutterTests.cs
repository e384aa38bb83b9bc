using Tsdb.Model.Samples;
using Tsdb.Model.Time;
using Tsdb.Storage.Blocks.Columns;
using Tsdb.Storage.Blocks.Rewriting;
using Tsdb.Storage.Chunks;
using Tsdb.Testing.Samples;

namespace Tsdb.Storage.Tests.Blocks.Rewriting;

public sealed class ColumnCutterTests
{
    private const long SecondNs = 1_000_000_000;

    [FsCheck.NUnit.Property(MaxTest = 100)]
    public void Write_AnySamples_EmitsAllInOrder(int seed)
    {
        var random = new Random(seed);
        long timestampNs = random.NextInt64(long.MinValue / 2, long.MaxValue / 2);
        long stepNs = 1L << random.Next(45);
        Sample[] samples = [.. Enumerable.Range(0, random.Next(1, 30_000)).Select(i => new Sample(timestampNs += 1 + random.NextInt64(stepNs), i))];

        List<Sample[]> columns = Cut(samples);

        Assert.That(Sequences.Difference(columns.SelectMany(column => column), samples), Is.Null);
        Assert.That(columns.Select(column => column.Length), Is.All.InRange(1, ColumnCutter.MaxSamples));
    }

    [TestCase(10, 12 * 3600 / 10)]
    [TestCase(15, 86_400 / 15)]
    [TestCase(1, 5400)]
    public void Write_RegularStep_CutsAtSameTimesRegardlessOfSeriesStart(int stepSeconds, int expectedLength)
    {
        Sample[] whole = [.. Enumerable.Range(0, 40_000).Select(i => new Sample(i * stepSeconds * SecondNs, i))];

        List<Sample[]> columns = Cut(whole);
        List<Sample[]> ofLater = Cut(whole[12_345..]);

        Assert.That(columns[0], Has.Length.EqualTo(expectedLength));
        Assert.That(ofLater.Skip(1).Select(IdOf), Is.SubsetOf(columns.Select(IdOf)));
    }

    [Test]
    public void Write_SamplesCenturiesApart_EmitsBoth()
    {
        Sample[] samples = [new(long.MinValue + 10, 1), new(long.MaxValue - 10, 2)];

        Assert.That(Cut(samples).SelectMany(column => column), Is.EqualTo(samples));
    }

    private static ulong IdOf(Sample[] column) => TimestampColumn.Of([.. column.Select(sample => sample.TimestampNs)]).Id;

    private static List<Sample[]> Cut(Sample[] samples)
    {
        var sink = new ListSink();
        List<ChunkSlice> chunks = [.. samples.Chunk(700).Select(chunk => TestChunk.Raw(chunk))];
        using var cutter = new ColumnCutter();
        cutter.Write(chunks, TimeRange.All, sink);
        return sink.Columns;
    }

    private sealed class ListSink : IColumnSink
    {
        public void BeginSeries(ReadOnlySpan<byte> canonicalLabels) => throw new NotSupportedException();

        public List<Sample[]> Columns { get; } = [];

        public void Add(ReadOnlySpan<long> timestampsNs, ReadOnlySpan<double> values) =>
            Columns.Add([.. timestampsNs.ToArray().Zip(values.ToArray(), (t, v) => new Sample(t, v))]);
    }
}
