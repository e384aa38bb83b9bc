using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Samples;

namespace Tsdb.Embedded.Tests;

public sealed class SampleCollectorTests
{
    [TestCase(0, 1)]
    [TestCase(1, 1)]
    [TestCase(7, 120)]
    public void Collect_Runs_ReturnsEverySampleInOrder(int runs, int samplesPerRun)
    {
        IReadOnlyList<Sample> samples = new SampleCollector(MemoryBudget.Guest).Collect(new RunReader(runs, samplesPerRun));
        Assert.That(samples, Is.EqualTo(Enumerable.Range(0, runs * samplesPerRun).Select(i => new Sample(i, -i))));
    }

    [Test]
    public void Collect_SeriesAfterSeries_KeepsThemApart()
    {
        var collector = new SampleCollector(MemoryBudget.Guest);
        IReadOnlyList<Sample> first = collector.Collect(new RunReader(2, 3));
        IReadOnlyList<Sample> second = collector.Collect(new RunReader(1, 2));
        Assert.That(first, Has.Exactly(6).Items);
        Assert.That(second, Has.Exactly(2).Items);
        Assert.That(first[5], Is.EqualTo(new Sample(5, -5)));
    }

    [Test]
    public void Collect_ManyRuns_AllocatesInProportionToTheSamples()
    {
        const int Runs = 10_000;
        long before = GC.GetAllocatedBytesForCurrentThread();
        IReadOnlyList<Sample> samples = new SampleCollector(MemoryBudget.Guest).Collect(new RunReader(Runs, 1));
        long allocated = GC.GetAllocatedBytesForCurrentThread() - before;
        Assert.That(samples, Has.Exactly(Runs).Items);
        Assert.That(allocated, Is.LessThan(8 * 16 * Runs), "Doubling allocates 4 times the 16 bytes per sample, and the result 1 more.");
    }

    [Test]
    public void Collect_LongSeriesInLittleMemory_ReturnsItWholeAndCompressed()
    {
        const int Count = 1_200_000;
        var collector = new SampleCollector(new MemoryBudget(384 << 20, Divisor: 2));
        IReadOnlyList<Sample> samples = collector.Collect(new RunReader(Count / 1000, 1000));
        Assert.That(collector.Collect(new RunReader(1, 2)), Is.InstanceOf<Sample[]>());
        Assert.That(samples.SequenceEqual(Enumerable.Range(0, Count).Select(i => new Sample(i, -i))));
        Assert.That((samples.Count, samples[Count - 1], samples[4096]), Is.EqualTo((Count, new Sample(Count - 1, 1 - Count), new Sample(4096, -4096))));
        Assert.That(() => samples[Count], Throws.InstanceOf<ArgumentOutOfRangeException>());
        Assert.That(((PackedSamples)samples).LengthBytes, Is.LessThan(Count));
    }

    [Test]
    public void Collect_SeriesBeyondTheMemory_NamesInParts() => Assert.That(
        () => new SampleCollector(new MemoryBudget(100, Divisor: 2)).Collect(new RunReader(1000, 1000)),
        Throws.InstanceOf<LimitExceededException>().With.Message.Contain("InParts"));

    [Test]
    public void PackedSamples_AnyBits_AreKept()
    {
        var random = new Random(1);
        Sample[] samples =
        [
            new(long.MinValue, -0.0),
            .. Enumerable.Range(0, 9000).Select(_ => new Sample(random.NextInt64(), BitConverter.Int64BitsToDouble(~random.NextInt64()))),
            new(long.MaxValue, double.NaN),
        ];
        var packed = new PackedSamples();
        packed.Add(samples);
        Assert.That(packed.SequenceEqual(samples));
    }

    /// <summary>Samples (0, -0), (1, -1), … in runs of one length.</summary>
    private sealed class RunReader(int runs, int samplesPerRun) : IColumnReader
    {
        private readonly ColumnRun _run = new(SampleKind.Float, samplesPerRun, 0, long.MaxValue, 0);
        private int _next = -1;

        public ref readonly ColumnRun Current => ref _run;

        public bool MoveNext() => ++_next < runs;

        public void Read(Span<long> timestampsNs, Span<double> values, bool hasTimestamps = false)
        {
            for (int i = 0; i < samplesPerRun; i++)
            {
                timestampsNs[i] = (_next * samplesPerRun) + i;
                values[i] = -timestampsNs[i];
            }
        }
    }
}
