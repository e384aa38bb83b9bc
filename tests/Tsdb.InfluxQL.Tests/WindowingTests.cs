using NodaTime;
using Tsdb.Model.Time;
using Tsdb.Tables.Time;

namespace Tsdb.InfluxQL.Tests;

public sealed class WindowingTests
{
    private const long MinuteNs = 60 * Timestamps.NsPerSecond;

    [TestCase("Europe/Berlin", 2024)]
    [TestCase("Australia/Lord_Howe", 2024)] // changes by 30 minutes
    [TestCase("America/Sao_Paulo", 2017)] // changes at midnight
    [TestCase("Pacific/Apia", 2011)] // skipped a day
    public void Of_AroundClockChanges_PartitionsTime(string zoneName, int year)
    {
        DateTimeZone zone = DateTimeZoneProviders.Tzdb[zoneName];
        IEnumerable<Windowing> windowings =
            from length in new[] { 7, 30, 45, 60, 90, 120, 480, 1440, 10_080 }.Select(minutes => new WindowLength(minutes * MinuteNs)).Append(new(0, 1))
            from offset in new[] { 0, 150, -20 }
            select new Windowing(length, offset * MinuteNs, zone);
        IEnumerable<long> timesNs =
            from period in zone.GetZoneIntervals(Instant.FromUtc(year, 1, 1, 0, 0), Instant.FromUtc(year + 1, 1, 1, 0, 0)).Skip(1)
            from minutes in Enumerable.Range(-12, 25).Select(step => step * 20).Concat([-1500, -1440, -1430, 1430, 1440, 1500])
            select (period.Start.ToUnixTimeSeconds() * Timestamps.NsPerSecond) + (minutes * MinuteNs);

        string[] faults =
        [
            .. from windows in windowings
               from timeNs in timesNs
               let window = windows.Of(timeNs)
               where timeNs < window.StartNs || timeNs >= window.EndNs || windows.Of(window.StartNs) != window || windows.Of(window.EndNs - 1) != window
                   || windows.Of(window.EndNs).StartNs != window.EndNs
               select $"{windows.Length} + {windows.OffsetNs / MinuteNs} min at {Timestamps.ToText(timeNs)}",
        ];

        Assert.That(faults.Take(5), Is.Empty);
    }

    [TestCase("time(1mo)", "m: 1704067200 3, 1706745600 4, 1709251200 null, 1711929600 8")]
    [TestCase("time(3mo)", "m: 1704067200 7, 1711929600 8")]
    [TestCase("time(1y)", "m: 1704067200 15")]
    [TestCase("time(1mo, 14d)", "m: 1702598400 1, 1705276800 2, 1707955200 4, 1710460800 8")]
    [TestCase("time(1mo) tz('Europe/Berlin')", "m: 1704063600 1, 1706742000 2, 1709247600 4, 1711922400 8")]
    public async Task Select_CalendarWindows_StartAtLocalMonths(string windows, string expected)
    {
        // January 2, then the last half hours of January and February, then April 2; all in UTC.
        await using TestDatabase test = await TestDatabase.OpenAsync("m v=1 1704153600\nm v=2 1706743800\nm v=4 1709249400\nm v=8 1712016000");

        Assert.That(await test.RunAsync($"SELECT sum(v) FROM m WHERE time >= '2024-01-01' AND time < '2024-04-03' GROUP BY {windows}"), Is.EqualTo(expected));
    }

    [Test]
    public async Task Select_DifferenceOfMonths_ReadsTheMonthBeforeTheRange()
    {
        await using TestDatabase test = await TestDatabase.OpenAsync("m v=1 1704153600\nm v=5 1709249400");

        Assert.That(
            await test.RunAsync("SELECT difference(last(v)) FROM m WHERE time >= '2024-03-01' - 1mo AND time < '2024-03-01' GROUP BY time(1mo)"),
            Is.EqualTo("m: 1706745600 4"));
    }
}
