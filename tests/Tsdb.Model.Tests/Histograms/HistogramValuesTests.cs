using Tsdb.Model.Histograms;

namespace Tsdb.Model.Tests.Histograms;

public sealed class HistogramValuesTests
{
    private static readonly HistogramSpan[][] Layouts = [[], [new(-3, 4)], [new(-3, 4), new(2, 1)], [new(0, 2), new(0, 3)]];

    [FsCheck.NUnit.Property(MaxTest = 300)]
    public void TryRead_HistogramSequence_MatchesCodec(int seed)
    {
        var random = new Random(seed);
        var values = new HistogramValues();
        for (int i = 0; i < 20; i++)
        {
            NativeHistogram histogram = AnyOf(random);

            Assert.That(values.TryRead(HistogramCodec.Encode(histogram)), Is.True);

            FloatHistogram expected = histogram.ToFloat();
            Assert.That(
                (values.Schema, values.ResetHint, values.ZeroThreshold, values.Count, values.ZeroCount, values.Sum),
                Is.EqualTo((expected.Schema, expected.ResetHint, expected.ZeroThreshold, expected.Count, expected.ZeroCount, expected.Sum)));
            Assert.That(values.CustomBounds, Is.EqualTo(expected.CustomBounds.ToArray()));
            AssertBuckets(values.Positive, expected.PositiveSpans.Span, expected.PositiveCounts.Span);
            AssertBuckets(values.Negative, expected.NegativeSpans.Span, expected.NegativeCounts.Span);
        }
    }

    [Test]
    public void TryRead_ConsecutiveSameLayout_SharesIndexes()
    {
        var values = new HistogramValues();
        values.TryRead(HistogramCodec.Encode(Of(Layouts[2], 1)));
        int[] indexes = values.Positive.Indexes;
        double[] counts = values.Positive.Counts;
        values.TryRead(HistogramCodec.Encode(Of(Layouts[2], 2)));

        Assert.That(values.Positive.Indexes, Is.SameAs(indexes));
        Assert.That(values.Positive.Counts, Is.Not.SameAs(counts));
    }

    [Test]
    public void TryRead_TruncatedOrTrailingBytes_IsRejected()
    {
        byte[] encoded = HistogramCodec.Encode(Of(Layouts[2], 3));
        for (int length = 0; length < encoded.Length; length++)
        {
            Assert.That(new HistogramValues().TryRead(encoded.AsSpan(0, length)), Is.False);
        }

        Assert.That(new HistogramValues().TryRead([.. encoded, 0]), Is.False);
    }

    private static IntegerHistogram Of(HistogramSpan[] spans, ulong count) => new()
    {
        Schema = 3,
        Count = count,
        PositiveSpans = spans,
        PositiveCounts = Enumerable.Repeat(count, (int)spans.Sum(span => span.Length)).ToArray(),
    };

    private static NativeHistogram AnyOf(Random random)
    {
        HistogramSpan[] positive = Layouts[random.Next(Layouts.Length)];
        HistogramSpan[] negative = Layouts[random.Next(Layouts.Length)];
        ulong[] CountsOf(HistogramSpan[] spans) => [.. Enumerable.Range(0, (int)spans.Sum(span => span.Length)).Select(_ => (ulong)random.Next(1000))];
        var integers = new IntegerHistogram
        {
            Schema = random.Next(-4, 9),
            ResetHint = (CounterResetHint)random.Next(4),
            ZeroThreshold = random.NextDouble(),
            ZeroCount = (ulong)random.Next(5),
            Count = (ulong)random.Next(1000),
            Sum = random.NextDouble(),
            PositiveSpans = positive,
            PositiveCounts = CountsOf(positive),
            NegativeSpans = negative,
            NegativeCounts = CountsOf(negative),
            CustomBounds = random.Next(4) == 0 ? new[] { 1.0, 2.5 } : default,
        };
        return random.Next(2) == 0 ? integers : integers.ToFloat();
    }

    private static void AssertBuckets(BucketValues found, ReadOnlySpan<HistogramSpan> spans, ReadOnlySpan<double> counts)
    {
        var indexes = new List<int>();
        int index = 0;
        foreach (HistogramSpan span in spans)
        {
            index += span.Offset;
            indexes.AddRange(Enumerable.Range(index, (int)span.Length));
            index += (int)span.Length;
        }

        Assert.That(found.Indexes, Is.EqualTo(indexes));
        Assert.That(found.Counts, Is.EqualTo(counts.ToArray()));
    }
}
