using Tsdb.Query;
using Tsdb.Testing.Samples;

namespace Tsdb.Sql.Tests.Oracle;

/// <summary>Compares heavy queries with DuckDB, over enough rows to start workers. Those of <see cref="DuckDBTests"/> are mostly too small for that.</summary>
public sealed class LargeTableTests
{
    private const string Steps = "(SELECT id, zone, time, x - lag(x) OVER (PARTITION BY id ORDER BY time) AS step FROM m) AS steps";

    // Each has a total order.
    private static readonly string[] Queries =
    [
        "SELECT url, count(*) AS c FROM m GROUP BY 1 ORDER BY c DESC, url LIMIT 20",
        "SELECT url, zone, sum(x), min(trace), max(n) FROM m GROUP BY 1, 2 HAVING count(*) > 3 ORDER BY 1, 2",
        "SELECT date_trunc('hour', time), count(DISTINCT url), count(DISTINCT n), count(url) FROM m GROUP BY 1 ORDER BY 1",
        "SELECT DISTINCT zone, n FROM m ORDER BY 1, 2",
        "SELECT DISTINCT ON (id) id, time, trace FROM m ORDER BY id, time DESC",
        $"SELECT zone, sum(abs(step)), count(step) FROM {Steps} GROUP BY 1 ORDER BY 1",
        $"SELECT id, time, step FROM {Steps} WHERE step > 240 ORDER BY time",
        "SELECT time, id, url, x FROM m WHERE url LIKE '%777%' ORDER BY time",
        "SELECT time, id, url, n FROM m WHERE trace = 't31415'",
        "SELECT time, x, url, trace FROM m WHERE time >= '2026-01-01T10:00:00' AND time < '2026-01-01T11:00:00' ORDER BY x DESC, time LIMIT 20",
        "SELECT time, x, url, trace FROM m ORDER BY url DESC, time LIMIT 20",
        "SELECT id, count(*) FROM m WHERE time >= '2026-01-02T00:00:00' GROUP BY 1 ORDER BY 1",
    ];

    [TestCase(4, 280_000, 0)]
    [TestCase(2000, 150_000, 1)]
    public async Task HeavyQueries_WithAnyNumberOfWorkers_AgreeWithDuckDB(int series, int rowCount, int seedOffset)
    {
        int seed = TestSize.Seed + seedOffset;
        using var oracle = new DuckDatabase();
        oracle.Execute(CreateTable(series, rowCount, seed));
        List<object?[]>[] expected = [.. Queries.Select(oracle.Query)];
        Assert.That(expected, Has.None.Empty);
        foreach (int workers in WorkerCounts.Of(seed))
        {
            await using TestDatabase test = await TestDatabase.OpenAsync(Lines(oracle, "n > 0"), options => TestDatabase.WithWorkers(workers, options));
            int calls = 0;
            await test.Database.CompactAsync();
            await test.WriteAsync(Lines(oracle, "n = 0"));
            Compare("with late rows in memory");
            await test.Database.CompactAsync();
            Compare("compacted");
            Assert.That(calls > 0, Is.EqualTo(workers > 1), $"{calls} calls for {workers} workers");

            void Compare(string state)
            {
                foreach ((string query, List<object?[]> rows) in Queries.Zip(expected))
                {
                    Answer answer = test.Query(query, TestDatabase.Request with { CallHelper = Call });
                    Assert.That(answer.DifferenceFrom(rows, isOrdered: true), Is.Null, $"TSDB_SEED={TestSize.Seed}, {workers} workers, {state}: {query}");
                }
            }

            void Call(IThreadPoolWorkItem worker)
            {
                Interlocked.Increment(ref calls);
                QueryParameters.OnThreadPool(worker);
            }
        }
    }

    // Floats are multiples of 1/4, so their sums are exact in any order. One row in ten has no URL.
    private static string CreateTable(int series, int rowCount, int seed) => $"""
        CREATE MACRO draw(i, salt, n) AS (hash(i + {rowCount}::BIGINT * (salt + 10::BIGINT * {seed})) % n::UBIGINT)::BIGINT;
        CREATE TABLE m AS SELECT
            TIMESTAMP '2026-01-01' + to_seconds(i) AS time, 'd' || i % {series} AS id, 'z' || i % {series} % 7 AS zone,
            draw(i, 1, 1000)::DOUBLE / 4 AS x, draw(i, 2, 50) AS n, 't' || i AS trace,
            CASE WHEN draw(i, 3, 10) > 0 THEN '/items/' || draw(i, 4, 1 + draw(i, 5, 80000)) END AS url
        FROM range({rowCount}) AS r(i)
        """;

    private static string Lines(DuckDatabase oracle, string condition) => string.Join('\n', oracle.Query($"""
        SELECT concat('m,id=', id, ',zone=', zone, ' x=', x, ',n=', n, 'i,trace="', trace, '"', ',url="' || url || '"', ' ', epoch_ns(time))
        FROM m WHERE {condition}
        """).Select(row => row[0]));
}
