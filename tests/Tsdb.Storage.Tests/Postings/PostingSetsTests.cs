using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Tests.Postings;

public sealed class PostingSetsTests
{
    // In some cases the spread makes one list much longer than the other, which exercises galloping.
    [FsCheck.NUnit.Property(MaxTest = 500)]
    public bool CopyCommon_AnyLists_AddsCommonNumbers(ushort[] left, ushort[] right, byte spread)
    {
        uint[] l = Spread(left, spread % 3 == 0 ? 40 : 1);
        uint[] r = Spread(right, spread % 3 == 1 ? 40 : 1);
        var target = new PostingBuffer();

        PostingSets.CopyCommon(l, r, target);

        return target.Items.SequenceEqual(l.Intersect(r).Order().ToArray());
    }

    [FsCheck.NUnit.Property(MaxTest = 500)]
    public bool Subtract_AnyLists_DropsTheOthersNumbers(ushort[] left, ushort[] right, byte spread)
    {
        uint[] l = Spread(left, spread % 3 == 0 ? 40 : 1);
        uint[] r = Spread(right, spread % 3 == 1 ? 40 : 1);
        PostingBuffer target = BufferOf(l);

        PostingSets.Subtract(target, r);

        return target.Items.SequenceEqual(l.Except(r).Order().ToArray());
    }

    [TestCase(10, 1u, TestName = "SortDistinct_FewNumbers_SortsAndDropsRepeats")]
    [TestCase(3000, 1u, TestName = "SortDistinct_ManyDenseNumbers_SortsAndDropsRepeats")]
    [TestCase(3000, 1000u, TestName = "SortDistinct_ManySparseNumbers_SortsAndDropsRepeats")]
    public void SortDistinct_Unsorted_SortsAndDropsRepeats(int count, uint gap)
    {
        var random = new Random(1);
        uint[] numbers = [uint.MaxValue, .. Enumerable.Range(0, count).Select(_ => uint.MaxValue - ((uint)random.Next(count) * gap))];
        PostingBuffer buffer = BufferOf(numbers);

        buffer.SortDistinct();

        Assert.That(buffer.Items.ToArray(), Is.EqualTo(numbers.Distinct().Order()));
    }

    private static uint[] Spread(ushort[] numbers, int copies) =>
        [.. numbers.SelectMany(n => Enumerable.Range(0, copies).Select(copy => (uint)((n % 64) + (copy * 50)))).Distinct().Order()];

    private static PostingBuffer BufferOf(uint[] numbers)
    {
        var buffer = new PostingBuffer();
        buffer.AddRange(numbers);
        return buffer;
    }
}
