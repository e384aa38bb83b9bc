using System.Globalization;
using Tsdb.Ingest.Importing.Tables.Mapping;

namespace Tsdb.Ingest.Tests.Importing.Tables;

public sealed class TableTimeTests
{
    [TestCase("date,time", "2025-03-01,23:00|2025-03-01,24:00", "03-01 22:00|03-01 23:00")]
    [TestCase("time", "2025-03-31T24:00:00+02:00|31.03.2025 24:00", "03-31 22:00|03-31 22:00")]
    [TestCase("time", "2025-03-24 23:00|2025-03-24 24:30|2025-03-24 24:00|2025-03-24 24:00:01", "03-24 22:00|03-24 23:00")]
    [TestCase("date,hour", "2025-03-01,08:00-09:00|2025-03-01,09:00-10:00", "03-01 07:00|03-01 08:00")]
    [TestCase("date,slot", "2025-03-01,00:00 - 01:00|2025-03-01,23:00 – 24:00", "02-28 23:00|03-01 22:00")]
    [TestCase("time", "2025-03-30 01:30-01:45|2025-03-30 01:45-03:00|2025-03-30 03:00-03:15", "03-30 00:30|03-30 00:45|03-30 01:00")]
    [TestCase("time", "2025-03-01 00:00-06:00|2025-03-01 06:00-22:00", "02-28 23:00|03-01 05:00")]
    [TestCase("mtu", "13.03.2025 00:00 - 13.03.2025 01:00|13.03.2025 23:00 - 14.03.2025 00:00", "03-12 23:00|03-13 22:00")]
    [TestCase("date", "2025-Q2|Q3 2025", "03-31 22:00|06-30 22:00")]
    [TestCase("time", "2025-03-01 04:00-05:00|2025-03-01 04:30-05:00", "03-01 09:00|03-01 09:30")]
    [TestCase("time", "2025-03-08 00:00-05:00|2025-03-10 00:00-04:00", "03-08 05:00|03-10 04:00")]
    [TestCase("time", "2025-03-01T08:00-09:00|2025-03-01T09:00-10:00", "03-01 17:00|03-01 19:00")]
    public async Task Convert_EndOfDayIntervalsAndOffsets_HaveTheirTimes(string header, string times, string utc)
    {
        ConvertedTable table = await ConvertedTable.OfAsync(Csv(header, times), ("timezone", ConvertedTable.Berlin));

        Assert.That(TimesOf(table), Is.EqualTo(utc));
    }

    [TestCase("time", "2025030123|2025030124", "yyyyMMddHH", "03-01 23:00|03-02 00:00")]
    [TestCase("time", "45717.04167|45717.5", "excel", "03-01 01:00|03-01 12:00")]
    [TestCase("time", "2025-03-01 08:00-09:00", "interval", "03-01 08:00")]
    public async Task Convert_StatedFormat_HasItsTimes(string header, string times, string format, string utc) =>
        Assert.That(TimesOf(await ConvertedTable.OfAsync(Csv(header, times), ("timezone", "UTC"), ("time_format", format))), Is.EqualTo(utc));

    [TestCase("W. Europe Standard Time")]
    [TestCase("europe/berlin")]
    [TestCase("CET")]
    public async Task Convert_OtherNameOfAZone_HasItsRules(string zone) =>
        Assert.That(TimesOf(await ConvertedTable.OfAsync(Csv("time", "2025-07-01 12:00"), ("timezone", zone))), Is.EqualTo("07-01 10:00"));

    [Test]
    public async Task Convert_OneIntervalOrOffset_Asks() => Assert.That(
        (await ConvertedTable.OfAsync(Csv("date,hour", "2025-03-01,08:00-09:00"))).Questions.Single().Choices, Is.EqualTo(["interval", "rfc3339"]));

    [TestCase("Time (CET/CEST)", "2024-07-01 12:00", "Europe/Berlin")]
    [TestCase("Time (GMT/BST)", "2024-07-01 12:00", "Europe/London")]
    [TestCase("Time (CET)", "2024-10-27 01:00|2024-10-27 02:00|2024-10-27 03:00", "+01:00")]
    [TestCase("Time (CET)", "2024-10-27 01:00|2024-10-27 02:00|2024-10-27 02:00|2024-10-27 03:00", "Europe/Berlin")]
    [TestCase("time", "2024-03-31 00:00|2024-03-31 01:00|2024-03-31 03:00", "Europe/Prague")]
    [TestCase("time", "2024-03-31 00:00|2024-03-31 01:00|2024-03-31 02:00|2024-03-31 03:00", "+01:00")]
    [TestCase("Datum", "45717|45718", "datum:time excel")]
    [TestCase("period", "2024-Q1|2024-Q2", "period:time")]
    [TestCase("period", "2024-01-01 - 2024-01-31|2024-02-01 - 2024-02-29", "period:time")]
    public async Task Suggest_InPrague_FitsTheHeaderAndTheRows(string header, string times, string answers)
    {
        TableRequest request = TableRequest.Read(_ => null, "m", ConvertedTable.ReceivedNs) with { LikelyZones = ["Europe/Prague"] };

        ConvertedTable table = await ConvertedTable.OfAsync(System.Text.Encoding.UTF8.GetBytes(Csv(header, times)), request);

        Assert.That(string.Join(' ', table.Plan.Suggestions.Single().Answers.Select(answer => answer.Value)), Is.EqualTo(answers));
    }

    private static string Csv(string header, string times) => $"{header},v\n{string.Concat(times.Split('|').Select((time, i) => $"{time},{i}\n"))}";

    private static string TimesOf(ConvertedTable table) => string.Join('|', table.Lines.Select(line => DateTime.UnixEpoch
        .AddTicks(long.Parse(line.Split(' ')[^1], CultureInfo.InvariantCulture) / TimeSpan.NanosecondsPerTick)
        .ToString("MM-dd HH:mm:ss.FFF", CultureInfo.InvariantCulture)).Select(time => time.EndsWith(":00", StringComparison.Ordinal) ? time[..^3] : time));
}
