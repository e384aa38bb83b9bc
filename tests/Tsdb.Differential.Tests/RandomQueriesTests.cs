using Tsdb.Differential.Tests.Data;
using Tsdb.Differential.Tests.Generating;
using Tsdb.Differential.Tests.Querying;
using Tsdb.Testing.Samples;

namespace Tsdb.Differential.Tests;

/// <summary>Compares random queries over random data with Prometheus. A failure prints the seed, the query and both responses.</summary>
/// <remarks>TSDB_DIFFERENTIAL_QUERIES sets the query count (default 300) and TSDB_SEED the seed (default 1).</remarks>
public sealed class RandomQueriesTests
{
    private const int MinUsesInLongRun = 20;
    private const int LongRun = 2000;
    private const double MinNonEmptyFraction = 0.7;
    private const int QueriesPerAllowedMismatch = 1000; // some queries amplify rounding errors (docs/using/promql.md)

    private static readonly int Count = TestSize.Of(quick: 300, full: 2000, "TSDB_DIFFERENTIAL_QUERIES");

    [Test]
    public async Task RandomFloatQueries_MatchPrometheus()
    {
        await using DatabasePair databases = await DatabasePair.StartAsync(new VariedMetrics(new Random(TestSize.Seed)).Series());
        var grammar = new QueryGrammar(new Random(TestSize.Seed));
        var failures = new List<string>();
        int withSamples = 0;
        for (int i = 0; i < Count; i++)
        {
            QueryRequest request = grammar.Next();
            (QueryResponse ours, QueryResponse theirs) = await databases.QueryAsync(request);
            withSamples += theirs.HasSamples ? 1 : 0;
            if (ResponseComparer.Difference(request, ours, theirs) is { } difference)
            {
                failures.Add($"{request}\n  {difference}\n  ours:       {Shorten(ours.Text)}\n  Prometheus: {Shorten(theirs.Text)}");
            }
        }

        int minUses = Count >= LongRun ? MinUsesInLongRun : 1;
        IEnumerable<string> rare = grammar.Usage.Counts.Where(pair => pair.Value < minUses).Select(pair => $"{pair.Key}: {pair.Value}");
        TestContext.Out.WriteLine(
            $"Seed {TestSize.Seed}: {Count} queries, {failures.Count} results differ, {(double)withSamples / Count:P1} with samples.\n"
            + string.Join("\n\n", failures));
        Assert.Multiple(() =>
        {
            Assert.That(failures, Has.Count.AtMost(Count / QueriesPerAllowedMismatch), $"seed {TestSize.Seed}");
            Assert.That((double)withSamples / Count, Is.AtLeast(MinNonEmptyFraction));
            Assert.That(rare, Is.Empty, $"each part of the language occurs at least {minUses} times");
        });
    }

    private static string Shorten(string text) => text.Length <= 3000 ? text : $"{text[..3000]}…";
}
