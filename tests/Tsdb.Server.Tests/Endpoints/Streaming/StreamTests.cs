using System.Net.Sockets;
using System.Net.WebSockets;
using System.Text.Json;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Endpoints.Streaming;

[NonParallelizable] // metrics are process-wide
public sealed class StreamTests
{
    private const long Step = StreamBed.StepMs;

    // Produces a 2 MB result, which exceeds the buffers between server and client.
    private static readonly string WideLines = string.Concat(Enumerable.Range(0, 200).Select(i => $"wide,n={i},text={new string('x', 10_000)} value=1\n"));

    [Test]
    public async Task Stream_EachStep_IsWhatAnInstantQueryAnswers([Values] Way way)
    {
        await using StreamBed bed = await StreamBed.StartAsync();
        const string query = """label_replace(room, "note", "two\n\nlines", "", "")""";
        await using LiveClient client = bed.Watch(way, query);
        long id = await client.NextIdAsync();
        foreach (int value in (int[])[21, 22, 23])
        {
            await bed.WriteAsync($"room value={value}");
            id += Step;
            Answer instant = await bed.Server.PostFormAsync("/api/v1/query", ("query", query), ("time", $"{id / 1000}.{id % 1000:000}"));
            Assert.That((await client.NextAsync()).GetRawText(), Is.EqualTo($"{{\"id\":{id},{instant.Text[1..]}").And.Contain($"\"{value}\"]"));
        }
    }

    [Test]
    public async Task Stream_ComingBack_GetsUpToAHundredMissedStepsAndGoesOn([Values] Way way)
    {
        await using StreamBed bed = await StreamBed.StartAsync();
        await using LiveClient before = bed.Watch(Way.Poll, "time()");
        long lastId = await before.NextIdAsync();
        foreach (int away in (int[])[0, 1, 7, 101, 5000])
        {
            bed.Advance(away);
            long current = lastId + (away * Step);
            await using LiveClient client = bed.Watch(way, "time()", lastId);
            for (long id = Math.Max(lastId + Step, current - (100 * Step)); id <= current; id += Step)
            {
                JsonElement message = await client.NextAsync();
                Assert.That(message.GetProperty("id").GetInt64(), Is.EqualTo(id));
                Assert.That(message.GetProperty("data").GetProperty("result")[0].GetDecimal() * 1000, Is.EqualTo(id));
            }

            bed.Advance();
            Assert.That(lastId = await client.NextIdAsync(), Is.EqualTo(current + Step));
        }
    }

    [Test]
    public async Task Stream_ManyWatchers_ShareOneEvaluationAndLeaveNothingBehind()
    {
        await using StreamBed bed = await StreamBed.StartAsync();
        LiveClient[] clients = [.. Enumerable.Range(0, 30).Select(i => bed.Watch((Way)(i % 3), "time()"))];
        for (int step = 1; step <= 5; step++)
        {
            bed.Advance();
            Assert.That((await Task.WhenAll(clients.Select(client => client.NextIdAsync()))).Distinct().Count(), Is.EqualTo(1));
            Assert.That(await bed.MetricAsync("stream_evaluations_total"), Is.EqualTo(step));
        }

        await Task.WhenAll(clients.Select(client => client.DisposeAsync().AsTask()));
        await bed.UntilAsync("stream_watchers", 0);
        await bed.UntilAsync("stream_queries", 0);
    }

    [Test]
    public async Task Stream_OneDoesNotRead_OthersGoOnAndItGetsTheNewest([Values(Way.Events, Way.WebSocket)] Way way)
    {
        await using StreamBed bed = await StreamBed.StartAsync(("Stream:MaxMessageBytes", "4MiB"));
        await using LiveClient slow = bed.Watch(way, "wide");
        await using LiveClient quick = bed.Watch(way, "wide");
        await slow.NextAsync();
        await bed.WriteAsync(WideLines);
        long newest = await quick.NextIdAsync();
        for (int i = 0; i < 20; i++)
        {
            bed.Advance();
            Assert.That(await quick.NextIdAsync(), Is.EqualTo(newest += Step));
        }

        int stale = 0;
        while (await slow.NextIdAsync() != newest)
        {
            stale++;
        }

        Assert.That(stale, Is.AtMost(5), "only messages already in flight");
        Assert.That(await bed.MetricAsync("stream_skipped_steps_total"), Is.EqualTo(20 - stale));
    }

    [Test]
    public async Task Stream_NotReadForLong_IsClosed([Values(Way.Events, Way.WebSocket)] Way way)
    {
        await using StreamBed bed = await StreamBed.StartAsync(("Stream:MaxMessageBytes", "4MiB"), ("Stream:SendTimeout", "100ms"));
        await using LiveClient client = bed.Watch(way, "wide");
        await client.NextAsync();
        Assert.That(await bed.MetricAsync("stream_watchers"), Is.EqualTo(1));
        await bed.WriteAsync(WideLines);
        await Eventually.HoldsAsync(
            async () =>
            {
                bed.Advance();
                return await bed.MetricAsync("stream_watchers") == 0;
            },
            Eventually.MaxWait,
            () => "The stream is still open.");
    }

    [Test]
    public async Task Stream_AStepFails_SaysWhyAndGoesOn()
    {
        await using StreamBed bed = await StreamBed.StartAsync();
        await bed.WriteAsync(WideLines);
        await using LiveClient client = bed.Watch(Way.Events, "wide");
        Assert.That((await client.NextAsync()).GetProperty("error").GetString(), Does.Contain("1048576 (setting Stream:MaxMessageBytes)"));
        bed.Advance(60_000);
        Assert.That((await client.NextAsync()).GetProperty("status").GetString(), Is.EqualTo("success"));
    }

    [Test]
    public async Task Stream_ClockIsSetBack_GoesOnFromThere()
    {
        await using StreamBed bed = await StreamBed.StartAsync();
        await using LiveClient client = bed.Watch(Way.Events, "1");
        long id = await client.NextIdAsync();
        bed.Advance(-1000);
        Assert.That(await client.NextIdAsync(), Is.EqualTo(id - (1000 * Step)));
    }

    [Test]
    public async Task Stream_NothingIsDue_HasHeartbeats()
    {
        await using StreamBed bed = await StreamBed.StartAsync();
        string upToDate = $"?query=1&last_event_id={long.MaxValue}";
        using HttpClient browser = bed.ClientWith("Accept-Encoding", "gzip, zstd");
        using var events = new StreamReader(await browser.GetStreamAsync("/api/v1/stream" + upToDate));
        Assert.That(await events.ReadLineAsync().WaitAsync(Eventually.MaxWait), Is.EqualTo(": heartbeat"));
        Assert.That((await bed.Server.GetAsync("/api/v1/stream/poll" + upToDate)).Text, Is.EqualTo("""{"status":"success","data":[]}"""));
    }

    [Test]
    public async Task Stream_ServerStops_SaysSoAndEnds([Values(Way.Events, Way.WebSocket)] Way way)
    {
        await using StreamBed bed = await StreamBed.StartAsync();
        using HttpClient own = bed.ClientWith("User-Agent", "outlives-the-server");
        await using LiveClient client = bed.Watch(way, "1", client: own);
        await client.NextAsync();
        Task stopped = bed.DisposeAsync().AsTask();
        Assert.That((await client.NextAsync()).GetProperty("error").GetString(), Is.EqualTo("The server is stopping."));
        Assert.That(await client.HasEndedAsync(), Is.True);
        Assert.That(client.CloseStatus, Is.EqualTo(way == Way.WebSocket ? WebSocketCloseStatus.EndpointUnavailable : null));
        await stopped;
    }

    [Test]
    public async Task Stream_BadParameter_IsRefusedAtOnce()
    {
        await using RunningServer server = await RunningServer.StartAsync();
        (string Parameters, string Named)[] mistakes =
        [
            ("", "query"), ("query=sum(", "query"), ("query=rate(1)", "query"), ("query=1&step=99ms", "100ms (setting Stream:MinStep)"),
            ("query=1&step=-1", "step"), ("query=1&step=2d", "and 1d"), ("query=1&step=x", "step"), ("query=1&last_event_id=1.5", "last_event_id"),
        ];
        foreach ((string parameters, string named) in mistakes)
        {
            Answer answer = await server.GetAsync($"/api/v1/stream?{parameters}");
            Assert.That(answer.Status, Is.EqualTo(400), parameters);
            Assert.That(answer.Json.GetProperty("error").GetString(), Does.Contain(named));
        }
    }

    [TestCase("Stream:MaxQueries", "9")]
    [TestCase("Http:MaxConnections", "12")]
    public async Task Stream_OneTooMany_IsRefusedWithTheSetting(string setting, string value)
    {
        await using StreamBed bed = await StreamBed.StartAsync((setting, value));
        LiveClient[] clients = [.. Enumerable.Range(0, 9).Select(i => bed.Watch(Way.WebSocket, $"{i}"))];
        await Task.WhenAll(clients.Select(client => client.NextAsync()));
        Answer refusal = await bed.Server.GetAsync("/api/v1/stream?query=up");
        Assert.That((refusal.Status, refusal.Header("Retry-After")), Is.EqualTo((503, "5")));
        Assert.That(refusal.Text, Does.Contain($"(setting {setting})"));
        await bed.WriteAsync("up value=1");
        await Task.WhenAll(clients.Select(client => client.DisposeAsync().AsTask()));
    }

    [TestCase("/api/v1/stream", "*/*")]
    [TestCase("/api/v1/stream", "text/event-stream")]
    [TestCase("/api/v1/stream/poll", "*/*")]
    public async Task Stream_MoreRejectedThanThereAreConnections_ClosesThemSoThatWritersConnect(string path, string accept)
    {
        await using StreamBed bed = await StreamBed.StartAsync(("Http:MaxConnections", "12"), ("Stream:MaxQueries", "1"));
        await using LiveClient watcher = bed.Watch(Way.WebSocket, "1");
        await watcher.NextAsync();

        for (int i = 0; i < 20; i++)
        {
            using var rejected = new TcpClient();
            await rejected.ConnectAsync(bed.Server.Client.BaseAddress!.Host, bed.Server.Client.BaseAddress.Port);
            await rejected.GetStream().WriteAsync(System.Text.Encoding.ASCII.GetBytes($"GET {path}?query=2 HTTP/1.1\r\nHost: a\r\nAccept: {accept}\r\n\r\n"));
            using var response = new StreamReader(rejected.GetStream());
            Assert.That(await response.ReadToEndAsync().WaitAsync(TimeSpan.FromMinutes(1)), Does.Contain("Stream:MaxQueries").And.Contain("Connection: close"));
        }

        await bed.WriteAsync("up value=1");
    }
}
