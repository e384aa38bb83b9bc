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

    private static async Task<TestDatabase> OpenAsync(Random random)
    {
        TestDatabase test = await TestDatabase.OpenAsync(RandomLines.Of(random, maxPerSeries: 3000));
        await test.Database.CompactAsync();
        await test.WriteAsync(RandomLines.Of(random, maxPerSeries: 100));
        return test;
    }
}
