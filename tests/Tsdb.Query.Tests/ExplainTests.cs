using Tsdb.Model.Labels;
using Tsdb.Query.Results;
using Tsdb.Query.Tests.Fakes;
using Tsdb.Testing.Reading;

namespace Tsdb.Query.Tests;

public sealed class ExplainTests
{
    private InMemorySeriesSource _source = new();

    [SetUp]
    public void SetUp()
    {
        _source = new InMemorySeriesSource();
        for (int host = 0; host < 20; host++)
        {
            _source.Add(LabelSet.OfMetric("cpu", ("host", $"h{host}")), stepMs: 10_000, [.. Enumerable.Range(0, 60).Select(i => (double)i)]);
        }
    }

    [TestCase("sum(rate(cpu[1m]))", "sum/1{rate/20}")]
    [TestCase("sum by (host) (cpu) > 2 * 3", ">/20{sum/20{selector/20} */1{*/1{number/1 number/1}}}")]
    [TestCase("cpu or topk(2, cpu{host=\"h1\"})", "or/21{selector/20 topk/1{selector/1 number/1}}")]
    [TestCase("max_over_time((cpu)[1m:10s])", "max_over_time/20{subquery/20{selector/20}}")]
    [TestCase("absent_over_time(cpu[1m])", "absent_over_time/20{range selector/20}")]
    [TestCase("-cpu @ 60", "-/20{-/20{selector/20}}")]
    [TestCase("1", "number/1")]
    public void Explain_Plan_NamesEachPartWithItsEstimateAndReadsNothing(string query, string expected)
    {
        using QueryResult result = Run(query, ExplainMode.Plan);
        Assert.That(Shape(result.Plan!), Is.EqualTo(expected));
        Assert.That(result.Series, Is.Empty);
        Assert.That(result.Statistics.SamplesRead, Is.Zero);
        Assert.That(result.Plan!.Expression, Is.EqualTo(query));
        Assert.That(_source.OpenCursors, Is.Zero);
    }

    [Test]
    public void Explain_LongChain_ShortensTheInnerExpressions()
    {
        string query = string.Join(" or ", Enumerable.Range(0, 200).Select(host => $"cpu{{host=\"h{host}\"}}"));

        using QueryResult result = Run(query, ExplainMode.Plan);

        Assert.That(result.Plan!.Expression, Is.EqualTo(query));
        Assert.That(result.Plan.Children[0].Expression, Has.Length.EqualTo(503).And.StartsWith(query[..250] + " … ").And.EndsWith("\"h198\"}"));
    }

    [Test]
    public void Explain_Measure_CountsPerNodeWithoutChangingResult()
    {
        using QueryResult plain = Run("sum(cpu) + 1", ExplainMode.None);
        using QueryResult result = Run("sum(cpu) + 1", ExplainMode.Measure);
        PlanNode sum = result.Plan!.Children[0];
        PlanMeasurement selector = sum.Children[0].Measured!;

        Assert.That(plain.Plan, Is.Null);
        Assert.That(result.Series.Select(series => series.PointCount), Is.EqualTo(plain.Series.Select(series => series.PointCount)));
        Assert.That((sum.Measured!.Series, sum.Measured.Samples, sum.Steps), Is.EqualTo((1, 1200, 60)));
        Assert.That((selector.Series, selector.Samples), Is.EqualTo((20, 1200)));
        Assert.That(selector.PeakBytes, Is.Positive);
        Assert.That(result.Plan.Measured!.Elapsed, Is.GreaterThanOrEqualTo(sum.Measured.Elapsed));
    }

    private QueryResult Run(string query, ExplainMode mode) => new QueryEngine(_source, new QueryEngineOptions(), new ManualTimeProvider())
        .Range(query, 0, 590_000, 10_000, new QueryParameters { Explain = mode });

    private static string Shape(PlanNode node) => $"{node.Operator}/{node.EstimatedSeries}"
        + (node.Children.Count == 0 ? "" : $"{{{string.Join(' ', node.Children.Select(Shape))}}}");
}
