namespace Tsdb.Server.Tests.Endpoints.Influx;

public sealed class DuplicatesTests
{
    private const string Trades = "m,a=x p=1,s=\"u\" 5\nm,a=x p=2,s=\"v\" 5\nm,a=x p=3,s=\"w\" 5\n";
    private const string KeptTrades = "m,a=x p=1,s=\"u\" 5000000\nm,a=x p=2,s=\"v\" 5000001\nm,a=x p=3,s=\"w\" 5000002";

    private RunningServer _server = null!;
    private int _databases;

    [OneTimeSetUp]
    public async Task StartAsync() => _server = await RunningServer.StartAsync();

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCase("/write?precision=ms&db=", Trades, "m,a=x p=3,s=\"w\" 5000000")]
    [TestCase("/write?duplicates=overwrite&precision=ms&db=", Trades, "m,a=x p=3,s=\"w\" 5000000")]
    [TestCase("/write?duplicates=keep&precision=ms&db=", Trades, KeptTrades)]
    [TestCase("/api/v2/write?duplicates=keep&precision=ms&bucket=", Trades, KeptTrades)]
    [TestCase("/api/v3/write_lp?duplicates=keep&precision=ms&accept_partial=false&db=", Trades, KeptTrades)]
    [TestCase("/write?duplicates=keep&db=", "m p=1 5\nm p=2 5\nm q=3 6\nm p=4 7\nm p=5 7", "m p=1 5\nm q=3 6\nm p=4 7\nm p=2 8\nm p=5 9")]
    [TestCase("/write?duplicates=keep&db=", "m p=1 5\nm p=2,q=2 5", "m p=1 5\nm p=2,q=2 6")]
    [TestCase("/write?duplicates=keep&db=", "m p=1 5\nm p=2 5\nm q=1 5\nm q=2 5", "m p=1,q=1 5\nm p=2 6\nm q=2 7")]
    [TestCase("/write?duplicates=keep&db=", "m,a=x,b=y p=1 5\nm,a=z p=2 5\nm,b=y,a=x p=3 5", "m,a=x,b=y p=1 5\nm,a=x,b=y p=3 6\nm,a=z p=2 5")]
    [TestCase("/write?duplicates=keep&db=", "m n=9007199254740993i 5\nm n=9007199254740995i 5", "m n=9007199254740993i 5\nm n=9007199254740995i 6")]
    [TestCase("/api/v1/import/csv?duplicates=keep&db=", "m|measurement,n|long,at|dateTime\nm,1,5\nm,2,5\n", "m n=1i 5\nm n=2i 6")]
    public async Task Write_EqualTimesTwice_StoresEachRowOnce(string path, string text, string expected)
    {
        string database = $"d{Interlocked.Increment(ref _databases)}";

        Response[] responses = [await _server.WriteAsync(path + database, text), await _server.WriteAsync(path + database, text)];

        Assert.That(responses.Select(response => (response.Status, response.Text)), Is.All.EqualTo((204, "")));
        Assert.That(await ExportAsync(database), Is.EquivalentTo(expected.Split('\n')));
    }

    [TestCase("?", """{"metric":{"__name__":"json"},"values":[1,2,3],"timestamps":[5,5,5]}""", "json", "[1,2,3]", "[0,1,2]")]
    [TestCase("/prometheus?", "text 1 5\ntext 2 5\n", "text", "[1,2]", "[0,1]")]
    [TestCase("/csv?format=t:time,a:metric:csv_a,b:metric:csv_b&", "t,a,b\n5,1,1\n5,2,\n5,3,3\n", "csv_b", "[1,3]", "[0,1]")]
    public async Task Import_EqualTimes_GetSuccessiveNanoseconds(string path, string text, string metric, string values, string nanos)
    {
        Response import = await _server.WriteAsync($"/api/v1/import{path}precision=ms&duplicates=keep", text);

        Response export = await _server.GetAsync($"/api/v1/export?lossless=true&match[]={metric}");
        Assert.That((import.Status, import.Text), Is.EqualTo((204, "")));
        Assert.That((export.Json.GetProperty("values").GetRawText(), export.Json.GetProperty("nanos").GetRawText()), Is.EqualTo((values, nanos)));
    }

    [Test]
    public async Task Write_LinesWithoutTimestamps_AreAllKept()
    {
        Response written = await _server.WriteAsync("/write?duplicates=keep&db=untimed", "m p=1\nnonsense\nm p=2\nm p=3");

        Assert.That(written.Text, Does.Contain("3 samples written; line 2"));
        Assert.That((await ExportAsync("untimed")).Select(line => line[..5]), Is.EqualTo(new[] { "m p=1", "m p=2", "m p=3" }));
    }

    [Test]
    public async Task Write_EqualRequestsWithoutTimestampsInOneHour_AreAllKept()
    {
        await _server.WriteAsync("/write?duplicates=keep&precision=h&db=hourly", "m p=1");
        await _server.WriteAsync("/write?duplicates=keep&precision=h&db=hourly", "m p=1");

        Assert.That(await ExportAsync("hourly"), Has.Exactly(2).Items);
    }

    [Test]
    public async Task Write_LinesOfMqttMessages_MayReturnToAnEarlierState()
    {
        await _server.WriteAsync("/write?duplicates=mqtt_lines:keep&db=door", "m p=1 5\nm p=2 5");
        await _server.WriteAsync("/write?duplicates=mqtt_lines:keep&db=door", "m p=1 5\nm p=2 5 #d");

        Assert.That(await ExportAsync("door"), Is.EqualTo(["m p=1 5", "m p=2 6", "m p=1 7"]));
    }

    [Test]
    public async Task Write_BodyOfConsecutiveTimes_KeepsEveryRow()
    {
        string text = string.Concat(Enumerable.Range(0, 40_000).Select(i => $"m a=1 {i % 20_000}\n"));

        Assert.That((await _server.WriteAsync("/write?duplicates=keep&db=large", text)).Status, Is.EqualTo(204));
        Assert.That(await _server.RowsAsync("SELECT count(a) FROM m", "large"), Is.EqualTo("[[0,40000]]"));
    }

    [TestCase("/write?duplicates=all&db=", "m p=1 5\n", 1, 400, "overwrite, reject or keep")]
    [TestCase("/api/v1/import/csv?duplicates=all&db=", "m p=1 5\n", 1, 400, "overwrite, reject or keep")]
    [TestCase("/write?duplicates=keep&db=", "m p=1 9223372036854775806\n", 2, 422, "9223372036854775807")]
    public async Task Write_RowsThatCannotBeKept_WritesNothing(string path, string line, int count, int status, string message)
    {
        string database = $"d{Interlocked.Increment(ref _databases)}";

        Response written = await _server.WriteAsync(path + database, string.Concat(Enumerable.Repeat(line, count)));

        Assert.That((written.Status, written.Text.Contains(message, StringComparison.Ordinal)), Is.EqualTo((status, true)), written.Text);
        Assert.That((await _server.GetAsync($"/api/v1/export?match[]={{db='{database}'}}")).Text, Is.Empty);
    }

    private async Task<IEnumerable<string>> ExportAsync(string database) =>
        (await _server.GetAsync($"/api/v1/export?format=lp&db={database}")).Text.Split('\n').Where(line => line.StartsWith('m'));
}
