using System.Net;
using System.Text.Json;
using Tsdb.Server.Tests.Endpoints.Documentation;
using Tsdb.Testing.Influx;

namespace Tsdb.Server.Tests.Endpoints.Influx;

/// <summary>The parameters and formats of <c>/query</c>, where the recorded cases do not cover them.</summary>
public sealed class InfluxResponseTests
{
    private const string Csv = "text/csv";
    private const string MessagePack = "application/x-msgpack";
    private const int LongRows = 30_000;

    private RunningServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _server = await RunningServer.StartAsync(("Query:MaxBuckets", "100"), ("Query:FillPreviousLookback", "1h"));
        Response written = await _server.WriteAsync("/write?db=d", """
            m,a=x\ y,b=c\,d f=1e25,g=-1.5e-9,s=" lead",u=18446744073709551615u 1500000000
            times v=1 -9223372036854775806
            times v=2 -1
            times v=3 1719792000120000000
            times v=4 9223372036854775806

            """ + string.Concat(Enumerable.Range(0, LongRows).Select(i => $"long n={i}i,s=\"{new string('x', i % 40)}\" {i}000000000\n")));
        Assert.That(written.Status, Is.EqualTo(204), written.Text);
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCase("", "", """1677-09-21T00:12:43.145224194Z 1969-12-31T23:59:59.999999999Z 2024-07-01T00:00:00.12Z 2262-04-11T23:47:16.854775806Z""")]
    [TestCase("WHERE v = 2 OR v = 3 tz('America/St_Johns')", "", "1969-12-31T20:29:59.999999999-03:30 2024-06-30T21:30:00.12-02:30")]
    [TestCase("WHERE v = 2 OR v = 3", "h", "0 477720")]
    [TestCase("WHERE v = 2 OR v = 3", "rfc3339", "-1 1719792000120000000")]
    public async Task Times_AnyZoneOrEpoch_AreExact(string clauses, string epoch, string times)
    {
        Response response = await _server.PostFormAsync($"/query?db=d&rp=&epoch={epoch}", ("q", $"SELECT v FROM times {clauses}"));

        var rows = JsonElement.Parse(InfluxRequests.RowsOf(response));
        Assert.That(string.Join(' ', rows.EnumerateArray().Select(row => row[0])), Is.EqualTo(times));
    }

    [Test]
    public async Task Pretty_IndentsLikeInfluxDB() => Assert.That(
        (await _server.GetAsync("/query?db=d&pretty=true&q=SELECT s, u FROM m GROUP BY a")).Text, Is.EqualTo("""
        {
            "results": [
                {
                    "statement_id": 0,
                    "series": [
                        {
                            "name": "m",
                            "tags": {
                                "a": "x y"
                            },
                            "columns": [
                                "time",
                                "s",
                                "u"
                            ],
                            "values": [
                                [
                                    "1970-01-01T00:00:01.5Z",
                                    " lead",
                                    18446744073709551615
                                ]
                            ]
                        }
                    ]
                }
            ]
        }

        """.ReplaceLineEndings("\n")));

    [Test]
    public async Task Csv_EscapesTagsAvoidsExponentsAndShowsErrors()
    {
        string text = await TextAsync("SELECT * FROM m GROUP BY *; SELECT mean(s) FROM m", $"application/json;q=0.5, {Csv}");

        Assert.That(text, Does.StartWith("""
            name,tags,time,f,g,s,u
            m,"a=x\ y,b=c\,d",1500000000,10000000000000000000000000,-0.0000000015," lead",18446744073709551615

            error

            """.ReplaceLineEndings("\n")));
    }

    [TestCase(Csv, "error\n")]
    [TestCase(MessagePack, """{"error":"error parsing query""")]
    [TestCase("text/html", """{"error":"error parsing query""")]
    public async Task SyntaxError_IsInTheAcceptedFormat(string accept, string start) =>
        Assert.That(await TextAsync("SELEC", accept, HttpStatusCode.BadRequest), Does.StartWith(start));

    [TestCase("application/json", "", 1)]
    [TestCase("application/json", "&chunked=true", 3)]
    [TestCase(MessagePack, "", 1)]
    [TestCase(MessagePack, "&chunked=true&chunk_size=7000", 5)]
    public async Task LongResult_StreamedAndCompressed_HasEveryRow(string accept, string chunking, int documents)
    {
        string[] lines = (await TextAsync($"SELECT n, s FROM long&epoch=s{chunking}", accept)).TrimEnd().Split('\n');

        JsonElement[] results = [.. lines.Select(line => JsonElement.Parse(line).GetProperty("results")[0])];
        IEnumerable<string> rows =
            results.SelectMany(result => result.GetProperty("series")[0].GetProperty("values").EnumerateArray()).Select(row => row.GetRawText());
        Assert.That(rows.SequenceEqual(Enumerable.Range(0, LongRows).Select(i => $"[{i},{i},\"{new string('x', i % 40)}\"]")));
        Assert.That(results.Select(result => result.TryGetProperty("partial", out _)), Is.EqualTo(Enumerable.Range(1, documents).Select(n => n < documents)));
    }

    [Test]
    public async Task Json_WithTagsNullsAndChunks_MatchesOpenApiSchema()
    {
        ApiDocument document = await ApiDocument.OfAsync(_server.Client);
        const string query = "SELECT sum(f) FROM m WHERE time >= 0 AND time < 3s GROUP BY time(1s), a; SHOW CONTINUOUS QUERIES; SELECT mean(s) FROM m";

        string[] chunks = (await _server.GetAsync($"/query?db=d&chunked=true&chunk_size=2&q={query}")).Text.TrimEnd().Split('\n');

        Assert.That(chunks, Has.Some.Contains("null").And.Some.Contains("partial").And.Some.Contains("error"));
        Assert.That(chunks.SelectMany(chunk => document.Violations(document.Root["components"]!["schemas"]!["InfluxResults"]!, chunk)), Is.Empty);
    }

    [Test]
    public async Task Query_UploadedAsFile_IsRun()
    {
        using var form = new MultipartFormDataContent { { new StringContent("SELECT s\nFROM m"), "q", "queries.txt" }, { new StringContent("d"), "db" } };

        Assert.That(InfluxRequests.RowsOf(await Response.OfAsync(await _server.Client.PostAsync("/query?epoch=s", form))), Is.EqualTo("""[[1," lead"]]"""));
    }

    [TestCase("""{"u":18446744073709551615,"unused":null}""", 200, "lead")]
    [TestCase("""{"u":null}""", 400, "error parsing query")]
    [TestCase("""{"u":[1]}""", 400, "u must be a string")]
    [TestCase("""{"u":1e999}""", 400, "u must be a string")]
    [TestCase("""{"u":"\ud83d"}""", 400, "error parsing query parameters")]
    [TestCase("""{"u":{"duration":"soon"}}""", 400, "u is not a duration")]
    [TestCase("""{"u":{"identifier":"s"}}""", 400, "must have the form")]
    [TestCase("""{"u":[[1]]}""", 400, "each item of u")]
    [TestCase("[]", 400, "expected a JSON object")]
    public async Task Params_AreBoundOrRejected(string json, int status, string text)
    {
        Response response = await _server.PostFormAsync("/query?db=d", ("q", "SELECT s FROM m WHERE u = $u"), ("params", json));

        Assert.That((response.Status, response.Text.Contains(text, StringComparison.Ordinal)), Is.EqualTo((status, true)), response.Text);
    }

    [Test]
    public async Task Settings_ReachTheEngine()
    {
        Response tooMany = await _server.GetAsync("/query?db=d&q=SELECT max(n) FROM long WHERE time >= 0 AND time < 101s GROUP BY time(1s)");

        Assert.That(tooMany.Json.GetProperty("results")[0].GetProperty("error").GetString(), Does.Contain("(setting Query:MaxBuckets)"));
        Assert.That(
            await _server.RowsAsync("SELECT last(n) FROM long WHERE time >= 7500ms AND time < 8500ms GROUP BY time(500ms) fill(previous)"),
            Is.EqualTo("[[7,7],[8,8]]"));
    }

    [Test]
    public async Task Timeout_Exceeded_Is503()
    {
        Response response = await _server.GetAsync("/query?db=d&timeout=0&q=SELECT * FROM long");

        Assert.That((response.Status, response.Text.Contains("Query:Timeout", StringComparison.Ordinal)), Is.EqualTo((503, true)), response.Text);
    }

    [TestCase("db=d&start=1&end=1.5", 200, "m,a=x\\ y,b=c\\,d ")]
    [TestCase("match[]=up", 400, "select one with db")]
    public async Task Export_LineProtocol_SelectsByDatabaseAndTime(string parameters, int status, string text)
    {
        Response response = await _server.GetAsync($"/api/v1/export?format=lp&{parameters}");

        Assert.That(response.Status, Is.EqualTo(status));
        Assert.That(response.Text, Does.Contain(text).And.Not.Contain("times"));
    }

    private async Task<string> TextAsync(string query, string accept, HttpStatusCode status = HttpStatusCode.OK)
    {
        using var client = new HttpClient(new SocketsHttpHandler { AutomaticDecompression = DecompressionMethods.GZip });
        client.DefaultRequestHeaders.Add("Accept", accept);
        using HttpResponseMessage response = await client.GetAsync(new Uri(_server.Client.BaseAddress!, $"/query?db=d&q={query}"));
        Assert.That(response.StatusCode, Is.EqualTo(status));
        return response.Content.Headers.ContentType!.MediaType == MessagePack
            ? string.Join('\n', MessagePackJson.Documents(await response.Content.ReadAsByteArrayAsync()))
            : await response.Content.ReadAsStringAsync();
    }
}
