using Tsdb.Query;
using Tsdb.Testing.Samples;

namespace Tsdb.InfluxQL.Tests;

/// <summary>Results must not depend on the size of batches and slices, and inputs must not be held.</summary>
public sealed class BatchTests
{
    private const int Seconds = 80_000;

    private static readonly string[] Queries =
    [
        "* FROM m", "f * i, s, h FROM m WHERE f > i OR s =~ /1/ GROUP BY h", "f, s FROM m fill(previous)", "mode(s), count(distinct(s)) FROM m WHERE i > 9",
        "derivative(f), cumulative_sum(i), elapsed(s) FROM m", "non_negative_difference(i) FROM m GROUP BY h", "max(f), s, h FROM m GROUP BY time(1h)",
        "integral(f), mean(i) FROM m WHERE s != 'v1' GROUP BY time(1h)", "last(f), first(s) FROM m WHERE i < 30 AND f > 5 GROUP BY h",
        "sum(v), last(s) FROM (SELECT f * i AS v, s FROM m) WHERE v > 100 GROUP BY h", "max(d), h FROM (SELECT difference(f) AS d FROM m GROUP BY h)",
    ];

    private TestDatabase _large;

    [OneTimeSetUp]
    public async Task OpenAsync()
    {
        string lines = string.Concat(Enumerable.Range(0, Seconds).Select(i => $"m,h={i % 2} f={i},g=2,s=\"v{i % 7}\",w={(1L << 60) + i}i {i}\n"));
        _large = await TestDatabase.OpenAsync(lines, options => options with { Query = new() { MaxBytesPerQuery = 1 << 20 } });
        await _large.Database.CompactAsync();
    }

    [OneTimeTearDown]
    public async Task CloseAsync() => await _large.DisposeAsync();

    [TestCase(1, 1 << 30)]
    [TestCase(3, 1 << 30)]
    [TestCase(4096, 1 << 20)] // too little for a cursor on each of three fields, so they are held as those of shard groups are
    public async Task Select_InOtherBatches_HasTheSameResult(int batchRows, int maxBytes)
    {
        for (int seed = 0; seed < TestSize.Of(quick: 1, full: 30); seed++)
        {
            var random = new Random(seed);
            await using TestDatabase usual = await TestDatabase.OpenAsync();
            await using TestDatabase other = await TestDatabase.OpenAsync(
                "", options => options with { InfluxQL = new() { BatchRows = batchRows }, Query = new() { MaxBytesPerQuery = maxBytes } });
            (string older, string newer) = (RandomLines.Of(random, maxPerSeries: 600), RandomLines.Of(random, maxPerSeries: 200));
            foreach (TestDatabase test in new[] { usual, other })
            {
                await test.WriteAsync(older);
                await test.Database.CompactAsync();
                await test.WriteAsync(newer);
            }

            string[] endings = ["", "LIMIT 7 OFFSET 2", "ORDER BY time DESC", "ORDER BY time DESC LIMIT 1"];
            foreach (string query in from selection in Queries from ending in endings select $"SELECT {selection} {ending}")
            {
                Assert.That(await other.StreamAsync(query), Is.EqualTo(await usual.RunAsync(query)), $"seed {seed}: {query}");
            }
        }
    }

    [TestCase("integral(g) FROM m", "m: 0 159998")]
    [TestCase("integral(g) FROM m WHERE time < 1d GROUP BY time(12h), h", "m,h=0: 0 86400, 43200 73596 | m,h=1: 0 86398, 43200 73598")]
    [TestCase("derivative(f) FROM m ORDER BY time DESC LIMIT 2", "m: 79998 -1, 79997 -1")]
    [TestCase("difference(f) FROM m GROUP BY h LIMIT 1", "m,h=0: 2 2 | m,h=1: 3 2")]
    [TestCase("count(s) FROM m WHERE f >= g AND g > 0", "m: 0 79998i")]
    [TestCase("sum(v) FROM (SELECT f * g AS v FROM m)", "m: 0 6399920000")]
    [TestCase("integral(v) FROM (SELECT abs(g) AS v FROM (SELECT * FROM m))", "m: 0 159998")]
    [TestCase("sum(d) FROM (SELECT difference(f) AS d FROM m GROUP BY h)", "m: 0 159996")]
    [TestCase("count(f) FROM (SELECT f, g FROM m LIMIT 70000)", "m: 0 70000i")]
    [TestCase("f, s FROM m ORDER BY f DESC LIMIT 2", "m: 79999 79999 v3, 79998 79998 v2")]
    [TestCase("count(distinct(s)), spread(w) FROM m", "m: 0 7i 79999i")]
    public async Task Select_OverMoreThanTheMemoryLimit_Completes(string selection, string expected) =>
        Assert.That(await _large.RunAsync($"SELECT {selection}"), Is.EqualTo(expected));

    [Test]
    public async Task Stream_OfATransformation_ExceedsTheMemoryLimit() =>
        Assert.That((await _large.StreamAsync("SELECT difference(f) FROM m")).Split(", "), Has.Length.EqualTo(Seconds - 1));

    [Test]
    public async Task Select_ARareValueAmongHeldFields_ReadsOnlyItsRowOfTheOthers()
    {
        var progress = new QueryProgress();
        string result = await _large.RunAsync("SELECT sum(g), count(s) FROM m WHERE f = 7", new() { Database = "d", Progress = progress });

        Assert.That(result, Is.EqualTo("m: 0 2 1i"));
        Assert.That(progress.SamplesRead, Is.AtMost(Seconds + 3));
    }

    [Test]
    public async Task Select_ATransformationWithALimit_StopsEarly()
    {
        var progress = new QueryProgress();

        Assert.That(await _large.RunAsync("SELECT difference(f) FROM m LIMIT 1", new() { Database = "d", Progress = progress }), Is.EqualTo("m: 1 1"));
        Assert.That(progress.SamplesRead, Is.InRange(1, Seconds / 4));
    }
}
