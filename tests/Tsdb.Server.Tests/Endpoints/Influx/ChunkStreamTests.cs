using System.Text.Json;

namespace Tsdb.Server.Tests.Endpoints.Influx;

/// <summary>Chunked responses with more rows than a query may hold.</summary>
public sealed class ChunkStreamTests
{
    private const int Rows = 60_000;

    private RunningServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _server = await RunningServer.StartAsync(("Query:MaxBytes", "2MiB"), ("Query:MaxConcurrency", "1"));
        string text = new('x', 200); // more than the sockets buffer
        for (int first = 0; first < Rows; first += Rows / 10)
        {
            string lines = string.Concat(Enumerable.Range(first, Rows / 10).Select(i => $"m,h={i % 3} n={i}i,s=\"{text}\" {i}\n"));
            Assert.That((await _server.WriteAsync("/write?db=d", lines)).Status, Is.EqualTo(204));
        }
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [Test]
    public async Task Rows_BeyondTheMemoryLimit_ArriveInOrder_AndAPausedClientHoldsNoSlot()
    {
        using HttpResponseMessage response = await OpenAsync("SELECT * FROM m ORDER BY time DESC");

        Assert.That((await _server.GetAsync("/query?db=d&q=SELECT * FROM m")).Text, Does.Contain("(setting Query:MaxBytes)"));
        JsonElement[] results = await ReadAsync(response);
        Assert.That(results.SelectMany(TimesOf).SequenceEqual(Enumerable.Range(0, Rows).Reverse()));
        Assert.That(results.Select(IsPartial), Is.EqualTo(results.Select((_, index) => index < results.Length - 1)));
    }

    [Test]
    public async Task Query_KilledInMidStream_NeverLooksComplete()
    {
        using HttpResponseMessage response = await OpenAsync("SELECT * FROM m");

        Response running = await _server.GetAsync("/query?q=SHOW QUERIES");
        JsonElement query = running.Json.GetProperty("results")[0].GetProperty("series")[0].GetProperty("values").EnumerateArray()
            .Single(row => row[1].GetString()!.StartsWith("SELECT", StringComparison.Ordinal));
        await _server.PostFormAsync("/query", ("q", $"KILL QUERY {query[0]}"));

        Assert.That(() => ReadAsync(response), Throws.InstanceOf<HttpRequestException>().Or.InstanceOf<IOException>());
    }

    private static bool IsPartial(JsonElement result) => result.TryGetProperty("partial", out _);

    private static IEnumerable<int> TimesOf(JsonElement result) =>
        result.GetProperty("series")[0].GetProperty("values").EnumerateArray().Select(row => row[0].GetInt32());

    private static async Task<JsonElement[]> ReadAsync(HttpResponseMessage response) =>
        [.. (await response.Content.ReadAsStringAsync()).TrimEnd().Split('\n').Select(line => JsonElement.Parse(line).GetProperty("results")[0])];

    private Task<HttpResponseMessage> OpenAsync(string query) =>
        _server.Client.GetAsync($"/query?db=d&epoch=ns&chunked=true&q={query}", HttpCompletionOption.ResponseHeadersRead);
}
