using Tsdb.Tables.Ordering;

namespace Tsdb.InfluxQL.Tests;

public sealed class TimeOrderTests
{
    [Test]
    public void Sort_EqualsAStableSort([Values(2, 17, 50_000)] int count, [Values(0, 40, 60)] int unusedBits, [Values] bool hasExtremes)
    {
        var random = new Random(count);
        long[] timesNs = [.. Enumerable.Range(0, count).Select(_ => random.NextInt64(long.MinValue, long.MaxValue) >> unusedBits)];
        timesNs = hasExtremes ? [long.MaxValue, .. timesNs, long.MinValue] : timesNs;
        int[] rows = [.. Enumerable.Range(0, timesNs.Length)];
        int[] expected = [.. rows.OrderBy(row => timesNs[row])];

        TimeOrder.Sort(rows, timesNs, new int[rows.Length]);

        Assert.That(rows.AsSpan().CommonPrefixLength(expected), Is.EqualTo(rows.Length));
    }
}
