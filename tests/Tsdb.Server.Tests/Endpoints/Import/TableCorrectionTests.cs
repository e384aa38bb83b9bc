using System.Text.Json;

namespace Tsdb.Server.Tests.Endpoints.Import;

/// <summary>What an import says about the stored rows, how it replaces them, and the mapping that it leaves.</summary>
public sealed class TableCorrectionTests
{
    private const string First = "time,sensor,lane,v\n1970-01-02 00:00,a,1,1\n1970-01-02 01:00,a,1,2\n";
    private const string Right = "22,a,1 23,a,2";

    private RunningServer _server = null!;

    private static string Table => $"db=d{TestContext.CurrentContext.Test.ID}&measurement=m";

    private static string Mapping => $"/api/v1/import/table/mapping?{Table}";

    [OneTimeSetUp]
    public async Task StartAsync() => _server = await RunningServer.StartAsync();

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCase("/preview?", 200, "24,a,1 25,a,2")]
    [TestCase("?dry_run=true&replace=true&", 200, "24,a,1 25,a,2")]
    [TestCase("?if_empty=true&", 409, "24,a,1 25,a,2")]
    [TestCase("?duplicates=overwrite&", 200, "24,a,1 25,a,9")]
    public async Task Import_SecondLoggersFile_SaysWhatIsStoredAndWhatChanges(string mode, int status, string rows)
    {
        await PostAsync(First, "timezone=UTC");

        Response response = await _server.WriteAsync($"/api/v1/import/table{mode}{Table}", First.Replace("1,2", "1,9", StringComparison.Ordinal));

        Assert.That(response.Status, Is.EqualTo(status), response.Text);
        Assert.That(
            response.Json.GetProperty("stored").GetRawText(),
            Is.EqualTo("""{"rows":2,"minTimeMs":86400000,"maxTimeMs":90000000,"changedValues":1,"exact":true}"""));
        Assert.That(await RowsAsync(), Is.EqualTo(rows));
    }

    [TestCase("timezone=UTC")]
    [TestCase("timezone=%2B02:00&columns=sensor:string")]
    [TestCase("timezone=-09:00&columns=lane:tag")]
    [TestCase("timezone=UTC&time_format=yyyy-dd-MM HH:mm")]
    public async Task Replace_EarlierMistake_LeavesEachRowOnceAndOtherRowsAlone(string mistake)
    {
        await PostAsync("time,sensor,v\n1970-01-01T23:00:00Z,b,7\n", "");
        await PostAsync("time,sensor,v\n1970-01-03T00:00:00Z,a,8\n", "");
        await PostAsync(First, mistake);

        for (int i = 0; i < 2; i++)
        {
            await PostAsync(First, "replace=true&timezone=%2B02:00&columns=sensor:tag,lane:field&time_format=yyyy-MM-dd HH:mm");
            Assert.That(await RowsAsync(), Is.EqualTo($"{Right} 23,b,7 48,a,8"));
        }
    }

    [TestCase(2)]
    [TestCase(1500)]
    public async Task Replace_OtherCombinationsOfItsTags_AreKept(int sensors)
    {
        await PostAsync("time,site,sensor,v\n1970-01-02T00:00:00Z,x1,s0,7\n1970-01-02T00:00:00Z,x0,other,8\n", "");
        string file = "time,site,sensor,v\n" + string.Concat(Enumerable.Range(0, sensors).Select(i => $"1970-01-02 0{i % 2}:00,x{i % 2},s{i},0\n"));
        await PostAsync(file, "timezone=UTC");

        JsonElement report = await PostAsync(file, "replace=true&timezone=-00:30");

        Assert.That(report.GetProperty("stored").GetProperty("rows").GetInt32(), Is.EqualTo(sensors));
        Assert.That((await QueryAsync("SELECT count(v), sum(v) FROM m")).Text, Does.Contain($",{sensors + 2},15]"));
    }

    [Test]
    public async Task Replace_SwappedDayAndMonth_KeepsThePostsBetweenItsRows()
    {
        const string file = "day,sensor,v\n02/01/1970,a,1\n03/01/1970,a,2\n";
        await PostAsync(file, "date_order=mdy");
        await PostAsync("""{"day":"1970-02-10","sensor":"a","v":7}""", "");

        await PostAsync(file, "date_order=dmy&replace=true");

        Assert.That(await RowsAsync(), Is.EqualTo("24,a,1 48,a,2 960,a,7"));
    }

    [Test]
    public async Task Replace_ByADamagedFile_ChangesNothing()
    {
        await PostAsync(First + "1970-01-02 02:00,a,1,3\n", "timezone=%2B02:00");

        Response response = await _server.WriteAsync(
            $"/api/v1/import/table?{Table}&replace=true", "time,sensor,v\n1970-01-02 00:00,a,5\n1970-01-02 01:00,a,6,6\n1970-01-02 02:00,a,7\n");

        Assert.That(response.Text, Does.Contain("nothing was changed. Line 3"));
        Assert.That(await RowsAsync(), Is.EqualTo($"{Right} 24,a,3"));
    }

    [Test]
    public async Task Replace_SameBytesWithAnExtraLabel_AreAnotherFile()
    {
        await PostAsync(First, "timezone=%2B02:00");
        await PostAsync(First, "timezone=UTC&extra_label=logger=b");

        await PostAsync(First, "replace=true&timezone=%2B02:00");

        Assert.That(await RowsAsync(), Is.EqualTo($"{Right} 24,a,1 25,a,2"));
    }

    [TestCase("", "")]
    [TestCase("", "db=tsdb")]
    [TestCase("db=tsdb", "")]
    [TestCase("db=years&rp=year", "db=years&rp=year")]
    public async Task Replace_DatabaseUnderEitherName_HasEachRowOnce(string first, string second)
    {
        string table = $"m{TestContext.CurrentContext.Test.ID.Replace('-', '_')}";
        await _server.WriteAsync($"/api/v1/import/table?{first}&measurement={table}&timezone=UTC&replace=true", First);

        await _server.WriteAsync($"/api/v1/import/table?{second}&measurement={table}&timezone=-05:00&replace=true", First);

        Response rows = await _server.GetAsync($"/query?{(second is "" ? "db=tsdb" : second)}&epoch=h&q=SELECT v FROM {table}");
        Assert.That(rows.Text, Does.Contain("[[29,1],[30,2]]"));
    }

    [Test]
    public async Task Replace_FieldBecomesATag_HidesItOnlyWhileRowsHaveIt()
    {
        string second = First.Replace("01-02", "01-03", StringComparison.Ordinal);
        await PostAsync(First, "timezone=UTC&columns=sensor:string");
        await PostAsync(second, "");

        Assert.That((await PostAsync(First, "columns=sensor:tag&replace=true")).GetRawText(), Does.Contain("hides the tag"));
        Assert.That((await PostAsync(second, "replace=true")).GetRawText(), Does.Not.Contain("hides the tag"));

        Assert.That((await QueryAsync("SELECT count(v) FROM m WHERE sensor = 'a'")).Text, Does.Contain(",4]"));
    }

    [Test]
    public async Task Replace_ShiftedIntoAnotherFile_KeepsItsRowsAndSaysSo()
    {
        await PostAsync("time,sensor,v\n1970-01-02T00:30:00Z,a,7\n1970-01-02T05:00:00Z,a,8\n", "");
        await PostAsync(First, "timezone=UTC");

        JsonElement report = await PostAsync(First, "replace=true&timezone=%2B02:00");

        Assert.That(await RowsAsync(), Is.EqualTo($"{Right} 24,a,7 25,a,2 29,a,8"));
        Assert.That(report.GetProperty("notes").GetRawText(), Does.Contain("replace that file too"));
    }

    [Test]
    public async Task Import_LaterFile_FollowsTheMappingUntilTheTableIsDropped()
    {
        const string later = "lane,v,time,sensor\n2,5,1970-01-02 09:00,a\n";
        await PostAsync(First, "timezone=%2B02:00&columns=lane:ignore");

        await PostAsync(later, "");
        Assert.That((await QueryAsync("SELECT lane FROM m")).Text, Does.Contain("[[31,2]]"), "a column is ignored only in its own file");
        Assert.That(await RowsAsync(), Is.EqualTo($"{Right} 31,a,5"));

        await QueryAsync("DROP MEASUREMENT m");
        Assert.That((await _server.WriteAsync($"/api/v1/import/table?{Table}", later)).Text, Does.Contain("has no time zone"));
    }

    [Test]
    public async Task Import_OneFileWithAnotherNotation_DoesNotChangeTheMapping()
    {
        await PostAsync("day,sensor,v\n13/01/1970,a,1.5\n", "");

        Assert.That((await PostAsync("day,sensor,v\n01/14/1970,a,2\n", "")).GetRawText(), Does.Contain("read with date_order=mdy, unlike"));
        await PostAsync("day,sensor,v\n02/01/1970,a,3\n", "");

        Assert.That(await RowsAsync(), Is.EqualTo("24,a,3 288,a,1.5 312,a,2"));
        Assert.That((await _server.WriteAsync($"/api/v1/import/table?{Table}", "day;v\n03/01/1970;1,234\n")).Text, Does.Contain("Specify decimal="));
    }

    [Test]
    public async Task Put_StaleOrInvalidMapping_ChangesNothing()
    {
        Response empty = await _server.GetAsync(Mapping);
        await PostAsync(First, "timezone=UTC");
        Response saved = await _server.GetAsync(Mapping);

        Assert.That(await PutAsync(empty.Text, empty), Is.EqualTo(412));
        Assert.That(await PutAsync(saved.Text.Replace("\"tag\"", "\"tog\"", StringComparison.Ordinal), saved), Is.EqualTo(400));
        Assert.That((await _server.GetAsync(Mapping)).Text, Is.EqualTo(saved.Text));
        Assert.That(await PutAsync(saved.Text.Replace("UTC", "+02:00", StringComparison.Ordinal), saved), Is.EqualTo(204));
        await PostAsync(First, "replace=true");
        Assert.That(await RowsAsync(), Is.EqualTo(Right));
    }

    [Test]
    public async Task Import_ConcurrentPostsWithSimilarNames_GiveEachItsColumn()
    {
        string[] names = ["p+", "p-", "p*", "p/", "p#", "p!"];

        // Many posts, so that one compares its row after another has stored the same column.
        names = [.. names.SelectMany(_ => names, (first, second) => first + second[1..])];
        await Task.WhenAll(names.Select((name, i) => PostAsync($$"""{"ts":1713009600,"{{name}}":{{i}}}""", "")));

        Response row = await QueryAsync("SELECT * FROM m");
        IEnumerable<JsonElement> cells = row.Json.GetProperty("results")[0].GetProperty("series")[0].GetProperty("values")[0].EnumerateArray();
        Assert.That(cells.Skip(1).Select(cell => cell.GetInt32()), Is.EquivalentTo(Enumerable.Range(0, names.Length)));
    }

    [Test]
    public async Task Import_WriteToken_NeitherReplacesNorLearnsOfStoredRows()
    {
        await using RunningServer server = await RunningServer.StartAsync();
        await server.WriteAsync($"/api/v1/import/table?{Table}&timezone=UTC", First);
        server.AllowFirstToken();
        await UseTokenAsync("name=root&allow=read,write,admin");
        await UseTokenAsync("name=device&allow=write");

        Assert.That((await server.WriteAsync($"/api/v1/import/table?{Table}&replace=true", First)).Status, Is.EqualTo(403));
        Assert.That((await server.WriteAsync($"/api/v1/import/table?{Table}&if_empty=true", First)).Status, Is.EqualTo(409));
        Response added = await server.WriteAsync($"/api/v1/import/table?{Table}", First);
        Assert.That(added.Text, Does.Contain("\"success\"").And.Contain("needs the read permission").And.Not.Contain("changedValues"));

        async Task UseTokenAsync(string parameters) => server.Client.DefaultRequestHeaders.Authorization =
            new("Bearer", (await server.PostFormAsync($"/api/v1/admin/tokens?{parameters}")).Data.GetProperty("secret").GetString());
    }

    [Test]
    public async Task Import_MoreEqualRowsThanItsMemoryCanCompare_WritesNone()
    {
        await using RunningServer server = await RunningServer.StartAsync(("Http:MaxTotalRequestBytes", "40MiB"));
        IEnumerable<string> rows = Enumerable.Range(0, 600_000).Select(i => $"{1713009600 + (i % 300_000)},{i}\n");

        Response response = await server.WriteAsync($"/api/v1/import/table?{Table}", "ts,v\n" + string.Concat(rows));

        Assert.That(response.Status, Is.EqualTo(413), response.Text);
        Assert.That((await server.GetAsync("/api/v1/label/__name__/values")).Data.GetArrayLength(), Is.Zero);
    }

    private async Task<JsonElement> PostAsync(string table, string options)
    {
        Response response = await _server.WriteAsync($"/api/v1/import/table?{Table}&{options}", table);
        Assert.That(response.Status, Is.EqualTo(200), response.Text);
        return response.Json;
    }

    private async Task<int> PutAsync(string json, Response read)
    {
        using var request = new HttpRequestMessage(HttpMethod.Put, Mapping) { Content = new StringContent(json) };
        request.Headers.IfMatch.Add(read.Headers.ETag!);
        return (await Response.OfAsync(await _server.Client.SendAsync(request))).Status;
    }

    private Task<Response> QueryAsync(string statement) => _server.PostFormAsync($"/query?{Table.Split('&')[0]}&epoch=h", ("q", statement));

    // The hour since 1970, the sensor and the value of each row.
    private async Task<string> RowsAsync()
    {
        JsonElement result = (await QueryAsync("SELECT sensor::tag, v FROM m")).Json.GetProperty("results")[0];
        return string.Join(' ', result.GetProperty("series")[0].GetProperty("values").EnumerateArray().Select(row => string.Join(',', row.EnumerateArray())));
    }
}
