using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Time;
using Tsdb.Storage.Head.Memtable;
using Tsdb.Storage.Tests.Engine;
using Tsdb.Testing.Files;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO has one too

namespace Tsdb.Storage.Tests.Deletion;

/// <summary>Earlier deletions add little to the cost of a deletion, a query or the statistics.</summary>
public sealed class ManyDeletionsTests
{
    private const int SeriesCount = 500;
    private const int Deletions = 200;
    private const long SecondNs = 1_000_000_000;

    private static readonly LabelMatcher IsUp = new(MatchType.Equal, "__name__", "up");

    [Test]
    public async Task Read_AfterRestart_EvaluatesASelectorOnce()
    {
        var disk = new InMemoryFileSystem();
        await (await WithoutGlitchesAsync(disk, _ => [IsUp])).DisposeAsync();
        await using EngineHarness harness = await EngineHarness.OpenAsync(disk);

        long bytes = AllocatedBy(() => Assert.That(harness.ReadAll(new LabelMatcher(MatchType.Equal, "host", "0"))[Host(0)], Has.Length.EqualTo(2)));

        Assert.That(bytes, Is.LessThan(4 << 20));
    }

    [Test]
    public async Task ReadCardinality_DeletionsThatEmptiedNothing_AreEvaluatedOnce()
    {
        await using EngineHarness harness = await WithoutGlitchesAsync(new InMemoryFileSystem(), glitch => [IsUp, new(MatchType.NotEqual, "x", $"{glitch}")]);
        long Count() => harness.Engine.ReadCardinality(1, CancellationToken.None).SeriesCount;
        await harness.WriteAsync([.. Enumerable.Range(0, SeriesCount).Select(host => (Host(host), 2000 * SecondNs, 1.0))]);
        Assert.That(Count(), Is.EqualTo(SeriesCount));

        Assert.That(AllocatedBy(() => Count()), Is.LessThan(200_000));

        await harness.Engine.DeleteAsync([[new(MatchType.Equal, "host", "7")]], TimeRange.All, CancellationToken.None);
        Assert.That(new[] { Count(), Count() }, Is.All.EqualTo(SeriesCount - 1));
    }

    [Test]
    public void Add_SeriesWithDifferentHistories_AllocatesInProportion()
    {
        static long Cost(int deletions) => AllocatedBy(() =>
        {
            var deleted = new DeletedTimes();
            for (int i = 0; i < deletions; i++)
            {
                for (uint slot = 0; slot < 20; slot++)
                {
                    deleted.Add(slot, i == 0 ? new TimeRange(-9 - slot, -9) : new TimeRange(2 * i, 2 * i));
                }
            }

            Assert.That(deleted.Of(3)!.Ranges.Length, Is.EqualTo(deletions));
        });

        Assert.That(Cost(2000), Is.LessThan(15 * Cost(200)));
    }

    private static LabelSet Host(int host) => LabelSet.OfMetric("up", ("host", $"{host}"));

    private static long AllocatedBy(Action action)
    {
        long before = GC.GetAllocatedBytesForCurrentThread();
        action();
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }

    // Every series has a chunk in a block around the glitches of the first.
    private static async Task<EngineHarness> WithoutGlitchesAsync(InMemoryFileSystem disk, Func<int, LabelMatcher[]> selector)
    {
        EngineHarness harness = await EngineHarness.OpenAsync(disk);
        await harness.WriteAsync([.. Enumerable.Range(1, Deletions).Select(glitch => (Host(0), glitch * SecondNs, -1.0))]);
        await harness.WriteAsync([.. Enumerable.Range(0, 2 * SeriesCount).Select(i => (Host(i / 2), i % 2 * 1000 * SecondNs, 1.0))]);
        await harness.Engine.CompactAsync(CancellationToken.None);
        for (int glitch = 1; glitch <= Deletions; glitch++)
        {
            await harness.Engine.DeleteAsync([selector(glitch)], new TimeRange(glitch * SecondNs, glitch * SecondNs), CancellationToken.None);
        }

        return harness;
    }
}
