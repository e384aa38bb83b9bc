using Tsdb.Ingest.Importing.Lines;
using Tsdb.Ingest.Importing.Tables.Mapping;
using Tsdb.Ingest.Importing.Tables.Sources;
using Tsdb.Tool.Sending;

namespace Tsdb.Tool.Tests.Sending;

public sealed class TableFileTests
{
    [Test]
    public async Task Read_StatedColumnsAndZone_GiveTheLines() =>
        Assert.That((await ReadAsync("time,p\n2024-04-13 14:00,29.92 in", "p:float")).Lines[0], Is.EqualTo("m p=29.92 1713009600000000000"));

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
