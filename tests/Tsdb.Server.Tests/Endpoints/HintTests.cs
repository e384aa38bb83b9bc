using System.Text.Json;
using Tsdb.Server.Tests.Endpoints.Influx3;

namespace Tsdb.Server.Tests.Endpoints;

/// <summary>Each response format has advice where released clients do not take it for a warning.</summary>
public sealed class HintTests
{
    private const string Hint = "hint: points that were written to the undeclared retention policy raw";
    private const string Parameters = "db=d&q=SELECT v FROM m";

    private RunningServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _server = await RunningServer.StartAsync();
        Assert.That((await _server.WriteAsync("/write?db=d", "m v=1 1000000000")).Status, Is.EqualTo(204));
        Assert.That((await _server.WriteAsync("/write?db=d&rp=raw", "m v=2 2000000000")).Status, Is.EqualTo(204));
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [Test]
    public async Task Query_Json_HasAMessageOfTheLevelInfo([Values] bool isChunked)
    {
        Response response = await _server.GetAsync($"/query?{Parameters}&chunked={(isChunked ? "true" : "false")}");

        JsonElement message = response.Json.GetProperty("results")[0].GetProperty("messages").EnumerateArray().Single();
        Assert.That(message.GetProperty("level").GetString(), Is.EqualTo("info"));
        Assert.That(message.GetProperty("text").GetString(), Does.StartWith(Hint));
    }

    [Test]
    public async Task Query_MessagePack_HasAMessage() =>
        Assert.That((await GetAsync($"/query?{Parameters}", "application/x-msgpack")).Text, Does.Contain(Hint));

    [Test]
    public async Task Query_FormatWithoutMessages_HasItsOwnHeader([Values("/query", "/api/v3/query_influxql", "/api/v3/query_sql")] string path)
    {
        Response response = await GetAsync($"{path}?{Parameters}", "text/csv");

        Assert.That(response.Header("Tsdb-Hint"), Does.StartWith($"\"{Hint}"));
        Assert.That(response.Header("Warning"), Is.Null);
    }

    [Test]
    public async Task Query_Typed_HasHintsBesideNoWarnings([Values("influxql", "sql")] string language)
    {
        Response response = await _server.GetAsync($"/api/v3/query_{language}?{Parameters}&format=typed");

        Assert.That(response.Text.TrimEnd().Split('\n')[^1], Does.StartWith($$"""{"warnings":[],"hints":["{{Hint}}"""));
    }

    [Test]
    public async Task Query_Flight_HasItsOwnMetadata()
    {
        FlightCall call = await FlightCall.QueryAsync(_server, "SELECT v FROM m");

        IReadOnlyDictionary<string, string> metadata = call.Read().Schema.Metadata;
        Assert.That(metadata["tsdb::hints"], Does.StartWith(Hint));
        Assert.That(metadata.Keys, Has.No.Member("tsdb::warnings"));
    }

    private async Task<Response> GetAsync(string path, string accept)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path) { Headers = { { "Accept", accept } } };
        return await Response.OfAsync(await _server.Client.SendAsync(request));
    }
}
