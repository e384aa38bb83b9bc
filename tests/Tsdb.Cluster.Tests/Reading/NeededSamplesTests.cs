using Google.Protobuf;
using Microsoft.Extensions.Logging.Abstractions;
using Tsdb.Cluster.Following;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Reading;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;
using Tsdb.Storage;
using Tsdb.Testing.Files;
using Sample = Tsdb.Model.Samples.Sample;

namespace Tsdb.Cluster.Tests.Reading;

/// <summary>Reads an engine through the messages that a coordinator and a shard group exchange.</summary>
public sealed class NeededSamplesTests
{
    private const int Count = 30_000;
    private const long StepNs = 1_000_000;

    private static readonly SeriesSelection All = new([], TimeRange.All) { AsWritten = true };

    // Integers from before the epoch, with a few values that no summary may hold, or none of integers.
    private static readonly Sample[] Written =
    [
        .. Enumerable.Range(0, Count).Select(i =>
            new Sample((i - 9000) * StepNs, (i % 4999) switch { 7 => double.NaN, 9 => 1e17, 2000 => 0.5, _ => i * 7919 % 1000 })),
    ];

    private StorageEngine _engine = null!;

    [OneTimeSetUp]
    public async Task Write()
    {
        var services = new StorageServices(new InMemoryFileSystem(), TimeProvider.System, new Random(1), NullLoggerFactory.Instance);
        _engine = await StorageEngine.OpenAsync("/data", new StorageOptions { ShardCount = 1, WalSegmentBytes = 1 << 20 }, services, CancellationToken.None);
        TenantStore tenant = _engine.Tenant(TenantId.Default);
        foreach (Sample[] third in Written.Chunk(Count / 3))
        {
            await (third[0].TimestampNs < 5000 * StepNs ? _engine.CompactAsync(CancellationToken.None) : _engine.FlushAsync(CancellationToken.None));
            var batch = new WriteBatch(1);
            foreach (LabelSet labels in (LabelSet[])[LabelSet.OfMetric("a"), LabelSet.OfMetric("b")])
            {
                (SeriesHandle floats, SeriesHandle texts) = (tenant.Appender.Resolve(labels.Canonical), tenant.TypedAppender.Resolve(labels.Canonical));
                foreach (Sample sample in third)
                {
                    batch.Add(floats, sample.TimestampNs, sample.Value);
                    batch.AddOpaque(texts, sample.TimestampNs, TextOf(sample.Value));
                }
            }

            tenant.Appender.Append(batch);
        }
    }

    [OneTimeTearDown]
    public async Task Close() => await _engine.DisposeAsync();

    [Test]
    public void Ends_SendsExactlyThose([Values] bool isTyped, [Values] bool fromEnd) =>
        AssertSends(All with { Ends = new SampleEnds(50, fromEnd) }, isTyped, fromEnd ? Written[^50..] : Written[..50]);

    [Test]
    public void ValueFilter_SendsOnlyMatches([Values] bool isTyped) => AssertSends(
        All with { ValueFilter = new ValueFilter([(0.5, 1), (1e16, double.PositiveInfinity)], [TextOf(0.5), TextOf(1), TextOf(1e17)]) },
        isTyped,
        [.. Written.Where(sample => sample.Value is 0.5 or 1 or 1e17)]);

    [Test]
    public void SummaryStep_RunsDescribeTheSamplesWithinWindows([Values(3 * StepNs, 700 * StepNs, long.MaxValue)] long stepNs, [Values] bool onlyIntegers)
    {
        using RemoteCursor cursor = Transfer(All with { SummaryStepNs = stepNs, SummarizesOnlyIntegers = onlyIntegers }, isTyped: false, out long bytes);
        int total = 0;
        while (cursor.MoveNext())
        {
            for (int at = 0; cursor.Columns.MoveNext(); at += cursor.Columns.Current.Count)
            {
                ColumnRun run = cursor.Columns.Current;
                (long[] timesNs, double[] values) = (new long[run.Count], new double[run.Count]);
                Sample[] expected = Written[at..(at + run.Count)];
                double[] numbers = [.. expected.Select(sample => sample.Value)];
                total += run.Count;
                Assert.That((run.MinTimeNs, run.MaxTimeNs), Is.EqualTo((expected[0].TimestampNs, expected[^1].TimestampNs)));
                if (!run.IsSummary)
                {
                    cursor.Columns.Read(timesNs, values);
                    Assert.That(values.SequenceEqual(numbers));
                    continue;
                }

                Assert.That(run.Statistics, Is.EqualTo(new RunStatistics(numbers.Min(), numbers.Max(), numbers.Sum())));
                Assert.That(numbers.All(number => number < 1000 && (double.IsInteger(number) || !onlyIntegers)));
                Assert.That(run.AreSmallIntegers, Is.EqualTo(onlyIntegers));
                Assert.That(Math.Floor((double)run.MinTimeNs / stepNs), Is.EqualTo(Math.Floor((double)run.MaxTimeNs / stepNs)));
            }
        }

        Assert.That(total, Is.EqualTo(2 * Count));
        Assert.That(bytes, Is.LessThan(2 * Count * (stepNs == 3 * StepNs ? 16.1 : 0.2)));
    }

    [Test]
    public void NoReduction_AsFromAnEarlierRelease_SendsAllSamples([Values] bool isTyped) => AssertSends(All, isTyped, Written);

    private static byte[] TextOf(double value) => [OpaqueValue.TextTag, .. BitConverter.GetBytes(value)];

    private void AssertSends(SeriesSelection selection, bool isTyped, Sample[] expected)
    {
        using RemoteCursor cursor = Transfer(selection, isTyped, out long bytes);
        int series = 0;
        for (; cursor.MoveNext(); series++)
        {
            List<Sample> found = [.. cursor.Columns.ReadSamples()];
            while (cursor.Histograms.MoveNext())
            {
                found.Add(new Sample(cursor.Histograms.TimestampNs, BitConverter.ToDouble(cursor.Histograms.Encoded[1..])));
            }

            Assert.That(found.SequenceEqual(expected));
        }

        Assert.That(series, Is.EqualTo(2));
        Assert.That(bytes, Is.LessThan((2 * expected.Length * 20) + 200));
    }

    private RemoteCursor Transfer(SeriesSelection selection, bool isTyped, out long bytes)
    {
        SeriesSelection received = ReadMessages.ToSelection(Selection.Parser.ParseFrom(ReadMessages.ToMessage(selection).ToByteArray()));
        TenantStore tenant = _engine.Tenant(TenantId.Default);
        using ISeriesCursor local = (isTyped ? tenant.TypedSeries : tenant.Series).Select(received, CancellationToken.None);
        byte[][] pages = [.. SeriesPages.Read(local, new NeededSamples(received, isTyped).Of).Select(read => read.Page.ToByteArray())];
        bytes = pages.Sum(page => page.Length);
        return new RemoteCursor([], pages.Select(page => SeriesPage.Parser.ParseFrom(page)));
    }
}
