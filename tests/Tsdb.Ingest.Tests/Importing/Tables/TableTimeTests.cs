using System.Globalization;
using Tsdb.Import.Tables.Mapping;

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
    [TestCase("date", "2025-W10|2025-W53|2026W01", "03-02 23:00|12-28 23:00")]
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
    [TestCase("Kalenderwoche,Saison", "2011-W22,2010/11|2011-W40,2011/12|2012-W40,2012/13", "kalenderwoche:time")]
    [TestCase("Kalenderwoche,Saison", "2011-W22,2010/11|2011-W23,2010/11", "kalenderwoche:time")]
    [TestCase("datetime,tz_cd", "2024-07-01 12:00,EDT", "-04:00")]
    [TestCase("datetime,tz_cd", "2024-01-01 12:00,EST|2024-07-01 12:00,EDT", "America/New_York")]
    [TestCase("datetime,col", "2024-01-01 12:00,CST|2024-07-01 12:00,CST", "-06:00")]
    [TestCase("datetime,country", "2024-01-01 12:00,EST", "Europe/Prague")]
    [TestCase("All times are UTC\ntime", "2024-07-01 12:00", "UTC")]
    [TestCase("# Time zone: Asia/Tokyo\ntime", "2024-07-01 12:00", "Asia/Tokyo")]
    [TestCase("Export time 2024-07-02 08:00 UTC\ntime", "2024-07-01 12:00", "Europe/Prague")]
    [TestCase("Interval,GMTIntervalEnd", "01/13/2024 01:00:00,01/13/2024 07:00:00", "gmtinterval_end:time")]
    [TestCase("time,endUtc", "2024-01-13 01:00,2024-01-13 07:00", "end_utc:time")]
    [TestCase("local,iso", "2024-01-13 01:00,2024-01-13T07:00Z", "iso:time")]
    [TestCase("date,HHMM", "2024-01-01,0000|2024-01-01,0015", "yyyy-M-d HHmm Europe/Prague")]
    [TestCase("date,Uhrzeit", "2024-01-01,0000|2024-01-01,0015", "yyyy-M-d HHmm Europe/Prague")]
    [TestCase("date,HHMM", "20240101,0000|20240101,0015", "yyyyMMdd HHmm Europe/Prague")]
    [TestCase("year,month,day,hhmm", "2024,1,1,0000|2024,1,1,0015", "yyyy M d HHmm Europe/Prague")]
    [TestCase("Datum,Zeit", "20240101,00:00|20240101,00:15", "datum:time,zeit:time yyyyMMdd H:mm Europe/Prague")]
    public async Task Suggest_InPrague_FitsTheHeaderAndTheRows(string header, string times, string answers)
    {
        TableRequest request = TableRequest.Read(_ => null, "m", ConvertedTable.ReceivedNs) with { LikelyZones = ["Europe/Prague"] };

        ConvertedTable table = await ConvertedTable.OfAsync(System.Text.Encoding.UTF8.GetBytes(Csv(header, times)), request);

        Assert.That(string.Join(' ', table.Plan.Suggestions.Single().Answers.Select(answer => answer.Value)), Is.EqualTo(answers));
    }

    [TestCase("date", "2010/11|2011/12", "\"2010/11\" in line 2, column 1 is a season of two years, not a month.")]
    [TestCase("Saison", "2010/11|2011/12", "saison may have seasons of two years, not months.")]
    [TestCase("part", "2010/11|2010/12|A/1|B/2|C/3|2010/10|2010/13|2010/14|2010/15", "No column was recognized as the time.")]
    [TestCase("date", "2024-01-01|x|y", "2 of 3 rows have no valid time in date, so that may not be the time. \"x\" in column 1 is not a valid time.")]
    [TestCase("time", "10:00|10:15", "\"10:00\" in line 2, column 1 is a time of day, which needs a column with the date.")]
    [TestCase("clock", "10:00|10:15", "clock has times of day, which need a column with the date.")]
    [TestCase("time", "soon|later", "Line 2: \"soon\" in column 1 is not a valid time.")]
    [TestCase("time", "2024-01-01 10:00 CST|2024-01-01 11:00 CST", "it has the zone abbreviation CST in place of an offset such as +01:00.")]
    [TestCase("time,tz", "2024-01-01 10:00,EST|2024-01-01 11:00,PST", "has no time zone, and the column tz says EST and PST.")]
    public async Task Convert_NoUsableTime_NamesTheCauseAndOffersNoChoice(string header, string times, string cause)
    {
        ConvertedTable table = await ConvertedTable.OfAsync(Csv(header, times));

        Assert.That(table.Questions.Single().Message, Does.EndWith(cause));
        Assert.That(table.Questions.Single().Choices, Is.Empty);
    }

    [TestCase("date,station", "2024-01-01,0000|2024-01-01,0015")]
    [TestCase("date,step", "2024-01-01,0010|2024-01-01,0020")]
    [TestCase("date,time_of_max", "2024-01-01,0930|2024-01-02,1015")]
    public async Task Convert_CodesLikeTimesOfDay_LeaveTheDateAlone(string header, string rows) =>
        Assert.That((await ConvertedTable.OfAsync(Csv(header, rows))).Plan.Rows!.Mapping.Columns.TimeKeys, Is.EqualTo(["date"]));

    [TestCase("-05:00", "time,tz_cd", "2024-07-01 12:00,EDT", "asks -04:00")]
    [TestCase("-05:00", "time,tz_cd", "2024-07-01 12:00,EST", "07-01 17:00")]
    [TestCase("America/New_York", "time,tz_cd", "2024-07-01 12:00,EDT|2024-12-01 12:00,EST", "07-01 16:00|12-01 17:00")]
    [TestCase("America/New_York", "time,tz_cd", "2024-01-01 12:00,EST|2024-07-01 12:00,EST|2024-12-01 12:00,EST", "asks -05:00")]
    [TestCase("America/Anchorage", "time,tz_cd", "2024-07-01 12:00,AKDT", "07-01 20:00")]
    [TestCase("-05:00", "time,tz_cd", "2024-07-01T12:00Z,EDT", "07-01 12:00")]
    [TestCase("-05:00", "All times are UTC\ntime", "2024-07-01 12:00", "asks UTC")]
    public async Task Convert_SavedZone_AppliesUnlessTheFileContradictsIt(string saved, string header, string rows, string result)
    {
        ConvertedTable table = await ConvertAfterAsync(saved, Csv(header, rows));

        Assert.That(table.Questions is [] ? TimesOf(table) : $"asks {table.Plan.Suggestions.Single().Answers.Single().Value}", Is.EqualTo(result));
    }

    [Test]
    public async Task Convert_OtherZoneAfterTheFirstRows_Asks()
    {
        string rows = string.Concat(Enumerable.Repeat("2024-01-01 12:00,EST|", 30_000)) + "2024-07-01 12:00,EDT";

        Assert.That((await ConvertAfterAsync("-05:00", Csv("time,tz", rows))).Questions.Single().Choices, Is.EqualTo(["America/New_York"]));
    }

    private static async Task<ConvertedTable> ConvertAfterAsync(string savedZone, string csv)
    {
        var table = new ConvertedTable.EmptyTable();
        TableRequest request = TableRequest.Read(_ => null, "m", ConvertedTable.ReceivedNs);
        await ConvertedTable.OfAsync("time,v\n2024-01-01 12:00,1\n"u8.ToArray(), request.With("timezone", savedZone), table);
        return await ConvertedTable.OfAsync(System.Text.Encoding.UTF8.GetBytes(csv), request, table);
    }

    private static string Csv(string header, string times) => $"{header},v\n{string.Concat(times.Split('|').Select((time, i) => $"{time},{i}\n"))}";

    private static string TimesOf(ConvertedTable table) => string.Join('|', table.Lines.Select(line => DateTime.UnixEpoch
        .AddTicks(long.Parse(line.Split(' ')[^1], CultureInfo.InvariantCulture) / TimeSpan.NanosecondsPerTick)
        .ToString("MM-dd HH:mm:ss.FFF", CultureInfo.InvariantCulture)).Select(time => time.EndsWith(":00", StringComparison.Ordinal) ? time[..^3] : time));
}
