using Tsdb.Model.Labels;
using Tsdb.Model.Samples;
using Tsdb.Query.Results;
using Tsdb.Query.Tests.Fakes;
using Tsdb.Testing.Reading;
using Tsdb.Testing.Samples;

namespace Tsdb.Query.Tests.Functions.Windows;

/// <summary>Sliding evaluation of overlapping windows matches instant queries, which evaluate a single window directly.</summary>
public sealed class SlidingWindowTests
{
    private const int Samples = 400;
    private const int Steps = 60;
    private const double Tolerance = 1e-9;

    [TestCase("max_over_time(m[{0}s])")]
    [TestCase("min_over_time(m[{0}s])")]
    [TestCase("ts_of_max_over_time(m[{0}s])")]
    [TestCase("ts_of_min_over_time(m[{0}s])")]
    [TestCase("quantile_over_time(0.9, m[{0}s])")]
    [TestCase("quantile_over_time(0.5, m[{0}s])")]
    [TestCase("quantile_over_time(scalar(vector(time() % 100 / 90)), m[{0}s])")]
    [TestCase("mad_over_time(m[{0}s])")]
    [TestCase("changes(m[{0}s])")]
    [TestCase("resets(m[{0}s])")]
    [TestCase("count_over_time(m[{0}s])")]
    public void Range_ExactFunction_AgreesWithEachInstantToTheBit(string query) => Compare(query, tolerance: 0);

    [TestCase("sum_over_time(m[{0}s])")]
    [TestCase("avg_over_time(m[{0}s])")]
    [TestCase("stddev_over_time(m[{0}s])")]
    [TestCase("stdvar_over_time(m[{0}s])")]
    [TestCase("rate(m[{0}s])")]
    [TestCase("increase(m[{0}s])")]
    [TestCase("delta(m[{0}s])")]
    [TestCase("rate(m[{0}s] anchored)")]
    [TestCase("increase(m[{0}s] smoothed)")]
    [TestCase("deriv(m[{0}s])")]
    [TestCase("predict_linear(m[{0}s], 600)")]
    [TestCase("predict_linear(m[{0}s] offset 1d, -86400)")]
    [TestCase("double_exponential_smoothing(m[{0}s], 0.5, 0.5)")]
    [TestCase("double_exponential_smoothing(m[{0}s], 0.01, 0.1)")]
    [TestCase("double_exponential_smoothing(m[{0}s], 0.9, 0.99)")]
    [TestCase("avg_over_time((m * 2)[{0}s:7s])")]
    [TestCase("stddev_over_time(m[{0}s:13s])")]
    public void Range_RoundingFunction_AgreesWithEachInstantToNineDigits(string query) => Compare(query, Tolerance);

    // Thousands of samples, hundreds of them from each step to the next.
    [TestCase("max_over_time(m[{0}s])")]
    [TestCase("ts_of_min_over_time(m[{0}s])")]
    [TestCase("sum_over_time(m[{0}s])")]
    [TestCase("stddev_over_time(m[{0}s])")]
    [TestCase("deriv(m[{0}s])")]
    [TestCase("rate(m[{0}s])")]
    [TestCase("increase(m[{0}s] anchored)")]
    public void Range_StepsFarApart_AgreesWithEachInstantToNineDigits(string query) => Compare(query, Tolerance, scale: 20, steps: 15);

    private static void Compare(string template, double tolerance, int scale = 1, int steps = Steps)
    {
        for (int seed = 0; seed < TestSize.Of(quick: scale == 1 ? 4 : 2, full: 12); seed++)
        {
            var random = new Random(seed);
            long startMs = template.Contains("1d", StringComparison.Ordinal) ? 86_400_000 : 0;
            int windowSeconds = seed % 3 == 0 ? random.Next(30, 200) : random.Next(200, 5000);
            string query = template.Replace("{0}", $"{windowSeconds * scale}", StringComparison.Ordinal);
            long stepMs = random.Next(1_000, 70_000) * scale * (Steps / steps);
            var engine = new QueryEngine(Source(random, Samples * scale), new QueryEngineOptions(), TimeProvider.System);
            using QueryResult range = engine.Range(query, startMs, startMs + (stepMs * (steps - 1)), stepMs);
            Dictionary<(string Shape, int Step), double> actual = range.Series
                .SelectMany(static series => series, static (series, point) => (series, point))
                .ToDictionary(static found => (ShapeOf(found.series), found.point.Step), static found => found.point.Value);
            for (int step = 0; step < steps; step++)
            {
                using QueryResult instant = engine.Instant(query, startMs + (stepMs * step));
                foreach (ResultSeries series in instant.Series)
                {
                    string shape = ShapeOf(series);
                    Assert.That(actual.Remove((shape, step), out double value), $"seed {seed}, {shape}, step {step}: no value for {query}");
                    double expected = series.First().Value;
                    string place = $"seed {seed}, {shape}, step {step} of {stepMs} ms";
                    Assert.That(AreEqual(expected, value, tolerance), $"{place}, {query}: got {value:R}, expected {expected:R}");
                }
            }

            Assert.That(actual, Is.Empty, $"seed {seed}, {query}");
        }
    }

    private static string ShapeOf(ResultSeries series) => series.Labels.Single(static label => label.Name == "shape").Value;

    private static bool AreEqual(double expected, double actual, double tolerance) =>
        expected.Equals(actual) || expected == actual || Math.Abs(expected - actual) <= tolerance * Math.Abs(expected);

    // Some series are scraped together, others have gaps, and some end in between.
    private static InMemorySeriesSource Source(Random random, int samples)
    {
        var source = new InMemorySeriesSource();
        foreach ((string name, RandomValues.Shape shape) in RandomValues.Shapes)
        {
            InMemorySeries series = source.Series(LabelSet.OfMetric("m", ("shape", name)));
            bool hasGaps = random.Next(0, 2) == 0;
            long timestampNs = 0;
            foreach (double value in shape(random, samples))
            {
                bool ends = hasGaps && random.Next(0, 50) == 0;
                timestampNs += hasGaps ? random.NextInt64(1, 20_000) * 1_000_000 : 10_000_000_000;
                timestampNs += ends ? 500_000_000_000 : 0;
                series.Append(timestampNs, ends ? StalenessMarker.Value : value);
            }
        }

        return source;
    }
}
