using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Tsdb.Server.Tests.Endpoints.Import;

/// <summary>Tables over HTTP. The tests of Tsdb.Ingest have the layouts and notations.</summary>
public sealed class TableEndpointTests
{
    private const string Noon = "1713009600000000000";
    private const string Later = "1713009660000000000";

    private RunningServer _server = null!;
    private int _databases;

    [OneTimeSetUp]
    public async Task StartAsync() => _server = await RunningServer.StartAsync();

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [Test]
    public async Task Import_QuestionsOfThePreviewAreAnswered_WritesTheRows()
    {
        byte[] file = System.Text.Encoding.Latin1.GetBytes(
            "Timestamp;Room;Temperature (°C);Status\r\n13.04.2024 14:00;Küche;21,5;ok\r\n13.04.2024 14:01;Hall;19;low battery\r\n");
        string database = NewDatabase();

        JsonNode preview = await PostAsync($"/preview?db={database}", file, 200);
        Assert.That(preview["questions"]!.AsArray().Select(question => (string?)question!["parameter"]), Is.EqualTo(["encoding", "timezone"]));
        await PostAsync($"/preview?db={database}&encoding=windows-1252&timezone=%2B02:00", file, 200);
        Assert.That(await StoredAsync(database), Is.Empty);

        await PostAsync($"?db={database}&encoding=windows-1252&timezone=%2B02:00", file, 200);

        Assert.That(
            await StoredAsync(database),
            Is.EquivalentTo(Values($"m,room=Küche temperature_c=21.5,status=\"ok\" {Noon}\nm,room=Hall temperature_c=19,status=\"low battery\" {Later}")));
    }

    [TestCase("day,v\n03.04.2024,1\n", "date_order=dmy or date_order=mdy")]
    [TestCase("time,v\n45385.5,1\n", "serial numbers")]
    [TestCase("time,v1713009600,1", "--data-binary")]
    [TestCase("", "No rows")]
    public async Task Import_AmbiguousOrInvalid_WritesNothing(string text, string message)
    {
        string database = NewDatabase();

        JsonNode report = await PostAsync($"?db={database}", text, 400);

        Assert.That((string?)report["error"], Does.Contain(message));
        Assert.That(await StoredAsync(database), Is.Empty);
    }

    [TestCase("ts,v\n1713009600,1\nsoon,2\n1713009601,3,4\n1713009602,\"5\n1713009660,6\n", "3 4 5")]
    [TestCase("{\"ts\":1713009600,\"v\":1}\n{\"ts\":17\n{\"v\":2}\n5\n{\"v\":6,\"ts\":1713009660}", "2 3 4")]
    public async Task Import_InvalidRows_AreListedAndOthersWritten(string text, string lines)
    {
        string database = NewDatabase();

        JsonNode report = await PostAsync($"?db={database}", text, 400);

        Assert.That(string.Join(' ', report["errors"]!.AsArray().Select(error => error!["line"])), Is.EqualTo(lines));
        Assert.That($"{report["rows"]} {report["minTimeMs"]} {report["maxTimeMs"]}", Is.EqualTo("2 1713009600000 1713009660000"));
        Assert.That(await StoredAsync(database), Is.EquivalentTo(Values($"m v=1 {Noon}\nm v=6 {Later}")));
    }

    [Test]
    public async Task Import_PostsOfADevice_KeepTheirMapping()
    {
        string database = NewDatabase();

        await PostAsync($"?db={database}", """{"room":"a","air":{"t":21},"lid":"open"}""", 200);
        await PostAsync($"?db={database}", """{"lid":"007","air":{"t":21.125},"room":"2"}""", 200);

        Assert.That(
            (await StoredAsync(database)).Select(line => line[..line.LastIndexOf(' ')]),
            Is.EquivalentTo(["m,room=a air_t=21", "m,room=a lid=\"open\"", "m,room=2 air_t=21.125", "m,room=2 lid=\"007\""]));
    }

    [Test]
    public async Task Import_StatedOptions_OverrideTheInference()
    {
        string database = NewDatabase();
        const string options = "columns=A a:tag:x,3:integer,c:boolean,d:ignore&duplicates=overwrite&extra_label=e=1";

        JsonNode report = await PostAsync($"?db={database}&{options}", "ts,A a,b,c,d\n1713009600,1,1,no,x\n1713009600,1,2,yes,y\n", 200);

        Assert.That((string?)report["options"]!["columns"], Is.EqualTo("ts:time,a_a:tag:x,b:integer,c:boolean,d:ignore"));
        Assert.That((string?)report["notes"]![0], Does.StartWith("1 row repeated").And.EndWith("overwrote it."));
        Assert.That(await StoredAsync(database), Is.EquivalentTo(Values($"m,e=1,x=1 b=2i,c=true {Noon}")));
    }

    // A line per field, since an export need not keep the fields of a row together.
    private static string[] Values(string lines) =>
    [
        .. from line in Regex.Matches(lines, @"^(m\S*) (.*) (\d+)$", RegexOptions.Multiline)
           from value in line.Groups[2].Value.Split(',')
           select $"{line.Groups[1]} {value} {line.Groups[3]}",
    ];

    private string NewDatabase() => $"d{Interlocked.Increment(ref _databases)}";

    private async Task<string[]> StoredAsync(string database) => Values((await _server.GetAsync($"/api/v1/export?format=lp&db={database}")).Text);

    private Task<JsonNode> PostAsync(string address, string body, int status) => PostAsync(address, System.Text.Encoding.UTF8.GetBytes(body), status);

    private async Task<JsonNode> PostAsync(string address, byte[] body, int status)
    {
        using var content = new ByteArrayContent(body) { Headers = { ContentType = new("application/x-www-form-urlencoded") } }; // as curl sends it
        using HttpResponseMessage response = await _server.Client.PostAsync($"/api/v1/import/table{address}&measurement=m", content);
        string text = await response.Content.ReadAsStringAsync();
        Assert.That((int)response.StatusCode, Is.EqualTo(status), text);
        return JsonNode.Parse(text)!;
    }
}
