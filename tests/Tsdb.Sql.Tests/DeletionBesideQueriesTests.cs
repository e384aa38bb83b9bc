using Tsdb.InfluxQL;
using Tsdb.Model.Time;
using Tsdb.Storage.Packing;
using Tsdb.Testing.Samples;

namespace Tsdb.Sql.Tests;

/// <summary>A statement sees a deletion whole or not at all. Every value of <c>m</c> and <c>n</c> is 2, and has overwritten a 1 in a block.</summary>
public sealed class DeletionBesideQueriesTests
{
    private const int Devices = 20;
    private const int Times = 100;

    private static readonly string[] Deletions = ["DELETE FROM m, n WHERE time >= 50", "DELETE FROM /m|n/", "DROP FIELD s FROM n", "DROP DATABASE d"];

    [Test]
    public async Task Query_DeletionAfterItsFirstBatch_ReturnsAllRowsWhole(
        [ValueSource(nameof(Deletions))] string deletion, [Values(1, 4)] int shards, [Values] bool isPacked)
    {
        await using TestDatabase test = await OpenAsync(shards, isPacked);
        const string query = "SELECT id, a, b, s FROM m UNION ALL SELECT id, a, b, s FROM n";
        List<object?[]> before = test.Query(query).Rows;
        using SqlCursor cursor = test.Database.Open.Sql.Open(query, TestDatabase.Request with { BatchRows = 16, HeldBytes = 0 }, CancellationToken.None);
        Assert.That(cursor.MoveNext());
        int firstRows = cursor.Current.Count;

        await test.RunInfluxQLAsync(deletion);
        await test.Database.CompactAsync();

        List<object?[]> rest = Answer.Read(cursor).Rows;
        Assert.That((firstRows + rest.Count, before.Count), Is.EqualTo((2 * Devices * Times, 2 * Devices * Times)));
        Assert.That(rest.Select(row => $"{row[0] is string} {row[1]} {row[2]} {row[3]}").Distinct(), Is.EqualTo(["True 2 2 2"]));
    }

    [Test]
    public async Task Export_DeletionAfterItsFirstRows_HasAllRowsWhole([ValueSource(nameof(Deletions))] string deletion, [Values] bool isPacked)
    {
        await using TestDatabase test = await OpenAsync(shards: 2, isPacked);
        List<string> before = [.. Export(test)];
        List<string> lines = [];

        foreach (string line in Export(test))
        {
            lines.Add(line);
            if (lines.Count == 1)
            {
                await test.RunInfluxQLAsync(deletion);
                await test.Database.CompactAsync();
            }
        }

        Assert.That(before, Has.Count.EqualTo(2 * Devices * Times));
        Assert.That(Sequences.Difference(before.Order(), lines.Order()), Is.Null);
    }

    [Test]
    public async Task Queries_BesideDeletionsAndCompactions_SeeEachDeletionWhole([Values(1, 4)] int shards, [Values] bool isPacked)
    {
        await using TestDatabase test = await OpenAsync(shards, isPacked);
        Task deleting = Task.Run(async () =>
        {
            var random = new Random(TestSize.Seed);
            int[] times = [.. Enumerable.Range(1, Times - 1)];
            random.Shuffle(times);
            foreach (int time in times)
            {
                await test.RunInfluxQLAsync($"DELETE FROM m, n WHERE time = {time}");
                await (random.Next(30) == 0 ? test.Database.CompactAsync() : Task.Delay(1));
            }
        });

        for (bool isLast = false; !isLast;)
        {
            isLast = deleting.IsCompleted;
            object?[] counts = test.Query("SELECT count(*), count(s), sum(a) / 2, sum(b) / 2, (SELECT count(s) FROM n) FROM m").Rows[0];
            Assert.That(counts.Select(count => $"{count}").Distinct().Count(), Is.EqualTo(1), $"TSDB_SEED={TestSize.Seed}: {string.Join(' ', counts)}");
            ITsdb api = test.Database;
            TsdbTableResult tables = await api.QueryInfluxQLAsync("SELECT count(s), sum(a) / 2, sum(b) / 2 FROM m, n", database: "d");
            string[] cells = [.. tables.Tables.SelectMany(table => table.Rows).SelectMany(row => row.Skip(1)).Select(cell => $"{cell}")];
            Assert.That(cells, Has.Length.EqualTo(6).And.All.EqualTo(cells[0]), $"TSDB_SEED={TestSize.Seed}");
        }

        await deleting;
        Assert.That(test.Query("SELECT count(*) FROM m").Rows[0][0], Is.EqualTo(Devices));
    }

    private static async Task<TestDatabase> OpenAsync(int shards, bool isPacked)
    {
        PackingOptions packing = isPacked ? new() { MinTagSets = 1, MaxFlushedSamples = 10_000, MaxCompactedSamples = 10_000 } : new();
        TestDatabase test = await TestDatabase.OpenAsync(
            Lines(1),
            options => options with { TimeProvider = TimeProvider.System, Storage = options.Storage with { ShardCount = shards, Packing = packing } });
        await test.Database.CompactAsync();
        await test.WriteAsync(Lines(2));
        return test;
    }

    private static string Lines(int value) => string.Concat(
        from table in "mn"
        from time in Enumerable.Range(0, Times)
        from device in Enumerable.Range(0, Devices)
        select $"{table},id=d{device} a={value},b={value}i,s=\"{value}\" {time}\n");

    private static IEnumerable<string> Export(TestDatabase test) => test.Database.Open.InfluxQL
        .ExportLines("d", TimeRange.All, new InfluxQueryParameters(), (_, _) => [], CancellationToken.None)
        .SelectMany(part => System.Text.Encoding.UTF8.GetString(part.Span).Split('\n')).Where(line => line.Contains(",id=", StringComparison.Ordinal));
}
