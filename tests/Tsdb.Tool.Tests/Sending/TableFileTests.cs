using Tsdb.Embedded;
using Tsdb.Ingest.Importing;
using Tsdb.Tool.Sending;

namespace Tsdb.Tool.Tests.Sending;

public sealed class TableFileTests
{
    [Test]
    public async Task Read_StatedColumnsAndZone_GiveTheLines() =>
        Assert.That((await ReadAsync("time,p\n2024-04-13 14:00,29.92 in", "p:float")).Lines[0], Is.EqualTo("m p=29.92 1713009600000000000"));

    [TestCase("/", "/query?db=d&q=x")]
    [TestCase("/app/api/v2/write?org=o&bucket=b/year", "/app/query?db=b&rp=year&q=x")]
    [TestCase("/app", "/app/query?db=d&q=x")]
    [TestCase("/app/api/v1/import/csv", "/app/query?db=d&q=x")]
    public void Beside_WriteEndpoint_AsksItsDatabase(string write, string query)
    {
        var request = new ImportRequest { Format = ImportFormat.Csv, Database = "d" };

        Assert.That(new WriteAddress(new Uri("http://localhost" + write)).Beside("query", request, ("q", "x")).PathAndQuery, Is.EqualTo(query));
    }

    [Test]
    public async Task Read_TimeInTheFuture_IsNoted() =>
        Assert.That((await ReadAsync("time,v\n2024-01-01,1\n2200-01-01,2")).Notes, Has.One.StartsWith("1 row has a time in the future"));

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
            ["timezone"] = "Europe/Berlin",
        };
        TimeSeriesDatabase database = await TimeSeriesDatabase.OpenTemporaryAsync();
        await using var target = new DirectoryLineTarget(database, new SendStats(), TimeProvider.System);
        var file = new TableFile("m.csv", parameters, [], notes.Add) { Tables = new TargetTables(target) };
        using var bytes = new MemoryStream(System.Text.Encoding.UTF8.GetBytes(table));
        using TextChunk chunk = await file.ReadAsync(bytes, CancellationToken.None).SingleAsync();
        return (System.Text.Encoding.UTF8.GetString(chunk.Text.Span).Split('\n'), notes);
    }
}
