using DuckDB.NET.Data;
using Tsdb.Model.Errors;
using Tsdb.Storage.Packing;
using Tsdb.Testing.Samples;

namespace Tsdb.Sql.Tests.Oracle;

public sealed class DuckDBTests
{
    private const int QueriesPerSeed = 250;

    [Test]
    public async Task RandomQueries_WithAndWithoutPushDown_AgreeWithDuckDB()
    {
        int seeds = Math.Max(1, TestSize.Of(quick: 750, full: 50_000, "TSDB_SQL_QUERIES") / QueriesPerSeed);
        (int Seed, int Workers)[] runs = [.. WorkerCounts.WithSeeds(seeds)];
        var faults = new List<string>();
        var skipped = new List<string>();
        int empty = 0;
        foreach ((int seed, int workers) in runs)
        {
            var random = new Random(seed);
            var data = new RandomData(random);
            PackingOptions packing = seed % 2 == 0 ? new() { MinTagSets = 1, MaxFlushedSamples = 1000, MaxCompactedSamples = 1000, GroupRows = 50 } : new();
            await using TestDatabase test = await TestDatabase.OpenAsync(
                configure: options => TestDatabase.WithWorkers(workers, TestDatabase.With(packing, options)));
            await data.LoadAsync(test);
            using var oracle = new DuckDatabase(data);
            var queries = new RandomQueries(random, data);
            for (int i = 0; i < QueriesPerSeed; i++)
            {
                Relation query = queries.Next();
                try
                {
                    List<object?[]> expected = oracle.Query(query.Text);
                    empty += expected.All(row => row.All(cell => cell is null)) ? 1 : 0;
                    if (Differences(test, query, expected, ModesOf(i)).FirstOrDefault() is { } fault)
                    {
                        faults.Add($"TSDB_SEED={seed}, {workers} workers, {fault}");
                        await TestContext.Progress.WriteLineAsync(faults[^1]);
                    }
                }
                catch (DuckDBException error)
                {
                    skipped.Add($"{error.Message.Split('\n')[0]}\n    {Grammar.ForDuckDB(query.Text)}");
                }
            }
        }

        int count = runs.Length * QueriesPerSeed;
        await TestContext.Out.WriteLineAsync($"{count} queries: {faults.Count} differ, {empty} have no values, DuckDB refused {skipped.Count}.");
        using (Assert.EnterMultipleScope())
        {
            Assert.That(faults, Has.Count.Zero, Shortest(faults));
            Assert.That(skipped, Has.Count.AtMost(count / 200), $"DuckDB refused too many queries:\n{Shortest(skipped)}");
            Assert.That(empty, Is.LessThan(count / 5), "Too many results have no values.");
        }
    }

    // Each query runs in each batch size. Reading whole tables takes most of the time, so the sizes take turns at it.
    private static IEnumerable<SqlRequest> ModesOf(int query) =>
        TestDatabase.BatchSizes.Select((rows, i) => TestDatabase.Request with { BatchRows = rows, PushesDown = i != query % TestDatabase.BatchSizes.Length });

    private static string Shortest(List<string> reports) => string.Join('\n', reports.OrderBy(report => report.Length).Take(50));

    private static IEnumerable<string> Differences(TestDatabase test, Relation query, List<object?[]> expected, IEnumerable<SqlRequest> modes)
    {
        string text = Grammar.ForUs(query.Text);
        foreach (SqlRequest mode in modes)
        {
            string? difference;
            try
            {
                difference = test.Query(text, mode).DifferenceFrom(expected, query.IsOrdered);
            }
            catch (Exception error)
            {
                difference = error is TsdbException ? error.Message : string.Join('\n', error.ToString().Split('\n').Take(6));
            }

            if (difference is not null)
            {
                yield return $"{TestDatabase.NameOf(mode)}: {difference}\n    {text}";
            }
        }
    }
}
