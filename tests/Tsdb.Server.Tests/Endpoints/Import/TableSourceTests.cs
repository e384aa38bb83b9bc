using System.Globalization;
using System.Text.Json;
using Tsdb.Testing.Samples;

namespace Tsdb.Server.Tests.Endpoints.Import;

/// <summary>No guess loses a row: sources with equal times, corrections, and what an earlier file leaves for later ones.</summary>
public sealed class TableSourceTests
{
    private const long Noon = 1_713_009_600;

    private RunningServer _server = null!;
    private int _tables;
    private string _table = "";

    [OneTimeSetUp]
    public async Task StartAsync() => _server = await RunningServer.StartAsync();

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [SetUp]
    public void UseNewTable() => _table = $"m{++_tables}";

    // Requests are separated by blanks, and rows by slashes. @ and # are two times, and a body that starts with a quote is the rest of a post at @.
    [TestCase("'k':'n','v':1 'k':'s','v':1 'k':'n','v':3", "n,3 s,1")]
    [TestCase("'k':'n','v':1 'k':'s','v':2 'k':'s','v':3 'k':'e','v':4", "n,1 s,3 e,4")]
    [TestCase("'k':1,'v':1.5 'k':2,'v':2.5 'k':2,'v':3.5 'k':1,'v':4.5", "1,4.5 2,3.5")]
    [TestCase("'v':4,'k':1 'v':4,'k':2 'v':4,'k':2", "1,4 2,4")]
    [TestCase("'k':0.5,'v':1.5 'k':1.5,'v':2.5 'k':1.5,'v':3.5", "0.5,1.5 1.5,3.5")]
    [TestCase("ts,k,v/@,0.5,0/#,0.5,1 ts,k,v/@,1.5,0/#,1.5,2 ts,k,v/@,1.5,0.9", "0.5,0 1.5,0.9 0.5,1 1.5,2")]
    [TestCase("'site':'a','k':'n','v':1 'site':'a','k':'s','v':2", "n,1 s,2")]
    [TestCase("'j':'a','k':'n','v':1 'j':'b','k':'s','v':2 'j':'b','k':'n','v':3", "n,1 s,2 n,3")]
    [TestCase("'k':1,'v':1 'k':2,'v':1", "1,1 2,1")]
    [TestCase("'sensor':'a','k':1,'v':1 'sensor':'a','k':2,'v':2", "1,1 2,2")]
    [TestCase("'v':1.5,'k':1 'v':2.5,'k':2", "1,1.5 2,2.5")]
    [TestCase("'v':1.5,'k':1 'v':1.5,'k':2", "1,1.5 2,1.5")]
    [TestCase("'state':'Ohio','k':1.5,'v':1.5 'state':'Utah','k':1.5,'v':1.5", "1.5,1.5 1.5,1.5")]
    [TestCase("ts,k,v/@,1,0/#,1,2 ts,k,v/@,2,0/#,2,3", "1,0 2,0 1,2 2,3")]
    [TestCase("ts,k,v/@,0.5,1/#,0.5,2 ts,k,v/@,1.5,3/#,1.5,4", "0.5,1 1.5,3 0.5,2 1.5,4")]
    [TestCase("ts,k,v/@,n,1/#,n,2 ts,k,v/@,s,0/#,s,5 ts,k,v/@,s,0/#,s,0", "n,1 s,0 n,2 s,0")]
    [TestCase("ts,k,v/@,n,1/#,n,2 ts,k,v/@,s,3/#,s,5 ts,k,v/@,n,0/#,n,0", "n,0 s,3 n,0 s,5")]
    [TestCase("ts,k,v/@,1,1/#,1,2 ts,k,v/@,2,0/#,2,5 ts,k,v/@,2,0/#,2,0", "1,1 2,0 1,2 2,0")]
    [TestCase("ts,v,k/@,1,1/#,2,1 ts,v,k/@,0,2/#,5,2 ts,v,k/@,0,2/#,0,2", "1,1 2,0 1,2 2,0")]
    [TestCase("ts,k,v/@,1,1/#,2,2 ts,k,v/@,0,1/#,0,2", "0,1 0,2")]
    [TestCase("ts,j,v,k/@,a,1,1/#,a,2,1 ts,j,v,k/@,b,3,1/#,b,4,1 ts,j,v,k/@,b,5,2/#,b,6,2", "1,1 1,3 2,5 1,2 1,4 2,6")]
    [TestCase("'v':'on','k':1 'v':'on','k':2", "1,on 2,on")]
    [TestCase("'v':1.5,'k':'n','w':1.5 'v':2.5,'k':'s','w':2.5 'v':3.5,'k':'s','w':2.5", "n,1.5 s,3.5")]
    [TestCase("ts,k,v/@,n,1/#,n,2 ts,k,v/@,s,3/#,s,4 ts,k,v/@,s,3/#,s,5", "n,1 s,3 n,2 s,5")]
    [TestCase("ts,v,k/@,1,7/#,2,7 ts,v,k/@,3,8/#,4,8", "7,1 8,3 7,2 8,4")]
    [TestCase("ts,k,v/@,1,1/@,2,2/#,1,3/#,2,4 ts,k,v/@,3,5/@,1,6/#,3,7/#,1,8", "1,6 2,2 3,5 1,8 2,4 3,7")]
    [TestCase("ts,k,v/@,n,1 ts,k,v/#,s,2 ts,k,v/@,s,3/#,s,4", "n,1 s,3 s,4")]
    [TestCase("ts,k,v/@,good,1/#,odd,2 ts,k,v/@,good,1/#,good,3", "good,1 good,3")]
    [TestCase("ts,k,status,v/@,n,draft,1/#,n,draft,2 ts,k,status,v/@,n,final,1/#,n,final,3", "n,1 n,3")]
    [TestCase("ts,k,v/@,n,1/@,n,2 ts,k,v/@,s,3/@,s,4 ts,k,v/@,n,5/@,n,6", "n,5 n,6 s,3 s,4")]
    public async Task Import_EqualTimes_KeepsEachSourceAndOverwritesItsOwnRows(string requests, string rows)
    {
        foreach (string request in requests.Split(' '))
        {
            await PostAsync(request[0] == '\'' ? $"{{'ts':@,{request}}}" : request);
        }

        Assert.That(await RowsAsync("k, v"), Is.EqualTo(rows));
    }

    [TestCase("ts,v,k/@,1,1/#,2,1", "ts,v,k/@,1,2/#,2,2", "keep", "1,1 2,1 1,2 2,2")]
    [TestCase("ts,v,k/@,1,1/#,2,1", "ts,v,k/@,1,2/#,2,2", "overwrite", "2,1 2,2")]
    [TestCase("ts,k,v/@,0.5,1/#,0.5,2", "ts,k,v/@,1.5,1/#,1.5,2", "keep", "0.5,1 1.5,1 0.5,2 1.5,2")]
    [TestCase("ts,k,v/@,1,0/#,1,0", "ts,k,v/@,2,0/#,2,0", "keep", "1,0 2,0 1,0 2,0")]
    [TestCase("ts,k,v/@,1,1/#,1,2", "ts,k,v/@,2,1/#,2,2", "keep", "1,1 2,1 1,2 2,2")]
    [TestCase("ts,k,v/@,5,1.5/#,5,2.5", "ts,k,v/@,0,1.5/#,0,2.5", "overwrite", "0,1.5 0,2.5")]
    [TestCase("ts,k,v/@,1,1", "ts,k,v/@,2,1", "keep", "1,1 2,1")]
    public async Task Import_OnlyAConstantNumberDiffers_ChangesNothingUntilItIsAnswered(string first, string second, string answer, string rows)
    {
        await PostAsync(first);
        string before = await RowsAsync("k, v");

        JsonElement refusal = await PostAsync(second, status: 400);

        Assert.That(refusal.GetProperty("error").GetString(), Does.Contain("only in k").And.Contain("duplicates=keep or duplicates=overwrite"));
        Assert.That(await RowsAsync("k, v"), Is.EqualTo(before));
        await PostAsync(second, $"duplicates={answer}");
        Assert.That(await RowsAsync("k, v"), Is.EqualTo(rows));
    }

    [Test]
    public async Task Import_SecondSource_SaysOnlyThatBothAreKept()
    {
        await PostAsync("{'ts':@,'k':'n','v':1}");

        JsonElement notes = (await PostAsync("{'ts':@,'k':'s','v':2}")).GetProperty("notes");

        Assert.That(notes.EnumerateArray().Single().GetString(), Does.StartWith("1 row is stored beside rows with another k"));
    }

    [Test]
    public async Task Import_SourcesAtTheSameMoment_AreAllKept()
    {
        await Task.WhenAll(Enumerable.Range(0, 12).Select(i => PostAsync($"{{'ts':@,'tank':'t{i}','v':{i}}}")));

        Assert.That(await RowsAsync("count(v), sum(v)"), Is.EqualTo("12,66"));
    }

    [TestCase("{'ts':@,'tank':'n','v':1}", "{'ts':@,'tank':'s','v':2}", 3)]
    [TestCase("ts,tank,v/@,1,2", "ts,tank,v/@,2,2", 4)]
    public async Task Import_SourcesWithAWriteToken_AreKeptAndLearnNothing(string firstBody, string secondBody, int sum)
    {
        await using RunningServer server = await RunningServer.StartAsync();
        server.AllowFirstToken();
        var root = server.Client.DefaultRequestHeaders.Authorization = await CreateTokenAsync("name=root&allow=read,write,admin");
        server.Client.DefaultRequestHeaders.Authorization = await CreateTokenAsync("name=device&allow=write");

        await server.WriteAsync("/api/v1/import/table?db=d&measurement=m", Expand(firstBody));
        Response second = await server.WriteAsync("/api/v1/import/table?db=d&measurement=m", Expand(secondBody));

        Assert.That(second.Text, Does.Contain("\"notes\":[]").And.Not.Contain("changedValues"));
        server.Client.DefaultRequestHeaders.Authorization = root;
        Assert.That((await server.GetAsync("/query?db=d&q=SELECT sum(v) FROM m")).Text, Does.Contain($",{sum}]"));

        async Task<System.Net.Http.Headers.AuthenticationHeaderValue> CreateTokenAsync(string parameters) =>
            new("Bearer", (await server.PostFormAsync($"/api/v1/admin/tokens?{parameters}")).Data.GetProperty("secret").GetString());
    }

    [TestCase("{'ts':@,'k':'n','v':1}", "{'ts':@,'k':'s','v':2}", "duplicates=overwrite", "s,2")]
    [TestCase("{'start_time':@,'k':1.5,'v':1}", "{'start_time':@,'k':1.5,'v':2}", "", "1.5,1 1.5,2")]
    [TestCase("{'k':'n','v':1}", "[{'k':'n','v':2},{'k':'s','v':3}]", "", "n,1 n,2 s,3")]
    [TestCase("{'ts':@,'k':'*','v':1}", "{'ts':#,'k':'***','v':2}", "", "*,1 ***,2")]
    [TestCase("{'ts':@,'k':4,'v':1}", "{'ts':#,'k':'***','v':2}", "", "4,1 ,2")]
    public async Task Import_SecondRequest_IsStoredRight(string first, string second, string options, string rows)
    {
        await PostAsync(first);

        await PostAsync(second, options);

        Assert.That(await RowsAsync("k, v"), Is.EqualTo(rows));
    }

    [Test]
    public async Task Import_NumbersAfterAFileWithUnits_AreNumbers()
    {
        await PostAsync("ts,k/@,5 cm/#,6 cm");

        await PostAsync("ts,k/1713019600,7.50");

        Assert.That(await RowsAsync("k::float"), Is.EqualTo("7.5"));
    }

    [TestCase("co2", "CO2", true)]
    [TestCase("CO₂", "co2", true)]
    [TestCase("pm2.5", "PM2_5", true)]
    [TestCase("wind-speed", "Wind speed", true)]
    [TestCase("Temp (°C)", "temp_c", true)]
    [TestCase("STN", @"\u0023 STN", true)]
    [TestCase("P (mW)", "P (MW)", false)]
    [TestCase("E (mWh)", "E (MWh)", false)]
    [TestCase("P", "p", false)]
    [TestCase("A+", "A-", false)]
    [TestCase("A", "A-", false)]
    public async Task Import_AnotherSpelling_ContinuesTheColumnUnlessItMeansAnother(string first, string second, bool continues)
    {
        JsonElement before = await PostAsync($"{{'ts':@,'{first}':1}}");

        JsonElement after = await PostAsync($"{{'ts':#,'{second}':2}}");

        Assert.That(ColumnsOf(after) == ColumnsOf(before), Is.EqualTo(continues));

        static string? ColumnsOf(JsonElement report) => report.GetProperty("options").GetProperty("columns").GetString();
    }

    [TestCase("ignore", "ts,k,v/#,2.0,3", "1,1 2,3")]
    [TestCase("string", "ts,k,v/#,2.0,3", "1,1 2,3")]
    public async Task Import_SavedRoleThatWouldHideNumbers_StoresThem(string role, string file, string rows)
    {
        await _server.WriteAsync("/write?db=d&precision=s", $"{_table} k=1,v=1 {Noon}");
        await SaveMappingAsync("k", role);

        await PostAsync(file);

        Assert.That(await RowsAsync("k, v"), Is.EqualTo(rows));
    }

    [TestCase("day,v/2024-04-01 08:00,1/2024-04-01 09:00,2", 0)]
    [TestCase("day,v/2024-04-01,1/2024-04-02,2", -2)]
    public async Task Import_DatesAlone_TakeTheSavedZoneOnlyIfItWasStatedForDates(string first, int hours)
    {
        await PostAsync(first, "timezone=%2B02:00");

        JsonElement report = await PostAsync("day,v/2024-04-13,3");

        Assert.That(report.GetProperty("minTimeMs").GetInt64() / 1000, Is.EqualTo(Noon + ((hours - 12) * 3600)));
    }

    [TestCase("time,v/2024-04-13 14:00,1/2024-04-13 14:02,2", "1 2")]
    [TestCase("time,v/2024-04-13 14:00,1", "1")]
    [TestCase("[{'time':'2024-04-13 14:00','v':1},{'time':'2024-04-13 14:01','v':2}]", "1 2")]
    public async Task Replace_ZoneOfAShortFile_LeavesEachRowOnce(string file, string rows)
    {
        await PostAsync(file, "timezone=UTC");

        await PostAsync(file, "timezone=%2B02:00&replace=true");

        Assert.That(await RowsAsync("v"), Is.EqualTo(rows));
    }

    [TestCase("ts,k,v/@,a,1/@,b,2/#,a,3/#,b,4")]
    [TestCase("ts,k,v/@,a,1/@,b,2/#,a,3/#,b,5")]
    public async Task Replace_FieldThatToldRowsApartBecomesATag_LeavesNeitherRowNorField(string corrected)
    {
        await PostAsync("ts,k,v/@,a,1/@,b,2/#,a,3/#,b,4", "columns=k:string");

        await PostAsync(corrected, "columns=k:tag&replace=true");

        Assert.That(await RowsAsync("count(v)"), Is.EqualTo("4"));
        Assert.That((await _server.GetAsync($"/query?db=d&q=SHOW FIELD KEYS FROM {_table}")).Text, Does.Not.Contain("\"k\""));
    }

    [Test]
    public async Task Import_RandomSequences_StoreEachLastReadingAtItsTime()
    {
        for (int seed = 0; seed < TestSize.Of(quick: 30, full: 1000, "TSDB_IMPORT_SEQUENCES"); seed++)
        {
            UseNewTable();
            var sequence = new ImportSequence(new Random((TestSize.Seed * 100_000) + seed));
            await BeginAsEarlierReleaseAsync(sequence, release: seed % 3);
            for (int i = 0; i < 6; i++)
            {
                await PostAsync(sequence.NextRequest());
            }

            string rows = await RowsAsync($"\"{sequence.Column}\", v", withTimes: true);
            Assert.That(rows.Split(' '), Is.EquivalentTo(sequence.Rows), $"seed {seed}:\n{sequence}");
        }
    }

    private static string Expand(string body) => new System.Text.StringBuilder(body).Replace('\'', '"').Replace('/', '\n')
        .Replace("@", Noon.ToString(CultureInfo.InvariantCulture)).Replace("#", (Noon + 60).ToString(CultureInfo.InvariantCulture)).Append('\n').ToString();

    // Release 0.5.0 made a tag of text and saved no mapping. Release 0.6.0 saved the role field for the source of a first post.
    private async Task BeginAsEarlierReleaseAsync(ImportSequence sequence, int release)
    {
        if (release > 0)
        {
            await _server.WriteAsync("/write?db=d&precision=s", _table + sequence.FirstLine(isTag: release == 1));
        }

        if (release == 2)
        {
            await SaveMappingAsync(sequence.Column, "field", sequence.TimeColumn);
        }
    }

    private async Task SaveMappingAsync(string column, string role, string time = "ts")
    {
        using var json = new StringContent($$"""
            {"version":1,"time":["{{time}}"],"options":{},"imports":[],
             "columns":[{"source":"{{time}}","key":"{{time}}","role":"time"},{"source":"{{column}}","key":"{{column}}","role":"{{role}}"}]}
            """);
        using HttpResponseMessage response = await _server.Client.PutAsync($"/api/v1/import/table/mapping?db=d&measurement={_table}", json);
        response.EnsureSuccessStatusCode();
    }

    private async Task<JsonElement> PostAsync(string body, string options = "", int status = 200)
    {
        Response response = await _server.WriteAsync($"/api/v1/import/table?db=d&measurement={_table}&{options}", Expand(body));
        Assert.That(response.Status, Is.EqualTo(status), $"{body}: {response.Text}");
        return response.Json;
    }

    private async Task<string> RowsAsync(string columns, bool withTimes = false)
    {
        JsonElement result = (await _server.PostFormAsync("/query?db=d&epoch=s", ("q", $"SELECT {columns} FROM {_table}"))).Json.GetProperty("results")[0];
        IEnumerable<JsonElement> rows = result.GetProperty("series")[0].GetProperty("values").EnumerateArray();
        return string.Join(' ', rows.Select(row => string.Join(',', row.EnumerateArray().Skip(withTimes ? 0 : 1))));
    }
}
