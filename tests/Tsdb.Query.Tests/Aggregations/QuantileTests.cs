using System.Globalization;
using Tsdb.Model.Labels;
using Tsdb.Model.Samples;
using Tsdb.Query.Results;
using Tsdb.Testing.Reading;

namespace Tsdb.Query.Tests.Aggregations;

public sealed class QuantileTests
{
    private const int Steps = 70;

    /// <summary>Most steps are dense, but some have a gap or NaN, so adjacent steps take different code paths.</summary>
    [Test]
    public void Quantile_AnySeries_InterpolatesBetweenNearestRanks([Values(1, 2, 13, 200)] int count, [Values(0, 0.5, 0.95, 1)] double q)
    {
        var random = new Random(count);
        double[][] series = [.. Enumerable.Range(0, count).Select(_ => Enumerable.Range(0, Steps).Select(_ => random.Next(-99, 99) / 7.0).ToArray())];
        (series[0][9], series[^1][21], series[0][42]) = (double.NaN, StalenessMarker.Value, double.PositiveInfinity);
        var source = new InMemorySeriesSource();
        for (int i = 0; i < count; i++)
        {
            source.Add(LabelSet.OfMetric("m", ("i", $"{i}")), 1000, series[i]);
        }

        using QueryResult result = new QueryEngine(source, new QueryEngineOptions(), TimeProvider.System)
            .Range(string.Create(CultureInfo.InvariantCulture, $"quantile({q}, m)"), 0, (Steps - 1) * 1000, 1000);

        IEnumerable<double> expected = Enumerable.Range(0, Steps)
            .Select(step => series.Select(values => values[step]).Where(static value => !StalenessMarker.Is(value)).Order().ToArray())
            .Where(static sorted => sorted.Length > 0)
            .Select(sorted => Between(sorted, q * (sorted.Length - 1)));
        Assert.That(result.Series.Single().Select(static point => point.Value), Is.EqualTo(expected));
    }

    private static double Between(double[] sorted, double rank) =>
        (sorted[(int)rank] * (1 - (rank % 1))) + (sorted[Math.Min((int)rank + 1, sorted.Length - 1)] * (rank % 1));
}
