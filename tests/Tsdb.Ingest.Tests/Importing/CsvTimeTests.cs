using System.Globalization;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Ingest.Tests.Testing;
using Tsdb.Model.Time;

namespace Tsdb.Ingest.Tests.Importing;

public sealed class CsvTimeTests
{
    private const string Columns = "format=at:time,v:metric&";

    [TestCase("1712124000")]
    [TestCase("1712124000000")]
    [TestCase("1712124000000.0")]
    [TestCase("1712124000000000")]
    [TestCase("1.712124e+09")]
    [TestCase("2024-04-03T06:00:00Z", "timezone=Asia/Tokyo")]
    [TestCase("2024-04-03T08:00:00+02:00", "timezone=Asia/Tokyo")]
    [TestCase("2024-04-03 08:00:00+02")]
    [TestCase("2024-04-03 06:00:00 UTC", "timezone=Asia/Tokyo")]
    [TestCase("2024-04-03 06:00:00 +0000 UTC")]
    [TestCase("2024/4/3 6:00")]
    [TestCase("2024.04.03 06:00")]
    [TestCase("2024. 04. 03. 06:00")]
    [TestCase("2024年4月3日 06:00")]
    [TestCase("2024-04-03t06:00:00z", "timezone=Asia/Tokyo")]
    [TestCase("06:00 2024-04-03")]
    [TestCase("20240403T060000Z")]
    [TestCase("3 Apr 2024 06:00")]
    [TestCase("03-Apr-2024 06:00:00")]
    [TestCase("Wed, 03 Apr 2024 06:00:00 GMT", "timezone=Asia/Tokyo")]
    [TestCase("April 3, 2024 6:00\u202FAM")]
    [TestCase("03.04.2024, 06:00", "date_order=dmy")]
    [TestCase("4/3/2024 1:00:00 PM", "date_order=mdy&timezone=+07:00")]
    [TestCase("03.04.24 06.00", "time_format=dd.MM.yy HH.mm")]
    [TestCase("2024040306", "time_format=yyyyMMddHH")]
    [TestCase("03/04/2024 08:00:00.000 +0200", "time_format=custom:02/01/2006 15:04:05.000 -0700")]
    [TestCase("2024-04-03T06:00:00Z", "time_format=custom:2006-01-02T15:04:05Z&timezone=Asia/Tokyo")]
    [TestCase("Apr 3, 24 1:00PM", "time_format=Jan 2, 06 3:04PM&timezone=UTC+7")]
    [TestCase("2024-04-03 01:00", "timezone=America/Chicago")]
    [TestCase("2024-04-03 11:30", "timezone= 05:30")]
    [TestCase("2024-04-03", "timezone=-06")]
    [TestCase("2024-04-02 24:00", "timezone=-06")]
    [TestCase("2024-04-03 06:00-06:15")]
    [TestCase("2024-04-03 06:00 - 07:00")]
    [TestCase("2024-04-03 01:00-05:00")]
    [TestCase("45385.25", "time_format=excel")]
    public void Write_Spelling_IsTheSameInstant(string cell, string query = "") =>
        Assert.That(Read(query, cell), Is.EqualTo((long[])[1_712_124_000_000_000_000]));

    [TestCase("1700000000123456789", "", 1_700_000_000_123_456_789)]
    [TestCase("1700000000,123456789", "", 1_700_000_000_123_456_789)]
    [TestCase("2023-11-14T22:13:20.123456789Z", "", 1_700_000_000_123_456_789)]
    [TestCase("14.11.23 22:13:20,5", "time_format=dd.MM.yy HH:mm:ss,fff", 1_700_000_000_500_000_000)]
    [TestCase("1969-12-31 23:59:59.25", "", -750_000_000)]
    [TestCase("631152000", "precision=s", 631_152_000_000_000_000)]
    [TestCase("631152000000000", "time_format=unix_us", 631_152_000_000_000_000)]
    public void Write_Time_IsExact(string cell, string query, long expectedNs) => Assert.That(Read(query, cell), Is.EqualTo((long[])[expectedNs]));

    [TestCase("13.04.2024", "2024-04-03")]
    [TestCase("04/13/2024", "2024-03-04")]
    public void Write_DayAbove12InALaterRow_DeterminesTheOrder(string later, string expected) =>
        Assert.That(Read("", "03.04.2024", later), Is.EqualTo((long[])[Utc(expected), Utc("2024-04-13")]));

    [TestCase("03.04.2024 06:00", "04.04.2024 06:00")]
    [TestCase("13/04/2024", "04/13/2024")]
    public void Write_OrderNotShown_RejectsTheFile(string first, string second) => Assert.That(
        () => Read("", first, second), Throws.TypeOf<MalformedMessageException>().With.Message.Contains("line 2").And.Message.Contains("date_order=dmy"));

    [Test]
    public void Write_DateAndTimeInTwoColumns_AreJoined()
    {
        using var fixture = new ImportFixture();
        fixture.Write("hour;day;v\n06:30;13.04.2024;1\n", ImportFixture.Request(ImportFormat.Csv, "format=day:time,hour:time,v:metric"));
        Assert.That(fixture.Appender.Appended.Single().Sample.TimestampNs, Is.EqualTo(Utc("2024-04-13 06:30")));
    }

    [TestCase("Europe/Berlin", "2024-03-31 01:59", "2024-03-31 00:59")]
    [TestCase("Europe/Berlin", "2024-03-31 03:00", "2024-03-31 01:00")]
    [TestCase("Europe/Berlin", "2024-10-27 01:59", "2024-10-26 23:59")]
    [TestCase("Europe/Berlin", "2024-10-27 03:00", "2024-10-27 02:00")]
    [TestCase("Europe/Dublin", "2024-07-01 12:00", "2024-07-01 11:00")]
    [TestCase("Australia/Sydney", "2024-01-01 12:00", "2024-01-01 01:00")]
    public void Write_LocalTime_GetsTheOffsetOfItsInstant(string zone, string local, string utc) =>
        Assert.That(Read($"timezone={zone}", local), Is.EqualTo((long[])[Utc(utc)]));

    [TestCase("01:30 02:00 02:30 02:00 02:30 03:00", "-30 0 30 60 90 120")]
    [TestCase("03:00 02:30 02:00 02:30 02:00 01:30", "120 90 60 30 0 -30")]
    [TestCase("01:30 02:00 02:00 02:30 02:30 03:00", "-30 0 60 30 90 120")]
    [TestCase("02:30 03:00 03:30", "90 120 150")]
    public void Write_RepeatedHour_IsPlacedByTheRowsOfEachSeries(string times, string utcMinutes)
    {
        using var fixture = new ImportFixture();
        string rows = string.Concat(times.Split(' ').Zip(utcMinutes.Split(' '), (time, v) => $"2024-10-27 {time},a,{v}\n2024-10-27 {time},b,{v}\n"));

        WriteReport report = fixture.Write(rows, ImportFixture.Request(ImportFormat.Csv, "format=1:time,2:label:l,3:metric:v&timezone=Europe/Berlin"));

        Assert.That((report.Message, report.WrittenLines), Is.EqualTo(("", rows.Count(character => character == '\n'))));
        Assert.That(
            fixture.Appender.Appended.Select(entry => (entry.Sample.TimestampNs - Utc("2024-10-27")) / 60e9),
            Is.EqualTo(fixture.Appender.Appended.Select(entry => entry.Sample.Value)));
    }

    [TestCase("2024-03-31 02:30", "timezone=Europe/Berlin", "does not exist in Europe/Berlin")]
    [TestCase("2024-10-27 02:00", "timezone=Europe/Berlin", "add +02:00 to the first and +01:00 to the second")]
    [TestCase("2014-10-26 01:30", "timezone=Europe/Moscow", "occurs twice")]
    [TestCase("04/13/2024", "date_order=dmy", "with the day first")]
    [TestCase("2024-04-03", "time_format=dd.MM.yyyy", "does not match the time format dd.MM.yyyy")]
    [TestCase("06:00", "", "time_format")]
    [TestCase("06:00", "", "it has no date")]
    [TestCase("03/04/24", "", "4-digit year")]
    [TestCase("Apr 3 06:00:00 +0100", "", "4-digit year")]
    [TestCase("06:00 03.04.2024", "", "time_format")]
    [TestCase("2024-13-04", "", "time_format")]
    [TestCase("2024-04-03-06", "", "time_format")]
    [TestCase("2024-04-03 06:00 CET", "", "time_format")]
    [TestCase("0001-01-01T00:00:00Z", "timezone=Asia/Tokyo", "between the years")]
    [TestCase("45385.25", "", "spreadsheet")]
    [TestCase("20240403", "", "time_format")]
    [TestCase("2024040306", "", "time_format=yyyyMMddHH")]
    [TestCase("631152000", "", "precision=s")]
    [TestCase("1.71212E+12", "", "rounded by a spreadsheet")]
    public void Write_UncertainTime_IsRejected(string cell, string query, string reason)
    {
        using var fixture = new ImportFixture();
        WriteReport report = fixture.Write($"at;v\n{cell};1\n", ImportFixture.Request(ImportFormat.Csv, Columns + query));
        Assert.That(fixture.Appender.Samples, Is.Empty);
        Assert.That(report.Message, Does.Contain(reason));
    }

    [TestCase("time_format=dd.mm.yyyy")]
    [TestCase("time_format=dd.MM.yyyy hh:mm")]
    [TestCase("time_format=DD.MM.YYYY")]
    [TestCase("time_format=dd.MM. HH:mm")]
    [TestCase("time_format=%d.%m.%Y")]
    [TestCase("time_format=2006-01-02 15:04 MST")]
    [TestCase("timezone=Europe")]
    [TestCase("timezone=+15:00")]
    [TestCase("date_order=ymd")]
    [TestCase("delimiter=\"")]
    [TestCase("encoding=klingon")]
    public void Read_InvalidParameter_IsNamed(string query) => Assert.That(
        () => ImportFixture.Request(ImportFormat.Csv, query),
        Throws.TypeOf<MalformedMessageException>().With.Message.StartsWith($"The parameter {query.Split('=')[0]} is"));

    private static long Utc(string text) =>
        Timestamps.FromDateTimeOffset(DateTimeOffset.Parse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal));

    private static long[] Read(string query, params string[] cells)
    {
        using var fixture = new ImportFixture();
        string text = "at;v\n" + string.Concat(cells.Select(cell => cell + ";1\n"));
        WriteReport report = fixture.Write(text, ImportFixture.Request(ImportFormat.Csv, Columns + query));
        Assert.That(report.Message, Is.Empty);
        return [.. fixture.Appender.Appended.Select(entry => entry.Sample.TimestampNs)];
    }
}
