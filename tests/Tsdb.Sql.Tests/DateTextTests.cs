using System.Globalization;
using Tsdb.Testing.Samples;

namespace Tsdb.Sql.Tests;

/// <summary>Strings that are times, such as the date fields of records, are in the order of their instants.</summary>
public sealed class DateTextTests
{
    // By bytes, their order is 4, 3, 2, 1.
    private const string Lines = """
        m,id=a at="2026-01-01T12:00:09+02:00",due="2026-01-01T10:00:10Z",n=1i 1
        m,id=a at="2026-01-01T10:00:10Z",due="2026-01-01T10:00:10.000Z",n=2i 2
        m,id=b at="2026-01-01T10:00:10.5Z",due="2026-01-01T10:00:10Z",n=3i 3
        m,id=b at="2026-01-01T06:00:00-05:00",due="2026-01-01T10:00:10Z",n=4i 4
        """;

    [TestCase("SELECT n FROM m ORDER BY at", "1i, 2i, 3i, 4i")]
    [TestCase("SELECT n FROM m ORDER BY at DESC LIMIT 2", "4i, 3i")]
    [TestCase("SELECT min(at), max(at) FROM m", "2026-01-01T12:00:09+02:00 2026-01-01T06:00:00-05:00")]
    [TestCase("SELECT selector_max(at, time)['value'] FROM m WHERE n < 4", "2026-01-01T10:00:10.5Z")]
    [TestCase("SELECT last_value(n ORDER BY at) FROM m GROUP BY id ORDER BY id", "2i, 4i")]
    [TestCase("SELECT DISTINCT ON (id) n FROM m ORDER BY id, at", "1i, 3i")]
    [TestCase("SELECT lag(n) OVER (ORDER BY at) + 0 FROM m WHERE n > 2 ORDER BY 1 LIMIT 1", "3i")]
    [TestCase("SELECT greatest(at, due) FROM m WHERE n = 3", "2026-01-01T10:00:10.5Z")]
    [TestCase("SELECT n FROM m WHERE at > due ORDER BY n", "3i, 4i")]
    [TestCase("SELECT n FROM m WHERE at <= due ORDER BY n", "1i, 2i")]
    [TestCase("SELECT n FROM m WHERE at > '2026-01-01T10:00:10Z' ORDER BY n", "3i, 4i")]
    [TestCase("SELECT n FROM m WHERE at BETWEEN '2026-01-01 10:00:10' AND '2026-01-01 10:30' ORDER BY n", "2i, 3i")]
    [TestCase("SELECT n FROM m WHERE at = '2026-01-01T11:00:00.000Z'", "4i")]
    [TestCase("SELECT n FROM m WHERE at IN ('2026-01-01T10:00:09Z', 'never')", "1i")]
    [TestCase("SELECT count(DISTINCT due) FROM m", "2i")]
    public async Task Query_OfDateFields_ComparesTimes(string query, string expected)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(Lines);
        for (int round = 0; round < 2; round++)
        {
            foreach (SqlRequest mode in TestDatabase.Modes)
            {
                Assert.That(test.Query(query, mode).ToString(), Is.EqualTo(expected), TestDatabase.NameOf(mode));
            }

            await test.Database.CompactAsync(CancellationToken.None);
        }
    }

    [Test]
    public async Task Sort_RandomTimesAmongOtherText_OrdersEachKindAndAgreesWithLimit()
    {
        var random = new Random(TestSize.Seed);
        string[] others = ["", "2026", "never", "2026-13-45T10:00:10+01:00", "0001-01-01T00:00:00+01:00", "2026-01-01T10:00:10.Z", "2026-01-01T10:00:10 01:00"];
        DateTimeOffset[] times = [.. Enumerable.Range(0, 300).Select(_ => AnyTime(random))];
        string[] texts = [.. times.Select(TextOf), .. others];
        await using TestDatabase test = await TestDatabase.OpenAsync(string.Concat(texts.Select((text, i) => $"m s=\"{text}\",n={i}i {i}\n")));

        foreach (SqlRequest mode in TestDatabase.Modes)
        {
            int[] sorted = Numbers("SELECT n FROM m ORDER BY s, n");

            Assert.That(sorted.Where(n => n < times.Length).Select(n => times[n]), Is.EqualTo(times.Order()));
            Assert.That(sorted.Where(n => n >= times.Length).Select(n => texts[n]), Is.EqualTo(others.Order(StringComparer.Ordinal)));
            Assert.That(Numbers("SELECT n FROM m ORDER BY s DESC, n DESC LIMIT 200"), Is.EqualTo(sorted.Reverse().Take(200)));

            int[] Numbers(string query) =>
                [.. test.Query(query, mode).ToString().Split(", ").Select(cell => int.Parse(cell.TrimEnd('i'), CultureInfo.InvariantCulture))];
        }
    }

    // A few instants around the end of a year, in several zones; some are in the first year, like a property that was never set.
    private static DateTimeOffset AnyTime(Random random) =>
        new DateTimeOffset(random.Next(9) == 0 ? 1 : 2025, 12, 31, 23, 59, 58, TimeSpan.Zero)
            .AddTicks(random.Next(4) * (long)Math.Pow(10, random.Next(12)))
            .ToOffset(TimeSpan.FromMinutes(random.Next(2) * random.Next(-28, 29) * 30));

    private static string TextOf(DateTimeOffset time) =>
        time.ToString("yyyy-MM-dd'T'HH:mm:ss.FFFFFFFK", CultureInfo.InvariantCulture).Replace("+00:00", "Z", StringComparison.Ordinal);
}
