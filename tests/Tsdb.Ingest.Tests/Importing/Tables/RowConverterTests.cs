using System.Globalization;

namespace Tsdb.Ingest.Tests.Importing.Tables;

public sealed class RowConverterTests
{
    [TestCase("ts,a,b,c\n1713009600,+0.19%,($4.50),$ (2)", "", "m a=0.19,b=-4.5,c=-2 ")]
    [TestCase("ts,a,b,c\n1713009600,17.4-,(4.5),(4.5)", "b:float", "m a=-17.4,b=-4.5,c=\"(4.5)\" ")]
    [TestCase("ts,p\n1713009600,29.92 in", "p:float", "m p=29.92 ")]
    [TestCase("ts,entry_id,fw,wind,v\n1713009600,7,1.10,NW,1", "", "m entry_id=\"7\",fw=\"1.10\",wind=\"NW\",v=1 ")]
    [TestCase("ts,v,x\n1713009600,1,Logged\n1713009601,2,\n1713009602,3,", "", "m v=1,x=\"Logged\" ")]
    [TestCase("ts,v,x\n1713009600,1,Hubei\n1713009600,2,\n1713009602,3,", "", "m,x=Hubei v=1 ")]
    [TestCase("""{"time":12345,"v":1}""", "time:ignore", "m v=1 ")]
    public async Task Convert_ExportsOfDevicesAndBanks_HaveNumbersInOneSeries(string table, string columns, string line) =>
        Assert.That((await ConvertAsync(table, columns)).Lines[0], Does.StartWith(line));

    [TestCase("01:00 01:30 02:00 02:30 02:00 02:30 03:00", "-60 -30 0 30 60 90 120")]
    [TestCase("04:00 03:00 02:00 02:00 01:00", "180 120 60 0 -60")]
    [TestCase("01:00 01:30 02:30 02:00 02:30 03:00", "-60 -30 120")]
    [TestCase("02:00 03:00", "120")]
    public async Task Convert_RepeatedHour_IsPlacedOnlyByTheStep(string times, string utcMinutes)
    {
        const long midnightNs = 1_729_987_200_000_000_000;
        string rows = string.Concat(times.Split(' ').Select(time => $"2024-10-27 {time},a,1\n2024-10-27 {time},b,1\n"));

        string[] lines = (await ConvertAsync("time,sensor,v\n" + rows)).Lines;

        IEnumerable<long> minutes = lines.Where(line => line.StartsWith("m,sensor=b", StringComparison.Ordinal))
            .Select(line => (long.Parse(line.Split(' ')[^1], CultureInfo.InvariantCulture) - midnightNs) / 60_000_000_000);
        Assert.That(string.Join(' ', minutes), Is.EqualTo(utcMinutes));
    }

    [Test]
    public async Task Convert_TimeInTheFuture_IsNoted() =>
        Assert.That((await ConvertAsync("time,v\n2024-01-01,1\n2200-01-01,2")).Converter.Notes(), Has.One.Match("in the future.*: 1$"));

    [TestCase("ts,v\n1713009600,1\nsoon,2\n1713009601,3,4\n1713009602,\"5\n1713009660,6\n", "3 4 5")]
    [TestCase("{\"ts\":1713009600,\"v\":1}\n{\"ts\":17\n{\"v\":2}\n5\n{\"v\":6,\"ts\":1713009660}", "2 3 4")]
    [TestCase("[\n {\"ts\":1713009600,\n  \"v\":1},\n {\"ts\":1713009660,\"v\":\"6\"},\n", "5")]
    [TestCase("ts,v\n1713009600,1 °C\n1713009601,−2 °F\n1713009660,6\n", "3")]
    public async Task Convert_InvalidRows_AreListedAndOthersKept(string text, string lines)
    {
        ConvertedTable table = await ConvertedTable.OfAsync(text);

        Assert.That(string.Join(' ', table.Converter.Errors.Select(error => error.Line)), Is.EqualTo(lines));
        Assert.That(table.Lines, Is.EqualTo(["m v=1 1713009600000000000", "m v=6 1713009660000000000"]));
    }

    private static Task<ConvertedTable> ConvertAsync(string table, string columns = "") =>
        ConvertedTable.OfAsync(table, ("columns", columns), ("timezone", OperatingSystem.IsWindows() ? "W. Europe Standard Time" : "Europe/Berlin"));
}
