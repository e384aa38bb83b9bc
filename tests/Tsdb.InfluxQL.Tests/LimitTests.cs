using Tsdb.Embedded;
using Tsdb.Query;
using Tsdb.Testing.Samples;

namespace Tsdb.InfluxQL.Tests;

/// <summary>Limits of statements, which must bound the work, and limits of the engine.</summary>
public sealed class LimitTests
{
    private static readonly string[] Selections =
    [
        "f, s, h FROM m", "i FROM m WHERE f > 50", "s FROM m WHERE h = 'h1' OR i < 20", "* FROM m GROUP BY h",
        "max(f), count(s) FROM m WHERE time < 9h GROUP BY time(7m), h", "sum(i) FROM m WHERE time < 9h GROUP BY time(1m) fill(none)",
        "mean(f) FROM m WHERE time > 1h AND time < 9h AND i > 10 GROUP BY time(2m), h fill(linear)", "last(s) FROM m GROUP BY time(1h), h fill(previous)",
    ];

    [Test]
    public async Task Select_WithLimit_IsAPrefixOfTheWholeResult()
    {
        for (int seed = 0; seed < TestSize.Of(quick: 2, full: 100); seed++)
        {
            var random = new Random(seed);
            await using TestDatabase test = await TestDatabase.OpenAsync(RandomLines.Of(random, maxPerSeries: 200));
            await test.Database.CompactAsync();
            await test.WriteAsync(RandomLines.Of(random, maxPerSeries: 200));
            foreach (string query in Selections.SelectMany(selection => new[] { $"SELECT {selection}", $"SELECT {selection} ORDER BY time DESC" }))
            {
                string[][] whole = [.. (await test.RunAsync(query)).Split(" | ").Select(table => table.Split(", "))];
                foreach (int limit in new[] { 1, 2, random.Next(3, 40), 500 })
                {
                    string expected = string.Join(" | ", whole.Select(rows => string.Join(", ", rows.Take(limit))));
                    Assert.That(await test.RunAsync($"{query} LIMIT {limit}"), Is.EqualTo(expected), $"seed {seed}: {query} LIMIT {limit}");
                }
            }
        }
    }

    [TestCase("SELECT last(f), s FROM m GROUP BY h")]
    [TestCase("SELECT first(f), first(s), last(s) FROM m")]
    [TestCase("SELECT * FROM m ORDER BY time DESC LIMIT 1")]
    [TestCase("SELECT * FROM m WHERE f > 0 ORDER BY time DESC LIMIT 20")]
    [TestCase("SELECT * FROM m LIMIT 20")]
    [TestCase("SELECT max(f) FROM m GROUP BY time(1m) LIMIT 5")]
    [TestCase("SELECT max(f) FROM m GROUP BY time(1m) ORDER BY time DESC LIMIT 5")]
    public async Task Select_AtOneEnd_ReadsAFractionOfTheHistory(string query)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(string.Concat(Enumerable.Range(0, 20_000).Select(i => $"m,h=a f={i},s=\"x\" {i}\n")));
        var progress = new QueryProgress();

        Assert.That(await test.RunAsync(query, new InfluxQueryParameters { Database = "d", Progress = progress }), Does.StartWith("m"));
        Assert.That(progress.SamplesRead, Is.InRange(1, 2500));
    }

    [TestCase("SELECT sum(f) FROM m WHERE time >= 0 GROUP BY time(1s)", true)]
    [TestCase("SELECT sum(f) FROM m WHERE time >= 0 GROUP BY time(1s) LIMIT 500", true)]
    [TestCase("SELECT sum(f) FROM m WHERE time >= 0 GROUP BY time(1s) LIMIT 5", false)]
    [TestCase("SELECT sum(f) FROM m WHERE time >= 0 GROUP BY time(1ns) fill(none)", false)]
    public async Task Select_ManyWindows_FailsOnlyIfTheyAreReturned(string query, bool fails)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(
            "m f=1 10\nm f=2 80000", options => options with { InfluxQL = new() { MaxBuckets = 100 } });

        Assert.That(await test.RunAsync(query), fails ? Does.EndWith("more than the limit of 100 (setting MaxBuckets).") : Does.StartWith("m: "));
    }

    [Test]
    public async Task Select_BeyondTheMemoryLimit_FailsAndReleasesItsMemory()
    {
        var memory = new QueryMemory(1 << 30);
        await using TestDatabase test = await TestDatabase.OpenAsync(
            string.Concat(Enumerable.Range(0, 80_000).Select(i => $"m f={i} {i}\n")),
            options => options with { Query = new() { MaxBytesPerQuery = 1 << 20, Memory = memory } });

        Assert.That(await test.RunAsync("SELECT f FROM m"), Does.EndWith("(setting MaxBytesPerQuery)."));
        Assert.That(await test.RunAsync("SELECT percentile(f, 50) FROM m"), Does.EndWith("(setting MaxBytesPerQuery)."));
        Assert.That(await test.RunAsync("SELECT mean(f), max(f) FROM m; SELECT top(f, 1) FROM m"), Is.EqualTo("m: 0 39999.5 79999; m: 79999 79999"));
        Assert.That(memory.HeldBytes, Is.Zero);
    }

    [Test]
    public async Task Select_PastTheTimeout_FailsWithTheSetting()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("m f=1 10");
        var timeout = TimeSpan.FromSeconds(1);
        var parameters = new InfluxQueryParameters { Database = "d", Timeout = timeout, GiveWay = _ => test.Clock.Advance(timeout) };

        Assert.That(await test.RunAsync("SELECT f FROM m", parameters), Does.EndWith("it ran longer than 1 s (setting Timeout)."));
    }

    [Test]
    public async Task Select_Canceled_Throws()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("m f=1 10");
        using var stop = new CancellationTokenSource();
        var parameters = new InfluxQueryParameters { Database = "d", GiveWay = _ => stop.Cancel() };

        Assert.That(() => test.Database.QueryInfluxQLAsync("SELECT f FROM m", parameters, stop.Token), Throws.InstanceOf<OperationCanceledException>());
    }
}
