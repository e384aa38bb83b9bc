using Tsdb.Ingest.Importing;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Ingest.Tests.Testing;

namespace Tsdb.Ingest.Tests.Importing.Tables;

/// <summary>What surrounds the rows of a file, and that tables and series read it alike.</summary>
public sealed class TableLayoutTests
{
    private const string Noon = "1713009600000000000";
    private const string Later = "1713009660000000000";
    private const string Rows = "time;v\n2024-04-13 12:00Z;1,5\n2024-04-13 12:01Z;2\n";

    [TestCase("Logger 7;\nSerial;1234\ntime;v\nTS;Deg C\n;Avg\n2024-04-13 12:00Z;1,5\n2024-04-13 12:01Z;2\n", "time:time,v:metric")]
    [TestCase("time,v\nTS,mm\n2024-04-13 12:00Z,1.5\ntime,v\nTS,mm\n2024-04-13 12:01Z,2\n", "time:time,v:metric")]
    [TestCase("time,In,\n,v,rh\n2024-04-13 12:00Z,1.5,\ntime,In,\n,v,rh\n2024-04-13 12:01Z,2,\n", "time:time,In v:metric:v", "in_v")]
    [TestCase("Time GMT+02:00,v\n2024-04-13 14:00,1.5\n2024-04-13 14:01,2\n", "1:time,2:metric:v")]
    [TestCase("Time (UTC-5),v\n2024-04-13 07:00,1.5\n2024-04-13 07:01,2\n", "Time (UTC-5):time,v:metric")]
    [TestCase("time;v\n1713009600;1,5%\n1713009660;2 %\n1713009720;---\n1713009780;#DIV/0!\n", "time:time,v:metric")]
    [TestCase("time,v\n1713009600,$1.50\n1713009660,$2\n", "time:time,v:metric")]
    [TestCase("Serial;7\n\"Main meter\n" + Rows, "time:time,v:metric")]
    [TestCase(Rows + "Total;3,5\n\nLegend\n1;estimated\n© 2024 Office\n", "time:time,v:metric")]
    public async Task Read_AsTableAndAsSeries_GivesTheSameValues(string text, string format, string field = "v")
    {
        ConvertedTable table = await ConvertedTable.OfAsync(text);
        Assert.That(table.Lines, Is.EqualTo([$"m {field}=1.5 {Noon}", $"m {field}=2 {Later}"]));
        Assert.That(table.Errors, Is.Empty);
        foreach (string columns in (string[])[format, "1:time,2:metric:v"])
        {
            using var fixture = new ImportFixture();
            Assert.That(WriteSeries(fixture, text, columns).Message, Is.Empty);
            Assert.That(fixture.Appender.Samples, Is.EqualTo([$"v 1.5@{Noon}", $"v 2@{Later}"]));
        }
    }

    [TestCase("Year,Month,Day,Hour,v\n2024,4,13,12,1\n", "year:time,month:time,day:time,hour:time,v:metric")]
    [TestCase("time,v\n2024-04-13 12:00,1\n", "time:time,v:metric")]
    [TestCase("time,w,v\nv,time,w\n1,1713009600,5\n", "time:time,v:metric")]
    public void Read_AsSeries_FollowsTheHeaderAndElseUtc(string text, string columns)
    {
        using var fixture = new ImportFixture();
        Assert.That(WriteSeries(fixture, text, columns).Message, Is.Empty);
        Assert.That(fixture.Appender.Samples, Is.EqualTo([$"v 1@{Noon}"]));
    }

    [TestCase("Summe;3,5\n", "")]
    [TestCase("\nYhteensä;3,5\n", "")]
    [TestCase("Source: the office, 2024-05-01\n* provisional;\n\"Note\" b\n(2 rows)\n", "")]
    [TestCase("Exported;2024-05-01;by;me\n", "")]
    [TestCase("2024-04-1", "4")]
    [TestCase("2024-13-45 12:00Z;3\nTotal;6,5\n", "4")]
    [TestCase(";3\n", "4")]
    [TestCase("soon;3\n", "4")]
    [TestCase("\n2024-04-13 12:02Z;3;4\n", "5")]
    [TestCase("Total;3,5\n2024-04-13 12:02Z;3\n", "4")]
    public async Task Read_LinesBelowTheRows_AreRejectedOnlyIfTheyMayBeRows(string below, string rejectedLines)
    {
        using var fixture = new ImportFixture();

        ConvertedTable table = await ConvertedTable.OfAsync(Rows + below);
        WriteReport series = WriteSeries(fixture, Rows + below, "time:time,v:metric");

        Assert.That(string.Join(' ', table.Errors.Select(error => error.Line)), Is.EqualTo(rejectedLines));
        Assert.That(table.Plan.Rows!.Outcome.RejectedRows, Is.EqualTo(table.Errors.Count));
        Assert.That(string.Join(' ', series.Errors.Select(error => error.Line)), Is.EqualTo(rejectedLines));
    }

    [TestCase("time,v,\n1713009600,1,\n1713009660,2,\n", "v=1", "v=2")]
    [TestCase("time,v,\n1713009600,1,5\n1713009660,2,6\n", "v=1,column_3=5", "v=2,column_3=6")]
    [TestCase("time,v,,\n1713009600,1,,\n1713009660,2,6,\n", "v=1", "v=2,column_3=6")]
    [TestCase("time,v,\n1713009600,1,5\ntime,v,\n1713009660,2,6\n", "v=1,column_3=5", "v=2,column_3=6")]
    public async Task Read_UnnamedLastColumn_IsKeptIfItHasValues(string text, string first, string second) =>
        Assert.That((await ConvertedTable.OfAsync(text)).Lines, Is.EqualTo([$"m {first} {Noon}", $"m {second} {Later}"]));

    [Test]
    public async Task Read_DescriptionsBelowTheHeader_AreSkipped()
    {
        ConvertedTable table = await ConvertedTable.OfAsync(
            ",v\nUnit,000\nSeries Start,2024-04-13\nNo. Obs,2\nSeries ID,A84L\n2024-04-13 12:00Z,1.5\n2024-04-13 12:01Z,2\n");

        Assert.That(table.Lines, Is.EqualTo([$"m v=1.5 {Noon}", $"m v=2 {Later}"]));
        Assert.That(table.Notes, Is.EqualTo(["4 title rows were skipped."]));
    }

    [Test]
    public async Task Read_DescriptionThatCouldBeARow_IsRejectedAsSuch()
    {
        ConvertedTable table = await ConvertedTable.OfAsync("time,v\nUnit,mm\nCount,2\n2024-01-01,1.5\n2024-02-01,2.5\n");

        Assert.That(table.Lines, Has.Length.EqualTo(2));
        Assert.That(table.Errors.Single().Reason, Does.StartWith("\"Count\" is no time; if the row only describes the columns"));
    }

    [Test]
    public async Task Read_Footer_IsNoted() =>
        Assert.That((await ConvertedTable.OfAsync(Rows + "Total;3,5\n© Office\n")).Notes, Has.One.Match("below the rows.*line 4"));

    [TestCase("Day;00:00-00:15;00:15-00:30;00:30-00:45\n13.04.2024;1,5;2;3\n14.04.2024;1;2;3\n", "00:00-00:15")]
    [TestCase("Meter;7\nDay;00:00;01:00;02:00;Total\n2024-04-13;1;2;3;6\n2024-04-14;1;2;3;6\n", "00:00")]
    [TestCase("Region,2024-01,2024-02\nNorth,1,2\nSouth,3,4\n", "2024-01")]
    [TestCase("Region,Jan,Feb,March\nNorth,1,2,3\nSouth,3,4,5\n", "Jan")]
    [TestCase("Country,2021,2022,2023\nPeru,1,2,3\nChile,3,4,5\n", "2021")]
    [TestCase("Region,2024-Q1,2024-Q2,2024-Q3\nNorth,1,2,3\nSouth,3,4,5\n", "2024-Q1")]
    public void Read_TimesAcrossTheColumns_IsRefusedByName(string text, string first) => Assert.That(
        () => ConvertedTable.OfAsync(text),
        Throws.TypeOf<MalformedMessageException>().With.Message.Contains($"times across its columns, such as \"{first}\""));

    [TestCase("Year,Jan,Feb,Mar\n2023,1,2,3\n2024,4,5,6\n")]
    [TestCase("Period,2024-04-13,2024-04-14\ndate,a,b\n2024-04-13,1,2\n2024-04-14,3,4\n")]
    [TestCase("date,2001,2002,2003\n2024-04-13,1,2,3\n2024-04-14,3,4,5\n")]
    public async Task Read_TimeInEachRow_IsNotTakenForTimesAcross(string text) =>
        Assert.That((await ConvertedTable.OfAsync(text)).Lines, Has.Length.EqualTo(2));

    [TestCase("""{"columns":["v"],"index":[1713009600000,1713009660000],"data":[[1],[2]]}""", "v=1", "v=2")]
    [TestCase("""{"columns":["v",7],"index":["2024-04-13T12:00:00.000Z","2024-04-13T12:01:00.000Z"],"data":[[1,null],[2,3]]}""", "v=1", "v=2,7=3")]
    [TestCase("""{"name":"v","index":[1713009600000,1713009660000],"data":[1,2]}""", "v=1", "v=2")]
    [TestCase("""{"columns":["v","time"],"index":[0,1],"data":[[1,1713009600000],[2,1713009660000]]}""", "index=0,v=1", "index=1,v=2")]
    [TestCase("""{"columns":["v","time"],"data":[[1,1713009600000],[2,1713009660000]]}""", "v=1", "v=2")]
    public async Task Read_SplitFrameOfPandas_GivesItsRows(string json, string first, string second) =>
        Assert.That((await ConvertedTable.OfAsync(json)).Lines, Is.EqualTo([$"m {first} {Noon}", $"m {second} {Later}"]));

    private static WriteReport WriteSeries(ImportFixture fixture, string text, string columns) =>
        fixture.Write(text, ImportFixture.Request(ImportFormat.Csv, $"format={columns}"));
}
