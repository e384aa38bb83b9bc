using System.Globalization;
using System.Text.Json;

namespace Tsdb.Server.Tests.Endpoints.Import;

/// <summary>What an earlier file leaves for later ones.</summary>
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

    [TestCase("{'ts':@,'k':'n','v':1}", "{'ts':@,'k':'s','v':2}", "duplicates=overwrite", "s,2")]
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
        await PostAsync("ts,k,v/@,a,1/@,b,2/#,a,3/#,b,4", "columns=k:string&duplicates=keep");

        await PostAsync(corrected, "columns=k:tag&replace=true");

        Assert.That(await RowsAsync("count(v)"), Is.EqualTo("4"));
        Assert.That((await _server.GetAsync($"/query?db=d&q=SHOW FIELD KEYS FROM {_table}")).Text, Does.Not.Contain("\"k\""));
    }

    // Rows are separated by slashes. @ and # are two times.
    private static string Expand(string body) => new System.Text.StringBuilder(body).Replace('\'', '"').Replace('/', '\n')
        .Replace("@", Noon.ToString(CultureInfo.InvariantCulture)).Replace("#", (Noon + 60).ToString(CultureInfo.InvariantCulture)).Append('\n').ToString();

    private async Task SaveMappingAsync(string column, string role)
    {
        using var json = new StringContent($$"""
            {"version":1,"time":["ts"],"options":{},"imports":[],
             "columns":[{"source":"ts","key":"ts","role":"time"},{"source":"{{column}}","key":"{{column}}","role":"{{role}}"}]}
            """);
        using HttpResponseMessage response = await _server.Client.PutAsync($"/api/v1/import/table/mapping?db=d&measurement={_table}", json);
        response.EnsureSuccessStatusCode();
    }

    private async Task<JsonElement> PostAsync(string body, string options = "")
    {
        Response response = await _server.WriteAsync($"/api/v1/import/table?db=d&measurement={_table}&{options}", Expand(body));
        Assert.That(response.Status, Is.EqualTo(200), $"{body}: {response.Text}");
        return response.Json;
    }

    private async Task<string> RowsAsync(string columns)
    {
        JsonElement result = (await _server.PostFormAsync("/query?db=d&epoch=s", ("q", $"SELECT {columns} FROM {_table}"))).Json.GetProperty("results")[0];
        IEnumerable<JsonElement> rows = result.GetProperty("series")[0].GetProperty("values").EnumerateArray();
        return string.Join(' ', rows.Select(row => string.Join(',', row.EnumerateArray().Skip(1))));
    }
}
