using Tsdb.Query.Evaluation.Memory;
using Tsdb.Query.Samples;

namespace Tsdb.Query.Tests.Samples;

public sealed class RecurringTimestampsTests
{
    [Test]
    public void Recur_WithoutColumnIds_IsTrueFromThirdSeries()
    {
        using QueryBudget budget = NewBudget();
        var timestamps = new RecurringTimestamps(budget);

        Assert.That(
            Enumerable.Range(0, 4).Select(_ => timestamps.Recur(new TimestampColumnKey(), [10, 20, 30])),
            Is.EqualTo(new[] { false, false, true, true }));
    }

    [Test]
    public void Recur_EqualColumnId_IsTrueFromSecondSeries()
    {
        using QueryBudget budget = NewBudget();
        var timestamps = new RecurringTimestamps(budget);
        var key = new TimestampColumnKey();
        key.Add(7, 3);

        Assert.That(timestamps.Recur(key, [10, 20, 30]), Is.False);
        Assert.That(timestamps.Recur(key, [10, 20, 30]), Is.True);
    }

    // Few different timestamps, so that series begin and end alike and differ within, or not at all.
    [FsCheck.NUnit.Property(MaxTest = 1000)]
    public bool Recur_AnySeries_OnlyWithTheTimestampsOfTheOneBefore(byte[] seeds)
    {
        using QueryBudget budget = NewBudget();
        var timestamps = new RecurringTimestamps(budget);
        long[] before = [];
        foreach (byte seed in seeds)
        {
            long[] next = [0, .. Enumerable.Range(1, 3).Where(bit => (seed >> bit & 1) != 0).Select(bit => (long)bit), 4 + (seed % 2)];
            var key = new TimestampColumnKey();
            if (seed > 200)
            {
                key.Add((ulong)next.Aggregate(1L, static (id, timeNs) => (id * 7) + timeNs), next.Length);
            }

            if (timestamps.Recur(key, next) && !next.SequenceEqual(before))
            {
                return false;
            }

            before = next;
        }

        return true;
    }

    private static QueryBudget NewBudget() => new(long.MaxValue, new QueryMemory(1 << 20).Open(1 << 20), CancellationToken.None);
}
