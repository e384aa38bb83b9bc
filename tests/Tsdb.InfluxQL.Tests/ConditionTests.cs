using Tsdb.Testing.Samples;

namespace Tsdb.InfluxQL.Tests;

/// <summary>Conditions on fields and whole-chunk aggregates, which take shortcuts, against statements that cannot take them.</summary>
public sealed class ConditionTests
{
    private static readonly string[] Conditions =
    [
        "f > 97", "f >= 97 OR f < 2", "f > 20 AND f <= 22", "i = 7", "i != 7", "7 < i AND i < 9.5", "f > 1000", "f * 2 > 190", "s = 'v3'", "s != 'v3'",
        "s =~ /[12]/", "s !~ /[12]/", "s = 'v1' AND f > 80", "s = 'v1' OR f > 95", "f > i", "h = 'h1' AND i < 5 OR h = 'h2' AND f > 95", "missing = 1 OR i = 3",
    ];

    // A subquery without a condition passes every row to the outer one.
    [Test]
    public async Task Select_WithACondition_EqualsTheFilteredSubquery()
    {
        for (int seed = 0; seed < TestSize.Of(quick: 1, full: 50); seed++)
        {
            await using TestDatabase test = await OpenAsync(new Random(seed));
            foreach (string selection in new[] { "f, i, s", "count(f), sum(i), min(i), last(s)" })
            {
                foreach (string condition in Conditions)
                {
                    Assert.That(
                        await test.RunAsync($"SELECT {selection} FROM m WHERE {condition} GROUP BY h"),
                        Is.EqualTo(await test.RunAsync($"SELECT {selection} FROM (SELECT f, i, s FROM m GROUP BY h) WHERE {condition} GROUP BY h")),
                        $"seed {seed}: {selection} WHERE {condition}");
                }
            }
        }
    }

    [Test]
    public async Task Select_Aggregates_EqualThoseOfTheRows()
    {
        for (int seed = 0; seed < TestSize.Of(quick: 1, full: 50); seed++)
        {
            await using TestDatabase test = await OpenAsync(new Random(seed));
            foreach (string selection in new[] { "count(f), count(s)", "sum(f), sum(i), mean(i)", "max(f)", "min(i)", "min(f), max(f), spread(i), first(f)" })
            {
                foreach (string rest in new[] { "", "GROUP BY h", "WHERE time > 2h AND time < 70h GROUP BY time(30h), h", "ORDER BY time DESC" })
                {
                    string rows = $"SELECT f, i, s FROM m GROUP BY h {(rest.StartsWith('O') ? rest : "")}";
                    Assert.That(
                        await test.RunAsync($"SELECT {selection} FROM m {rest}"),
                        Is.EqualTo(await test.RunAsync($"SELECT {selection} FROM ({rows}) {rest}")),
                        $"seed {seed}: {selection} {rest}");
                }
            }
        }
    }

    [Test]
    public async Task Select_WithAStringCondition_SeesOnlyTheLastWriteOfEachTime()
    {
        static string Lines(IEnumerable<int> times, string text) => string.Join('\n', times.Select(time => $"m s=\"{text}\" {time}"));

        await using TestDatabase test = await TestDatabase.OpenAsync(Lines([5, 10, 15, 20], "a") + "\n" + Lines([1, 2, 3, 4, 6, 7, 8, 9, 30, 31], "b"));
        await test.Database.CompactAsync();
        await test.WriteAsync(Lines([9, 10, 11, 12, 13, 20, 21], "b") + "\n" + Lines([3, 31], "a"));

        Assert.That(await test.RunAsync("SELECT s FROM m WHERE s = 'a'"), Is.EqualTo("m: 3 a, 5 a, 15 a, 31 a"));
    }

    [Test]
    public async Task Select_Ranks_EqualThoseOfTheSortedValues([Values(0, 1L << 60)] long offset)
    {
        var random = new Random(1);
        (int Time, long Value)[] points = [.. Enumerable.Range(1, 2001).Select(time => (time, offset + random.Next(700)))];
        await using TestDatabase test = await TestDatabase.OpenAsync(string.Join('\n', points.Select(p => $"m,h=h{p.Time % 3} i={p.Value}i {p.Time}")));

        using (Assert.EnterMultipleScope())
        {
            Assert.That(await test.RunAsync("SELECT percentile(i, 90) FROM m"), Is.EqualTo(Print([points.OrderBy(p => p.Value).ElementAt(1800)])));
            Assert.That(await test.RunAsync("SELECT top(i, 7) FROM m"), Is.EqualTo(Print(points.OrderByDescending(p => p.Value).Take(7))));
            Assert.That(await test.RunAsync("SELECT bottom(i, 7) FROM m"), Is.EqualTo(Print(points.OrderBy(p => p.Value).Take(7))));
        }

        static string Print(IEnumerable<(int Time, long Value)> rows) => "m: " + string.Join(", ", rows.Order().Select(row => $"{row.Time} {row.Value}i"));
    }

    private static async Task<TestDatabase> OpenAsync(Random random)
    {
        TestDatabase test = await TestDatabase.OpenAsync(RandomLines.Of(random, maxPerSeries: 3000));
        await test.Database.CompactAsync();
        await test.WriteAsync(RandomLines.Of(random, maxPerSeries: 100));
        return test;
    }
}
