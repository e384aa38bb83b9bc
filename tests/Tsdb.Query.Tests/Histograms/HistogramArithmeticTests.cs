using Tsdb.Query.Histograms;

namespace Tsdb.Query.Tests.Histograms;

public sealed class HistogramArithmeticTests
{
    [FsCheck.NUnit.Property(MaxTest = 500)]
    public void Total_AnyHistograms_MatchesPairwiseAddition(int seed)
    {
        var random = new Random(seed);
        Histogram[] histograms = [.. Enumerable.Range(0, random.Next(1, 12)).Select(_ => AnyOf(random))];
        var sum = new HistogramSum(isMean: false);
        var mean = new HistogramSum(isMean: true);
        Histogram one = histograms[0];
        foreach (Histogram histogram in histograms)
        {
            sum.Add(histogram);
            mean.Add(histogram);
            one = ReferenceEquals(histogram, one) ? one : HistogramArithmetic.Combine(one, histogram, 1, out _)!;
        }

        AssertAlike(sum.Total(), one);
        AssertAlike(HistogramArithmetic.Multiply(mean.Total(), histograms.Length), one);
    }

    [FsCheck.NUnit.Property(MaxTest = 500)]
    public void Change_OfOneLayout_IsTheDifferenceTimesTheFactor(int seed)
    {
        var random = new Random(seed);
        Histogram before = AnyOf(random);
        Histogram after = AnyOf(random);
        HistogramLayout.TryMatch(ref before, ref after, out _);

        Histogram expected = HistogramArithmetic.Multiply(HistogramArithmetic.Combine(after, before, -1, out _)!, 0.3);

        Assert.That(HistogramArithmetic.Change(before, after, 0.3), Is.EqualTo(expected));
    }

    [FsCheck.NUnit.Property(MaxTest = 500)]
    public void IsSeenBetween_CounterThatGrowsAndJoinsBuckets_SeesNoReset(int seed)
    {
        var random = new Random(seed);
        Histogram before = AnyOf(random);
        Histogram after = HistogramArithmetic.Combine(before, AnyOf(random), 1, out _)!;

        Assert.That(HistogramResets.IsSeenBetween(before, after), Is.False);
        Assert.That(HistogramResets.IsSeenBetween(after, before), Is.EqualTo(!after.Equals(before with { Sum = after.Sum })));
    }

    [Test]
    public void UpperOf_AnySchema_AscendsAndMeetsThePowersOfTwo()
    {
        for (int schema = -4; schema <= 8; schema++)
        {
            for (int index = -2000; index < 2000; index++)
            {
                double bound = BucketBounds.UpperOf(schema, index);
                Assert.That(bound, schema > 0 ? Is.GreaterThan(BucketBounds.UpperOf(schema, index - 1)) : Is.GreaterThanOrEqualTo(0));
                Assert.That(schema <= 0 || index % (1 << schema) != 0 || bound == Math.Pow(2, index >> schema));
            }
        }
    }

    // As Prometheus 3.5 prints them.
    [TestCase(1, 1, ExpectedResult = "1.414213562373095")]
    [TestCase(2, 3, ExpectedResult = "1.6817928305074288")]
    [TestCase(3, -19, ExpectedResult = "0.1927763531759926")]
    [TestCase(3, -65, ExpectedResult = "0.0035820470437682465")]
    [TestCase(0, 1024, ExpectedResult = "1.7976931348623157E+308")]
    public string UpperOf_ABucket_IsPrometheusBound(int schema, int index) =>
        BucketBounds.UpperOf(schema, index).ToString(System.Globalization.CultureInfo.InvariantCulture);

    private static Histogram AnyOf(Random random)
    {
        int schema = random.Next(0, 3);
        Buckets positive = BucketsOf(random, -6, 12);
        Buckets negative = random.Next(2) == 0 ? Buckets.None : BucketsOf(random, -6, 12);
        double zeroCount = random.Next(4);
        return new Histogram
        {
            Schema = schema,
            ZeroThreshold = random.Next(3) == 0 ? 0.25 : 0.001,
            ZeroCount = zeroCount,
            Positive = positive,
            Negative = negative,
            Count = zeroCount + positive.Counts.Sum() + negative.Counts.Sum(),
            Sum = random.Next(1000),
        };
    }

    private static Buckets BucketsOf(Random random, int from, int to)
    {
        int[] indexes = [.. Enumerable.Range(from, to - from).Where(_ => random.Next(2) == 0)];
        return new Buckets(indexes, [.. indexes.Select(_ => (double)random.Next(5))]);
    }

    private static void AssertAlike(Histogram actual, Histogram expected)
    {
        Assert.That((actual.Schema, actual.ZeroThreshold), Is.EqualTo((expected.Schema, expected.ZeroThreshold)));
        Assert.That(actual.Count, Is.EqualTo(expected.Count).Within(1e-9));
        Assert.That(actual.ZeroCount, Is.EqualTo(expected.ZeroCount).Within(1e-9));
        AssertAlike(actual.Positive, expected.Positive);
        AssertAlike(actual.Negative, expected.Negative);
    }

    private static void AssertAlike(Buckets actual, Buckets expected)
    {
        Buckets difference = actual.Plus(expected, -1);

        Assert.That(difference.Counts, Is.All.Zero.Within(1e-9));
    }
}
