using Tsdb.Model.Histograms;
using Tsdb.Model.Labels;
using Tsdb.Query.Results;
using Tsdb.Testing.Reading;

namespace Tsdb.Query.Tests.Histograms;

/// <summary>Histograms whose spans list a bucket more than once, which may exist in older data.</summary>
public sealed class OverlappingSpansTests
{
    private const long StepNs = 15_000_000_000;

    private readonly InMemorySeriesSource _source = new();

    [OneTimeSetUp]
    public void AddSeries()
    {
        for (int host = 0; host < 2; host++)
        {
            InMemorySeries series = _source.Series(LabelSet.OfMetric("latency", ("host", $"h{host}")));
            for (int i = 0; i < 10; i++)
            {
                // Buckets 0, 1, 2 and again 1, 2, 3 at one host, and in half of its samples; buckets 0 to 3 elsewhere.
                ulong grown = (ulong)i + 1;
                series.Append(i * StepNs, host == 0 && i % 2 == 0
                    ? Of([new HistogramSpan(0, 3), new HistogramSpan(-2, 3)], [grown, grown, grown, grown, 2 * grown, grown])
                    : Of([new HistogramSpan(0, 4)], [grown, 2 * grown, 3 * grown, grown]));
            }
        }
    }

    [TestCase("sum(latency)")]
    [TestCase("avg(latency) * 2")]
    [TestCase("sum(latency * 1)")]
    [TestCase("sum(latency - latency offset 15s) * 9")]
    [TestCase("latency{host=\"h0\"} + on () latency{host=\"h1\"}")]
    public void Query_OverlappingSpans_SumsDuplicateBuckets(string query)
    {
        using QueryResult result = new QueryEngine(_source, new QueryEngineOptions(), TimeProvider.System).Instant(query, 8 * StepNs / 1_000_000);

        FloatHistogram histogram = result.Series.Single().Single().Histogram!;
        Assert.That(histogram.PositiveCounts.ToArray(), Is.EqualTo(new double[] { 18, 36, 54, 18 }).Within(1e-9));
        Assert.That(histogram.Count, Is.EqualTo(126).Within(1e-9));
    }

    private static IntegerHistogram Of(HistogramSpan[] spans, ulong[] counts) => new()
    {
        Schema = 0,
        Count = counts.Aggregate(0UL, (sum, count) => sum + count),
        Sum = 1,
        PositiveSpans = spans,
        PositiveCounts = counts,
    };
}
