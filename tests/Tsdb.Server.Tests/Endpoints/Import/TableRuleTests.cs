using System.Net.Http.Headers;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Tsdb.Server.Hosting;

namespace Tsdb.Server.Tests.Endpoints.Import;

/// <summary>Posts with the tags and time of another row, and the rule of a table.</summary>
public sealed class TableRuleTests
{
    private RunningServer _server = null!;
    private int _tables;
    private string _table = "";

    private string RulePath => $"/api/v1/tables/duplicates?db=d&measurement={_table}";

    [OneTimeSetUp]
    public async Task StartAsync() => _server = await RunningServer.StartAsync();

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [SetUp]
    public void UseNewTable() => _table = $"m{++_tables}";

    [TestCase("", "", 400, "1 2")]
    [TestCase("", "keep", 200, "1 5 2 3")]
    [TestCase("", "overwrite", 200, "5 2 3")]
    [TestCase("keep", "", 200, "1 5 2 3")]
    [TestCase("overwrite", "", 200, "5 2 3")]
    [TestCase("overwrite", "reject", 400, "1 2")]
    public async Task Post_ThatChangesARow_FollowsTheRequestOrElseTheTable(string ofTable, string stated, int status, string values)
    {
        await PostAsync("@0,1/@1,2");
        await SetRuleAsync(ofTable is "" ? "default" : ofTable);

        await PostAsync("@2,3/@0,5/@1,2", $"duplicates={stated}", status);
        await PostAsync("@2,3/@0,5/@1,2", $"duplicates={stated}", status);

        Assert.That(await ValuesAsync(), Is.EqualTo(values));
    }

    [Test]
    public async Task Post_ThatIsRefused_NamesItsKeyAndIsCounted_UntilARuleIsChosen()
    {
        await PostAsync("@0,1");
        await PostAsync("@0,2", "duplicates=overwrite"); // holds for this request only

        JsonElement refusal = await PostAsync("@0,3,4", status: 400, header: "ts,v,new");
        await PostAsync("@0,3", "attended=true", status: 400);

        Assert.That(
            refusal.GetProperty("error").GetString(),
            Does.StartWith($"Line 2, {_table} at 2024-04-13T12:00:00Z: another row with these tags and this time has a different v.")
                .And.Contain("add a tag").And.Contain("duplicates=keep or duplicates=overwrite"));
        Assert.That((await _server.GetAsync($"/query?db=d&q=SHOW FIELD KEYS FROM {_table}")).Text, Does.Not.Contain("new"));
        Assert.That((await _server.GetAsync(RulePath)).Text, Does.Contain("\"rule\":\"default\",\"ruleOfPosts\":\"reject\"").And.Contain("\"refused\":1,"));
        await SetRuleAsync("keep");
        Assert.That((await _server.GetAsync(RulePath)).Text, Does.Contain("\"rule\":\"keep\"").And.Contain("\"refused\":0,"));
    }

    [Test]
    public async Task File_WhoseRowsContradictEachOtherFarApart_IsRefusedWhole()
    {
        string between = string.Concat(Enumerable.Range(1, 60_000).Select(i => $"{1_713_100_000 + i},{i}/"));

        JsonElement refusal = await PostAsync($"@0,1/{between}@0,2", status: 400);

        Assert.That(refusal.GetProperty("error").GetString(), Does.StartWith("Line 60003,"));
        Assert.That((await _server.GetAsync("/query?db=d&q=SHOW MEASUREMENTS")).Text, Does.Not.Contain($"\"{_table}\""));
    }

    [Test]
    public async Task File_WithIdenticalRowsFarApart_KeepsEachOnce_BesideAnotherSource()
    {
        string between = string.Concat(Enumerable.Range(1, 60_000).Select(i => $"{1_713_100_000 + i},0/"));
        await PostAsync("@0,9");

        await PostAsync($"@0,1/{between}@0,1", "duplicates=keep");
        await PostAsync($"@0,1/{between}@0,1", "duplicates=keep");

        Assert.That(await ValuesAsync("WHERE v > 0"), Is.EqualTo("9 1 1"));
    }

    [TestCase("reject", 1)]
    [TestCase("keep", 12)]
    public async Task Posts_AtTheSameMoment_HaveOneWinnerOrAreAllKept(string rule, int stored)
    {
        Response[] responses = await Task.WhenAll(Enumerable.Range(0, 12).Select(i => SendAsync($"@0,{i}", $"duplicates={rule}", "ts,v")));

        Assert.That(responses.Count(response => response.Status == 200), Is.EqualTo(stored));
        Assert.That((await ValuesAsync()).Split(' '), Is.EquivalentTo(Enumerable.Range(0, 12).Where(i => responses[i].Status == 200).Select(i => $"{i}")));
    }

    [Test]
    public async Task Lines_FollowTheRuleOfTheirTable_UntilItIsDropped()
    {
        await SetRuleAsync("reject");
        string lines = $"{_table} v=1 1\nother v=1 1\nother v=2 1\n{_table} v=2 1";

        Response refused = await _server.WriteAsync("/write?db=d&precision=ns", lines);

        Assert.That((refused.Status, await ValuesAsync()), Is.EqualTo((400, "1")));
        Assert.That(refused.Text, Does.Contain("1 of 4 lines rejected, 3 samples written; line 4: another row"));
        await _server.PostFormAsync("/query?db=d", ("q", $"DROP MEASUREMENT {_table}"));
        Assert.That(((await _server.WriteAsync("/write?db=d&precision=ns", lines)).Status, await ValuesAsync()), Is.EqualTo((204, "2")));
    }

    [Test]
    public async Task Post_ToATableWhoseMappingAnEarlierReleaseSaved_IsKeptAndCounted()
    {
        await PostAsync("@0,1");
        Model.Schema.ISchemaCatalog catalog = _server.Services.GetRequiredService<DatabaseHost>().Database.Open.Data.Schema;
        await catalog.ChangeAsync([new("d", new Model.Schema.DuplicatesEntry(_table, Rule: null), IsRemoval: true)], default); // as 0.7.0 left it

        await PostAsync("@0,2");
        await PostAsync("@0,3", "attended=true", status: 400);

        Assert.That((await _server.GetAsync(RulePath)).Text, Does.Contain("\"ruleOfPosts\":\"keep\"").And.Contain("\"kept\":1"));
        await SetRuleAsync("overwrite");
        await PostAsync("@0,4");
        Assert.That(await ValuesAsync(), Is.EqualTo("4 2"));
    }

    [Test]
    public async Task Post_WithATokenThatCannotRead_IsComparedAndLearnsNoValue()
    {
        await using RunningServer server = await RunningServer.StartAsync();
        server.AllowFirstToken();
        server.Client.DefaultRequestHeaders.Authorization = await CreateTokenAsync("name=root&allow=read,write,admin");
        server.Client.DefaultRequestHeaders.Authorization = await CreateTokenAsync("name=device&allow=write");
        await server.WriteAsync("/api/v1/import/table?db=d&measurement=m", """{"ts":1713009600,"v":4711}""");

        Response second = await server.WriteAsync("/api/v1/import/table?db=d&measurement=m", """{"ts":1713009600,"v":2}""");
        using HttpResponseMessage setting = await server.Client.PutAsync("/api/v1/tables/duplicates?db=d&measurement=m&rule=overwrite", content: null);

        Assert.That((second.Status, (int)setting.StatusCode), Is.EqualTo((400, 403)));
        Assert.That(second.Text, Does.Contain("has a different v").And.Not.Contain("4711"));

        async Task<AuthenticationHeaderValue> CreateTokenAsync(string parameters) =>
            new("Bearer", (await server.PostFormAsync($"/api/v1/admin/tokens?{parameters}")).Data.GetProperty("secret").GetString());
    }

    private async Task SetRuleAsync(string rule)
    {
        using HttpResponseMessage response = await _server.Client.PutAsync($"{RulePath}&rule={rule}", content: null);
        response.EnsureSuccessStatusCode();
    }

    // Rows are separated by slashes, and @0 to @9 are times.
    private Task<Response> SendAsync(string rows, string options, string header) => _server.WriteAsync(
        $"/api/v1/import/table?db=d&measurement={_table}&{options}",
        $"{header}/{rows}/".Replace('/', '\n').Replace("@", "171300960", StringComparison.Ordinal));

    private async Task<JsonElement> PostAsync(string rows, string options = "", int status = 200, string header = "ts,v")
    {
        Response response = await SendAsync(rows, options, header);
        Assert.That(response.Status, Is.EqualTo(status), response.Text);
        return response.Json;
    }

    private async Task<string> ValuesAsync(string condition = "")
    {
        JsonElement result = (await _server.PostFormAsync("/query?db=d", ("q", $"SELECT v FROM {_table} {condition}"))).Json.GetProperty("results")[0];
        return string.Join(' ', result.GetProperty("series")[0].GetProperty("values").EnumerateArray().Select(row => $"{row[1]}"));
    }
}
