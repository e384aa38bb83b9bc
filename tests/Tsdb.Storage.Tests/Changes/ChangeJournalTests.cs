using Tsdb.Model.Time;
using Tsdb.Storage.Changes;

namespace Tsdb.Storage.Tests.Changes;

public sealed class ChangeJournalTests
{
    [FsCheck.NUnit.Property(MaxTest = 30)]
    public bool Since_AnyChanges_CoversEachLaterOneWithAscendingRanges(int seed)
    {
        var random = new Random(seed);
        var journal = new ChangeJournal();
        var recorded = new List<(long Mark, TimeRange Range)>();
        for (int i = 0; i < 600; i++)
        {
            long minNs = random.Next(5_000);
            var range = new TimeRange(random.Next(300) == 0 ? long.MinValue : minNs, random.Next(300) == 0 ? long.MaxValue : minNs + random.Next(8));
            recorded.Add((i == 0 || random.Next(3) == 0 ? journal.Mark() : recorded[^1].Mark, range));
            journal.Record(range);
        }

        return recorded.Where((_, index) => index % 40 == 0).All(since =>
        {
            List<TimeRange> ranges = journal.Since(since.Mark);
            return ranges.Count <= ChangeJournal.MaxRanges
                && ranges.Zip(ranges.Skip(1)).All(pair => pair.First.MaxTimeNs < pair.Second.MinTimeNs)
                && recorded.Where(change => change.Mark >= since.Mark).All(change => Covers(ranges, change.Range));
        });
    }

    [Test]
    public void Since_LongRunOfCurrentAndOldWrites_ReportsLittleMoreThanTheLaterOnes()
    {
        const long nowNs = 1_000_000_000;
        var journal = new ChangeJournal();
        long mark = 0;
        for (long i = 0; i < 21_000; i++)
        {
            long taken = i % 10 == 0 ? journal.Mark() : mark;
            mark = i <= 20_000 ? taken : mark;
            journal.Record(new TimeRange(nowNs + (i * 10), nowNs + (i * 10) + 1));
            journal.Record(new TimeRange(i * 10, (i * 10) + 1));
        }

        Assert.That(journal.Since(mark).Sum(range => range.MaxTimeNs - range.MinTimeNs), Is.LessThan(2 * 2 * 10_000));
    }

    private static bool Covers(List<TimeRange> ranges, TimeRange change)
    {
        long nextNs = change.MinTimeNs;
        foreach (TimeRange range in ranges.Where(range => range.Contains(nextNs)))
        {
            if (range.MaxTimeNs >= change.MaxTimeNs)
            {
                return true;
            }

            nextNs = range.MaxTimeNs + 1;
        }

        return false;
    }
}
