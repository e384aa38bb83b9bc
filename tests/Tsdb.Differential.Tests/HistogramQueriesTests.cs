using Tsdb.Differential.Tests.Data;
using Tsdb.Differential.Tests.Generating;
using Tsdb.Differential.Tests.Querying;
using Tsdb.Testing.Samples;

namespace Tsdb.Differential.Tests;

/// <summary>Compares random queries over mixed native histograms and floats with Prometheus.</summary>
/// <remarks>TSDB_DIFFERENTIAL_QUERIES sets the query count (default 1000) and TSDB_SEED the seed (default 1).</remarks>
public sealed class HistogramQueriesTests
{
    private const double MinNonEmptyFraction = 0.5;
    private const int QueriesPerAllowedMismatch = 1000;

    private static readonly int Count = TestSize.Of(quick: 1000, full: 2000, "TSDB_DIFFERENTIAL_QUERIES");

    [Test]
    public async Task RandomHistogramQueries_MatchPrometheus()
    {
        await using DatabasePair databases = await DatabasePair.StartAsync(new HistogramMetrics(new Random(TestSize.Seed)).Messages());
        var grammar = new HistogramGrammar(new Random(TestSize.Seed));
        var failures = new List<string>();
        int withSamples = 0;
        for (int i = 0; i < Count; i++)
        {
            QueryRequest request = grammar.Next();
            (QueryResponse ours, QueryResponse theirs) = await databases.QueryAsync(request);
            withSamples += theirs.HasSamples ? 1 : 0;
            if (ResponseComparer.Difference(request, ours, theirs) is { } difference)
            {
                failures.Add($"{request}\n  {difference}");
            }
        }

        TestContext.Out.WriteLine(
            $"Seed {TestSize.Seed}: {failures.Count} of {Count} results differ, {(double)withSamples / Count:P1} with samples.\n"
            + string.Join("\n\n", failures));
        Assert.That(failures, Has.Count.AtMost(Count / QueriesPerAllowedMismatch));
        Assert.That((double)withSamples / Count, Is.AtLeast(MinNonEmptyFraction));
    }
}
