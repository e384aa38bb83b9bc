using Tsdb.Model.Labels;
using Tsdb.Query.Results;
using Tsdb.Testing.Reading;

namespace Tsdb.Query.Tests.Results;

public sealed class ResultSeriesTests
{
    [TestCase("m", new[] { 1.0, 3.0 })]
    [TestCase("m[10s]", new[] { 1.0, 2.0, 3.0 })]
    public void Linq_AnySeries_SeesThePointsThatForeachDoes(string query, double[] expected)
    {
        var source = new InMemorySeriesSource();
        InMemorySeries series = source.Series(LabelSet.OfMetric("m"));
        series.Append(1_000_000_000, 1);
        series.Append(2_000_000_000, 2);
        series.Append(3_000_000_000, 3);
        var engine = new QueryEngine(source, new QueryEngineOptions(), TimeProvider.System);
        using QueryResult result = query == "m" ? engine.Range(query, 1000, 3000, 2000) : engine.Instant(query, 3000);

        ResultSeries found = result.Series.Single();

        Assert.That(found.Select(point => point.Value), Is.EqualTo(expected));
        Assert.That(found.Max(point => point.TimestampNs), Is.EqualTo(3_000_000_000));
        Assert.That(found.Count(), Is.EqualTo(found.PointCount));
        var points = new List<ResultPoint>();
        foreach (ResultPoint point in found)
        {
            points.Add(point);
        }

        Assert.That(found.ToArray(), Is.EqualTo(points));
    }

    [Test]
    public void Series_OfManyArrays_HaveTheirOwnPoints_AndKeepTheirLabelsWhenTheResultIsDisposed()
    {
        const int seriesCount = 500;
        const int steps = 100;
        var source = new InMemorySeriesSource();
        for (int i = 0; i < seriesCount; i++)
        {
            InMemorySeries series = source.Series(LabelSet.OfMetric("m", ("i", $"{i:D3}")));
            for (int step = i % 3; step < steps; step++)
            {
                series.Append(step * 1_000_000_000L, (i * steps) + step);
            }
        }

        var engine = new QueryEngine(source, new QueryEngineOptions(), TimeProvider.System);
        QueryResult result = engine.Range("m", 0, (steps - 1) * 1000, 1000);

        Assert.That(result.Series, Has.Count.EqualTo(seriesCount));
        for (int i = 0; i < seriesCount; i++)
        {
            Assert.That(
                result.Series[i].Select(point => (point.Step, point.Value)),
                Is.EqualTo(Enumerable.Range(i % 3, steps - (i % 3)).Select(step => (step, (double)((i * steps) + step)))));
        }

        result.Dispose();

        // Callers use the labels after a using block.
        Assert.That(result.Series.Select(series => series.Labels), Is.Unique.And.Exactly(seriesCount).Items);
    }
}
