using Tsdb.Model.Labels;
using Tsdb.Query.Results;
using Tsdb.Testing.Reading;

namespace Tsdb.Query.Tests.Aggregations;

public sealed class GroupingTests
{
    private const int Hosts = 150;

    // With 10,000 steps, the limit on stored single-series groups is exceeded.
    [TestCase("sum", 3, 1, 3)]
    [TestCase("avg", 70, 1, 1.5)]
    [TestCase("min", 70, 1, 1)]
    [TestCase("count", 70, 0, 0)]
    [TestCase("max", 10_000, 1, 2)]
    [TestCase("sum", 10_000, 1, 3)]
    public void Range_GroupsOfOneAndTwoSeries_AggregateCorrectly(string aggregation, int steps, double timesOfOne, double timesOfTwo)
    {
        var source = new InMemorySeriesSource();
        foreach ((int host, int core) in Enumerable.Range(0, Hosts).SelectMany(host => Enumerable.Range(1, 1 + (host % 2)).Select(core => (host, core))))
        {
            double[] values = [.. Enumerable.Range(0, steps).Select(step => (double)((host + step) * core))];
            source.Add(LabelSet.OfMetric("cpu", ("core", $"{core}"), ("host", $"{host:000}")), stepMs: 1000, values);
        }

        var engine = new QueryEngine(source, new QueryEngineOptions(), TimeProvider.System);
        using QueryResult result = engine.Range($"{aggregation} by (host) (cpu)", 0, (steps - 1) * 1000L, 1000);

        Assert.That(result.Series, Has.Count.EqualTo(Hosts));
        foreach ((int host, ResultSeries series) in result.Series.Index())
        {
            IEnumerable<double> expected = Enumerable.Range(0, steps)
                .Select(step => aggregation == "count" ? 1 + (host % 2) : (host + step) * (host % 2 == 0 ? timesOfOne : timesOfTwo));
            Assert.That(series.Select(point => point.Value).SequenceEqual(expected), Is.True, $"host {host}");
        }
    }

    [TestCase("sum", "0")]
    [TestCase("avg", "0")]
    [TestCase("min", "-0")]
    [TestCase("max", "-0")]
    public void Range_SingleSeriesOfNegativeZeros_HasExpectedSign(string aggregation, string expected)
    {
        var engine = new QueryEngine(new InMemorySeriesSource(), new QueryEngineOptions(), TimeProvider.System);

        using QueryResult result = engine.Range($"{aggregation}(vector(0) * -1)", 0, 10_000, 1000);

        Assert.That(result.Series[0].Select(point => PrometheusNumber.ToText(point.Value)), Is.EqualTo(Enumerable.Repeat(expected, 11)));
    }
}
