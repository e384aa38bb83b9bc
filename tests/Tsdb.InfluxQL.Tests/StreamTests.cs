using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Query;
using Tsdb.Testing.Samples;

namespace Tsdb.InfluxQL.Tests;

/// <summary>Results that are computed as they are taken, in less memory than they have as a whole.</summary>
public sealed class StreamTests
{
    private const int SmallBudget = 1 << 20;

    private static readonly string[] Selections =
    [
        "* FROM m", "* FROM m GROUP BY h", "f + i, h FROM m WHERE s = 'v1' OR i < 60", "s, f FROM m WHERE f > 50 GROUP BY h", "f, i FROM m fill(previous)",
        "f, s FROM m WHERE time > 3h AND time < 40h GROUP BY * fill(0)", "i FROM m, n", "count(f), max(i) FROM m GROUP BY h",
    ];

    private static readonly string[] Limits = ["", "LIMIT 3 OFFSET 2", "LIMIT 5000 OFFSET 1500", "OFFSET 700", "SLIMIT 2 SOFFSET 1"];

    [Test]
    public async Task Stream_InLittleMemory_EqualsTheWholeResult()
    {
        for (int seed = 0; seed < TestSize.Of(quick: 1, full: 30); seed++)
        {
            var (random, memory) = (new Random(seed), new QueryMemory(1 << 30));
            await using TestDatabase roomy = await TestDatabase.OpenAsync("n i=1i 5000");
            await using TestDatabase tight = await OpenTightAsync("n i=1i 5000", memory);
            foreach (bool compacts in new[] { true, false })
            {
                // A small draw would fit the budget as a whole.
                string lines = Enumerable.Range(0, 100).Select(_ => RandomLines.Of(random, maxPerSeries: 3000, hosts: 6))
                    .First(drawn => drawn.Count(character => character == '\n') >= 10_000);
                foreach (TestDatabase test in new[] { roomy, tight })
                {
                    await test.WriteAsync(lines);
                    await (compacts ? test.Database.CompactAsync() : Task.CompletedTask);
                }
            }

            Assert.That(await tight.RunAsync("SELECT * FROM m"), Does.EndWith("(setting MaxBytesPerQuery)."));
            foreach (string query in
                from selection in Selections from order in new[] { "", "ORDER BY time DESC" } from limit in Limits select $"SELECT {selection} {order} {limit}")
            {
                Assert.That(await tight.StreamAsync(query), Is.EqualTo(await roomy.RunAsync(query)), $"seed {seed}: {query}");
            }

            Assert.That(memory.HeldBytes, Is.Zero);
        }
    }

    [Test]
    public async Task Stream_LeftEarly_ReadsLittleAndReleasesItsMemory()
    {
        var (memory, progress) = (new QueryMemory(1 << 30), new QueryProgress());
        await using TestDatabase test = await OpenTightAsync(Counting(200_000), memory);

        await foreach (InfluxStatementResult part in test.Database.StreamInfluxQLAsync("SELECT * FROM m", new() { Database = "d", Progress = progress }))
        {
            Assert.That(part.Series[0].TimesNs[0], Is.Zero);
            break;
        }

        Assert.That(progress.SamplesRead, Is.InRange(1, 150_000));
        Assert.That(memory.HeldBytes, Is.Zero);
    }

    [Test]
    public async Task Stream_FailingAfterSomeRows_Throws()
    {
        await using TestDatabase test = await OpenTightAsync(Counting(200_000), new QueryMemory(1 << 30));
        var timeout = TimeSpan.FromSeconds(1);
        await using IAsyncEnumerator<InfluxStatementResult> parts =
            test.Database.StreamInfluxQLAsync("SELECT * FROM m", new() { Database = "d", Timeout = timeout }).GetAsyncEnumerator();
        Assert.That(await parts.MoveNextAsync(), Is.True);

        test.Clock.Advance(timeout);

        Assert.That(async () => await parts.MoveNextAsync(), Throws.InstanceOf<TsdbException>().With.Message.EndsWith("(setting Timeout)."));
    }

    [Test]
    public async Task IntoAndExport_BeyondTheMemoryLimit_TakeEveryRow()
    {
        await using TestDatabase test = await OpenTightAsync(Counting(40_000), new QueryMemory(1 << 30));

        Assert.That(test.Export().Split('\n').Count(line => line.StartsWith("m,", StringComparison.Ordinal)), Is.EqualTo(40_000));
        Assert.That(await test.RunAsync("SELECT * INTO copy FROM m GROUP BY *"), Is.EqualTo("result: 0 40000i"));
        Assert.That(await test.RunAsync("SELECT sum(f), count(s) FROM copy GROUP BY h"), Is.EqualTo(
            "copy,h=0: 0 399980000 20000i | copy,h=1: 0 400000000 20000i"));
    }

    [Test]
    public async Task Into_ItsOwnMeasurement_ChangesEachRowOnce()
    {
        await using TestDatabase test = await OpenTightAsync(Counting(40_000), new QueryMemory(1 << 30));

        Assert.That(await test.RunAsync("SELECT f + 1 AS f INTO m FROM m GROUP BY *"), Is.EqualTo("result: 0 40000i"));
        Assert.That(await test.RunAsync("SELECT sum(f) FROM m"), Is.EqualTo("m: 0 800020000"));
    }

    private static string Counting(int count) => string.Concat(Enumerable.Range(0, count).Select(i => $"m,h={i % 2} f={i},s=\"x\" {i}\n"));

    private static Task<TestDatabase> OpenTightAsync(string lines, QueryMemory memory) =>
        TestDatabase.OpenAsync(lines, options => options with { Query = new() { MaxBytesPerQuery = SmallBudget, Memory = memory } });
}
