using Tsdb.Query.Aggregations;
using Tsdb.Query.Evaluation;
using Tsdb.Query.Evaluation.Memory;

namespace Tsdb.Query.Tests.Aggregations;

public sealed class TopHeapsTests
{
    [FsCheck.NUnit.Property(MaxTest = 500)]
    public bool Offer_AnyValues_KeepsTopKWithNaNLast(double[] values, byte limit, bool keepsLargest)
    {
        int k = limit % 10;
        var budget = new QueryBudget(long.MaxValue, new QueryMemory(long.MaxValue).Open(long.MaxValue), CancellationToken.None);
        var heaps = new TopHeaps(budget, steps: 2, keepsLargest);
        SeriesColumn column = new ColumnPool(budget).Rent(2);
        for (int i = 0; i < values.Length; i++)
        {
            column.Set(1, values[i]);
            heaps.Offer(column, [k, k], i);
        }

        IEnumerable<double> kept = Enumerable.Range(0, heaps.CountAt(1)).Select(slot => heaps.ValueAt(1, slot));
        IEnumerable<double> best = values.OrderBy(static value => double.IsNaN(value))
            .ThenBy(value => keepsLargest ? -value : value)
            .Take(k);
        bool areIndexesRight = Enumerable.Range(0, heaps.CountAt(1)).All(slot =>
            values[heaps.SeriesAt(1, slot)].Equals(heaps.ValueAt(1, slot)));
        return heaps.CountAt(0) == 0 && areIndexesRight && kept.Order().SequenceEqual(best.Order());
    }
}
