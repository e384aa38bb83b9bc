using Tsdb.Query.Numerics;

namespace Tsdb.Query.Tests.Numerics;

public sealed class RankSelectionTests
{
    private const int MaxLength = 400;

    private static readonly double[] Special = [double.NaN, 0.0, -0.0, double.PositiveInfinity, double.NegativeInfinity, double.MaxValue, double.Epsilon];

    [FsCheck.NUnit.Property(MaxTest = 300)]
    public bool Select_AnyValues_MatchesSorting(double[] some, byte[] special, byte distinct) =>
        IsSelected(
        [
            .. some,
            .. special.Select(static i => Special[i % Special.Length]),
            .. Enumerable.Range(0, MaxLength).Select(i => (double)(i * 7919 % (distinct + 1))),
        ]);

    /// <summary>Adversarial orders in which the pivot is usually the minimum, the maximum, or one of many equal values.</summary>
    [Test]
    public void Select_AdversarialOrders_MatchesSorting()
    {
        IEnumerable<int> indexes = Enumerable.Range(0, MaxLength);
        Assert.Multiple(() =>
        {
            Assert.That(IsSelected([.. indexes.Select(static i => (double)i)]), "rising");
            Assert.That(IsSelected([.. indexes.Select(static i => (double)-i)]), "falling");
            Assert.That(IsSelected([.. indexes.Select(static i => (double)Math.Min(i, MaxLength - i))]), "a peak");
            Assert.That(IsSelected([.. indexes.Select(static i => (double)-Math.Min(i, MaxLength - i))]), "a valley");
            Assert.That(IsSelected([.. indexes.Select(static _ => double.PositiveInfinity)]), "infinite");
            Assert.That(IsSelected([.. indexes.Select(static _ => double.NaN)]), "all NaN");
        });
    }

    private static bool IsSelected(double[] values)
    {
        double[] sorted = [.. values.Order()];
        for (int rank = 0; rank < values.Length; rank += 1 + (values.Length / 20))
        {
            double[] selected = [.. values];
            RankSelection.Select(selected, rank);
            bool isInPlace = selected[rank].Equals(sorted[rank]) || selected[rank] == sorted[rank]; // zeros of either sign are equal
            if (!isInPlace
                || selected[..rank].Any(value => value > sorted[rank])
                || selected[rank..].Any(value => value < sorted[rank])
                || !selected.Order().SequenceEqual(sorted))
            {
                return false;
            }
        }

        return true;
    }
}
