using System.Globalization;
using Tsdb.Ingest.Importing.Lines;
using Tsdb.Ingest.Importing.Tables.Mapping;
using Tsdb.Ingest.Importing.Tables.Sources;
using Tsdb.Tool.Sending;

namespace Tsdb.Tool.Tests.Sending;

public sealed class TableFileTests
{
    [TestCase("ts,a,b,c\n1713009600,+0.19%,($4.50),$ (2)", "", "m a=0.19,b=-4.5,c=-2 ")]
    [TestCase("ts,a,b,c\n1713009600,17.4-,(4.5),(4.5)", "b:float", "m a=-17.4,b=-4.5,c=\"(4.5)\" ")]
    [TestCase("ts,p\n1713009600,29.92 in", "p:float", "m p=29.92 ")]
    [TestCase("ts,entry_id,fw,wind,v\n1713009600,7,1.10,NW,1", "", "m entry_id=\"7\",fw=\"1.10\",wind=\"NW\",v=1 ")]
    [TestCase("ts,v,x\n1713009600,1,Logged\n1713009601,2,\n1713009602,3,", "", "m v=1,x=\"Logged\" ")]
    [TestCase("ts,v,x\n1713009600,1,Hubei\n1713009600,2,\n1713009602,3,", "", "m,x=Hubei v=1 ")]
    [TestCase("""{"time":12345,"v":1}""", "time:ignore", "m v=1 ")]
    public async Task Read_ExportsOfDevicesAndBanks_HaveNumbersInOneSeries(string table, string columns, string line) =>
        Assert.That((await ReadAsync(table, columns)).Lines[0], Does.StartWith(line));

    [TestCase("01:00 01:30 02:00 02:30 02:00 02:30 03:00", "-60 -30 0 30 60 90 120")]
    [TestCase("04:00 03:00 02:00 02:00 01:00", "180 120 60 0 -60")]
    [TestCase("01:00 01:30 02:30 02:00 02:30 03:00", "-60 -30 120")]
    [TestCase("02:00 03:00", "120")]
    public async Task Read_RepeatedHour_IsPlacedOnlyByTheStep(string times, string utcMinutes)
    {
        const long midnightNs = 1_729_987_200_000_000_000;
        string rows = string.Concat(times.Split(' ').Select(time => $"2024-10-27 {time},a,1\n2024-10-27 {time},b,1\n"));

        (string[] lines, _) = await ReadAsync("time,sensor,v\n" + rows);

        IEnumerable<long> minutes = lines.Where(line => line.StartsWith("m,sensor=b", StringComparison.Ordinal))
            .Select(line => (long.Parse(line.Split(' ')[^1], CultureInfo.InvariantCulture) - midnightNs) / 60_000_000_000);
        Assert.That(string.Join(' ', minutes), Is.EqualTo(utcMinutes));
    }

    [TestCase("/", "/query?db=d&q=x")]
    [TestCase("/app/api/v2/write?org=o&bucket=b/year", "/app/query?db=b&q=x")]
    public void ForQuery_WriteEndpoint_AsksItsDatabase(string write, string query) =>
        Assert.That(new WriteAddress(new Uri("http://localhost" + write)).ForQuery("d", "x").PathAndQuery, Is.EqualTo(query));

    [Test]
    public async Task Read_TimeInTheFuture_IsNoted() =>
        Assert.That((await ReadAsync("time,v\n2024-01-01,1\n2200-01-01,2")).Notes, Has.One.Match("in the future.*: 1$"));

    [TestCase("Date,Hour,v\n2024-03-14,1,5\n2024-03-14,2,6", "yyyy-M-d H")]
    [TestCase("""{"time":12345,"v":1}""", "time:ignore")]
    public async Task Read_UnreadableTime_NamesTheRemedy(string table, string remedy) =>
        Assert.That((await Assert.ThrowsAsync<IOException>(() => ReadAsync(table)))!.Message, Does.Contain(remedy));

    private static async Task<(string[] Lines, List<string> Notes)> ReadAsync(string table, string columns = "")
    {
        var notes = new List<string>();
        var parameters = new Dictionary<string, string>
        {
            ["columns"] = columns,
            ["timezone"] = OperatingSystem.IsWindows() ? "W. Europe Standard Time" : "Europe/Berlin",
        };
        var file = new TableFile("m.csv", parameters, [], notes.Add);
        TableRequest request = file.CreateRequest();
        using var bytes = new MemoryStream(System.Text.Encoding.UTF8.GetBytes(table));
        await using ImportText text = await PlainText.OpenAsync(bytes, null, CancellationToken.None);
        using TextChunk chunk = await file.ReadAsync(request, TableSource.Open(text, request.Import), again: null, CancellationToken.None).SingleAsync();
        return (System.Text.Encoding.UTF8.GetString(chunk.Text.Span).Split('\n'), notes);
    }
}
