using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Testing.Files;

namespace Tsdb.Storage.Tests.Selecting;

public sealed class SeriesCursorTests
{
    private const int SeriesCount = 20;

    [Test]
    public async Task Fork_CursorsOfOneSelection_ShowTheSameSeriesAtEachPosition([Values] bool isCompacted)
    {
        await using EngineHarness harness = await BedAsync(isCompacted);
        ISeriesCursor cursor = harness.Engine.Series.Select(new SeriesSelection([], new TimeRange(0, 100)), CancellationToken.None);
        string[] inOrder = [.. Enumerable.Range(0, cursor.CountEstimate).Select(position => LabelsAt(cursor, position))];
        ISeriesCursor fork = cursor.Fork()!;
        cursor.Dispose();
        string[] backward = [.. Enumerable.Range(1, fork.CountEstimate).Select(i => LabelsAt(fork, fork.CountEstimate - i))];
        fork.Seek(fork.CountEstimate);
        Assert.That(fork.MoveNext(), Is.False);
        fork.Dispose();

        Assert.That(inOrder, Has.Length.EqualTo(SeriesCount).And.Unique);
        Assert.That(backward, Is.EqualTo(inOrder.Reverse()));
    }

    [TestCase(-1)]
    [TestCase(SeriesCount + 1)]
    public async Task Seek_OutOfRange_Throws(int position)
    {
        await using EngineHarness harness = await BedAsync(isCompacted: false);
        using ISeriesCursor cursor = harness.Engine.Series.Select(new SeriesSelection([], new TimeRange(0, 100)), CancellationToken.None);
        Assert.That(() => cursor.Seek(position), Throws.TypeOf<ArgumentOutOfRangeException>());
    }

    [Test]
    public async Task Select_HeadHasNoSamplesInRange_ReturnsEachSeriesOnce()
    {
        await using EngineHarness harness = await BedAsync(isCompacted: true);
        await harness.WriteAsync((LabelSet.OfMetric("cpu", ("host", "h1")), 1_000_000, 7));
        int samples = 0;
        int series = 0;
        using ISeriesCursor cursor = harness.Engine.Series.Select(new SeriesSelection([], new TimeRange(0, 100)), CancellationToken.None);
        while (cursor.MoveNext())
        {
            series++;
            while (cursor.Columns.MoveNext())
            {
                samples += cursor.Columns.Current.Count;
            }
        }

        Assert.That((series, samples), Is.EqualTo((SeriesCount, SeriesCount)));
    }

    [Test]
    public async Task Select_LatestOnly_ReturnsTheLastSampleOfEachRange([Range(1, 4)] int seed)
    {
        const long secondNs = Timestamps.NsPerSecond;
        var random = new Random(seed);
        await using EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem());
        for (int round = 0; round < 5; round++)
        {
            // Constants, steady counters and noise, in two groups that share timestamps. Some rounds overwrite earlier ones.
            int first = (round * 300) - (random.Next(2) * random.Next(400));
            await harness.WriteAsync([..
                from second in Enumerable.Range(first, 280)
                from host in Enumerable.Range(0, 6)
                let value = host % 3 == 2 ? random.Next(100) : (host % 3 * second) + round
                select (LabelSet.OfMetric("cpu", ("host", $"h{host}")), (second * secondNs) + (host / 3), (double)value)]);
            await (random.Next(3) switch
            {
                0 => harness.Engine.DeleteAsync(
                    [[new LabelMatcher(Model.Matching.MatchType.Equal, "host", $"h{round}")]], RangeFrom(first + 200), CancellationToken.None),
                1 => harness.Engine.CompactAsync(CancellationToken.None),
                _ => Task.CompletedTask,
            });
            for (int second = first - 50; second < first + 300; second += 7)
            {
                var selection = new SeriesSelection([], RangeFrom(second));
                Assert.That(
                    harness.Read(selection with { LatestOnly = true }),
                    Is.EquivalentTo(harness.Read(selection).ToDictionary(series => series.Key, series => series.Value[^1..])));
            }
        }

        TimeRange RangeFrom(int second) => new((second * secondNs) + 1, ((second + random.Next(50)) * secondNs) + 1 + (random.Next(2) * (secondNs - 1)));
    }

    private static async Task<EngineHarness> BedAsync(bool isCompacted)
    {
        EngineHarness harness = await EngineHarness.OpenAsync(new InMemoryFileSystem());
        for (int i = 0; i < SeriesCount; i++)
        {
            await harness.WriteAsync((LabelSet.OfMetric("cpu", ("host", $"h{i}")), i, i));
        }

        if (isCompacted)
        {
            await harness.Engine.CompactAsync(CancellationToken.None);
        }

        return harness;
    }

    private static string LabelsAt(ISeriesCursor cursor, int position)
    {
        cursor.Seek(position);
        Assert.That(cursor.MoveNext(), Is.True);
        return LabelSet.FromTrusted(cursor.Labels.ToArray()).ToString();
    }
}
