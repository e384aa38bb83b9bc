using System.Globalization;
using Tsdb.Import.Tables.Converting;
using Tsdb.Import.Tables.Mapping;

namespace Tsdb.Ingest.Tests.Importing.Tables;

public sealed class RowConverterTests
{
    [TestCase("ts,a,b,c\n1713009600,+0.19%,($4.50),$ (2)", "", "m a=0.19,b=-4.5,c=-2 ")]
    [TestCase("ts,a,b,c\n1713009600,17.4-,(4.5),(4.5)", "b:float", "m a=-17.4,b=-4.5,c=\"(4.5)\" ")]
    [TestCase("ts,ean,v\n1713009600,=\"12\",1\n1713009601,=\"13\",1", "", "m ean=\"12\",v=1 ")]
    [TestCase("ts,p\n1713009600,29.92 in", "p:float", "m p=29.92 ")]
    [TestCase("ts,entry_id,fw,wind,v\n1713009600,7,1.10,NW,1", "", "m entry_id=\"7\",fw=\"1.10\",wind=\"NW\",v=1 ")]
    [TestCase("ts,v,x\n1713009600,1,Logged\n1713009601,2,\n1713009602,3,", "", "m v=1,x=\"Logged\" ")]
    [TestCase("ts,v,x\n1713009600,1,Hubei\n1713009600,2,\n1713009602,3,", "", "m,x=Hubei v=1 ")]
    [TestCase("""{"time":12345,"v":1}""", "time:ignore", "m v=1 ")]
    public async Task Convert_ExportsOfDevicesAndBanks_HaveNumbersInOneSeries(string table, string columns, string line) =>
        Assert.That((await ConvertAsync(table, columns)).Lines[0], Does.StartWith(line));

    [TestCase("01:00 01:30 02:00 02:30 02:00 02:30 03:00", "-60 -30 0 30 60 90 120")]
    [TestCase("04:00 03:00 02:00 02:00 01:00", "180 120 60 0 -60")]
    [TestCase("01:00 01:30 02:30 02:00 02:30 03:00", "-60 -30 30 60 90 120")]
    [TestCase("01:07 02:41 02:05 03:19", "-53 41 65 139")]
    [TestCase("02:00 03:00", "120")]
    [TestCase("01:30 02:00 02:00 02:30 02:30 03:00", "-30 0 60 30 90 120")]
    [TestCase("03:00 02:30 02:30 02:00 02:00 01:30", "120 90 30 60 0 -30")]
    [TestCase("02:10 02:10", "10 70")]
    public async Task Convert_RepeatedHour_IsPlacedOnlyByOrderOrStep(string times, string utcMinutes)
    {
        const long midnightNs = 1_729_987_200_000_000_000;
        string rows = string.Concat(times.Split(' ').Select(time => $"2024-10-27 {time},a,1\n2024-10-27 {time},b,1\n"));

        string[] lines = (await ConvertAsync("time,sensor,v\n" + rows)).Lines;

        IEnumerable<long> minutes = lines.Where(line => line.StartsWith("m,sensor=b", StringComparison.Ordinal))
            .Select(line => (long.Parse(line.Split(' ')[^1], CultureInfo.InvariantCulture) - midnightNs) / 60_000_000_000);
        Assert.That(string.Join(' ', minutes), Is.EqualTo(utcMinutes));
    }

    [TestCase(1_729_989_060, null, "1729989000")]
    [TestCase(1_729_992_660, null, "1729992600")]
    [TestCase(1_800_000_000, "second", "1729992600")]
    [TestCase(1_800_000_000, null, "")]
    public async Task Convert_PostInTheRepeatedHour_IsPlacedByReceiptOrOption(long receivedSeconds, string? hour, string seconds)
    {
        var stated = new Dictionary<string, string?> { ["timezone"] = ConvertedTable.Berlin, ["repeated_hour"] = hour };
        var request = TableRequest.Read(stated.GetValueOrDefault, "m", receivedSeconds * 1_000_000_000);

        ConvertedTable table = await ConvertedTable.OfAsync("""{"time":"2024-10-27 02:30","v":1}"""u8.ToArray(), request);

        Assert.That(string.Concat(table.Lines.Select(line => line["m v=1 ".Length..^9])), Is.EqualTo(seconds));
        Assert.That(table.Errors, Has.Count.EqualTo(1 - table.Lines.Length));
    }

    [Test]
    public async Task Convert_EqualRowsBeyondTheComparedOnes_AreAllKept()
    {
        IEnumerable<string> rows = Enumerable.Range(0, 40).Select(i => $"{1713009600 + (i % 20)},{i}\n");
        TableRequest request = TableRequest.Read(_ => null, "m", ConvertedTable.ReceivedNs) with { ComparedRows = 3 };

        ConvertedTable table = await ConvertedTable.OfAsync(System.Text.Encoding.UTF8.GetBytes("ts,v\n" + string.Concat(rows)), request);

        Assert.That(table.Lines, Is.Unique.And.Exactly(40).Items);
    }

    [TestCase("1 1 2 1", "0 1 0 2", 0)]
    [TestCase("90 80 70 60 50 40 30 20 20", "0 0 0 0 0 0 0 0 1", 0)]
    [TestCase("1 2 3 4 5 6 7 8 1", "0 0 0 0 0 0 0 0 0", 1)]
    public void Add_IdenticalRows_AreNumberedOrCountedAsUncertain(string times, string ordinals, int uncertain)
    {
        var keys = new RepeatedKeys(window: 3, reserveMemory: null);

        Assert.That(string.Join(' ', times.Split(' ').Select(long.Parse).Select(time => keys.Add(tags: 1, time, new PointUse(1, 7)))), Is.EqualTo(ordinals));
        Assert.That(keys.UncertainRows, Is.EqualTo(uncertain));
    }

    [Test]
    public async Task Convert_UnknownTimeFormat_AsksInOneSentence() => Assert.That(
        (await ConvertedTable.OfAsync("time,v\n20240403:0610,1\n")).Questions.Single().Message,
        Does.StartWith("\"20240403:0610\" in line 2, column 1 has an unknown time format.").And.Not.Contain("time_format"));

    [Test]
    public async Task Convert_TimeInTheFuture_IsNoted() =>
        Assert.That((await ConvertAsync("time,v\n2024-01-01,1\n2200-01-01,2")).Notes, Has.One.StartsWith("1 row has a time in the future"));

    [TestCase("ts,v\n1713009600,1\nsoon,2\n1713009601,3,4\n1713009602,\"5\n1713009660,6\n", "3 4 5")]
    [TestCase("{\"ts\":1713009600,\"v\":1}\n{\"ts\":17\n{\"v\":2}\n5\n{\"v\":6,\"ts\":1713009660}", "2 3 4")]
    [TestCase("[\n {\"ts\":1713009600,\n  \"v\":1},\n {\"ts\":1713009660,\"v\":\"6\"},\n", "5")]
    [TestCase("ts,v\n1713009600,1 °C\n1713009601,−2 °F\n1713009660,6\n", "3")]
    public async Task Convert_InvalidRows_AreListedAndOthersKept(string text, string lines)
    {
        ConvertedTable table = await ConvertedTable.OfAsync(text);

        Assert.That(string.Join(' ', table.Errors.Select(error => error.Line)), Is.EqualTo(lines));
        Assert.That(table.Lines, Is.EqualTo(["m v=1 1713009600000000000", "m v=6 1713009660000000000"]));
    }

    private static Task<ConvertedTable> ConvertAsync(string table, string columns = "") =>
        ConvertedTable.OfAsync(table, ("columns", columns), ("timezone", ConvertedTable.Berlin));
}
