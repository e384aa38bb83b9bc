using System.Net.Sockets;
using System.Net.WebSockets;
using System.Text.Json;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Endpoints.Streaming;

[NonParallelizable] // metrics are process-wide
public sealed class StreamTests
{
    private const long Step = StreamHarness.StepMs;

    // Produces a 2 MB result, which exceeds the buffers between server and client.
    private static readonly string WideLines = string.Concat(Enumerable.Range(0, 200).Select(i => $"wide,n={i},text={new string('x', 10_000)} value=1\n"));

    [Test]
    public async Task Stream_EachStep_MatchesInstantQuery([Values] StreamTransport transport)
    {
        await using StreamHarness harness = await StreamHarness.StartAsync();
        const string query = """label_replace(room, "note", "two\n\nlines", "", "")""";
        await using LiveClient client = harness.Watch(transport, query);
        long id = await client.NextIdAsync();
        foreach (int value in (int[])[21, 22, 23])
        {
            await harness.WriteAsync($"room value={value}");
            id += Step;
            Response instant = await harness.Server.PostFormAsync("/api/v1/query", ("query", query), ("time", $"{id / 1000}.{id % 1000:000}"));
            Assert.That((await client.NextAsync()).GetRawText(), Is.EqualTo($"{{\"id\":{id},{instant.Text[1..]}").And.Contain($"\"{value}\"]"));
        }
    }

    [Test]
    public async Task Stream_Reconnect_ReplaysUpTo100MissedStepsAndContinues([Values] StreamTransport transport)
    {
        await using StreamHarness harness = await StreamHarness.StartAsync();
        await using LiveClient before = harness.Watch(StreamTransport.Poll, "time()");
        long lastId = await before.NextIdAsync();
        foreach (int missedSteps in (int[])[0, 1, 7, 101, 5000])
        {
            harness.Advance(missedSteps);
            long current = lastId + (missedSteps * Step);
            await using LiveClient client = harness.Watch(transport, "time()", lastId);
            for (long id = Math.Max(lastId + Step, current - (100 * Step)); id <= current; id += Step)
            {
                JsonElement message = await client.NextAsync();
                Assert.That(message.GetProperty("id").GetInt64(), Is.EqualTo(id));
                Assert.That(message.GetProperty("data").GetProperty("result")[0].GetDecimal() * 1000, Is.EqualTo(id));
            }

            harness.Advance();
            Assert.That(lastId = await client.NextIdAsync(), Is.EqualTo(current + Step));
        }
    }

    [Test]
    public async Task Stream_ManyWatchers_ShareOneEvaluationAndAreCleanedUp()
    {
        await using StreamHarness harness = await StreamHarness.StartAsync();
        LiveClient[] clients = [.. Enumerable.Range(0, 30).Select(i => harness.Watch((StreamTransport)(i % 3), "time()"))];
        for (int step = 1; step <= 5; step++)
        {
            harness.Advance();
            Assert.That((await Task.WhenAll(clients.Select(client => client.NextIdAsync()))).Distinct().Count(), Is.EqualTo(1));
            Assert.That(await harness.MetricAsync("stream_evaluations_total"), Is.EqualTo(step));
        }

        await Task.WhenAll(clients.Select(client => client.DisposeAsync().AsTask()));
        await harness.UntilAsync("stream_watchers", 0);
        await harness.UntilAsync("stream_queries", 0);
    }

    [Test]
    public async Task Stream_SlowReader_SkipsToNewestWithoutBlockingOthers(
        [Values(StreamTransport.Events, StreamTransport.WebSocket)] StreamTransport transport)
    {
        await using StreamHarness harness = await StreamHarness.StartAsync(("Stream:MaxMessageBytes", "4MiB"));
        await using LiveClient slow = harness.Watch(transport, "wide");
        await using LiveClient fast = harness.Watch(transport, "wide");
        await slow.NextAsync();
        await harness.WriteAsync(WideLines);
        long newest = await fast.NextIdAsync();
        for (int i = 0; i < 20; i++)
        {
            harness.Advance();
            Assert.That(await fast.NextIdAsync(), Is.EqualTo(newest += Step));
        }

        int stale = 0;
        while (await slow.NextIdAsync() != newest)
        {
            stale++;
        }

        Assert.That(stale, Is.AtMost(5), "only messages already in flight");
        Assert.That(await harness.MetricAsync("stream_skipped_steps_total"), Is.EqualTo(20 - stale));
    }

    [Test]
    public async Task Stream_SendTimeout_ClosesStream([Values(StreamTransport.Events, StreamTransport.WebSocket)] StreamTransport transport)
    {
        await using StreamHarness harness = await StreamHarness.StartAsync(("Stream:MaxMessageBytes", "4MiB"), ("Stream:SendTimeout", "100ms"));
        await using LiveClient client = harness.Watch(transport, "wide");
        await client.NextAsync();
        Assert.That(await harness.MetricAsync("stream_watchers"), Is.EqualTo(1));
        await harness.WriteAsync(WideLines);
        await Eventually.HoldsAsync(
            async () =>
            {
                harness.Advance();
                return await harness.MetricAsync("stream_watchers") == 0;
            },
            Eventually.MaxWait,
            () => "The stream is still open.");
    }

    [Test]
    public async Task Stream_StepFails_ReportsErrorAndContinues()
    {
        await using StreamHarness harness = await StreamHarness.StartAsync();
        await harness.WriteAsync(WideLines);
        await using LiveClient client = harness.Watch(StreamTransport.Events, "wide");
        Assert.That((await client.NextAsync()).GetProperty("error").GetString(), Does.Contain("1048576 (setting Stream:MaxMessageBytes)"));
        harness.Advance(60_000);
        Assert.That((await client.NextAsync()).GetProperty("status").GetString(), Is.EqualTo("success"));
    }

    [Test]
    public async Task Stream_ClockStepsBack_ContinuesFromNewTime()
    {
        await using StreamHarness harness = await StreamHarness.StartAsync();
        await using LiveClient client = harness.Watch(StreamTransport.Events, "1");
        long id = await client.NextIdAsync();
        harness.Advance(-1000);
        Assert.That(await client.NextIdAsync(), Is.EqualTo(id - (1000 * Step)));
    }

    [Test]
    public async Task Stream_Idle_SendsHeartbeats()
    {
        await using StreamHarness harness = await StreamHarness.StartAsync();
        string upToDate = $"?query=1&last_event_id={long.MaxValue}";
        using HttpClient browser = harness.ClientWith("Accept-Encoding", "gzip, zstd");
        using var events = new StreamReader(await browser.GetStreamAsync("/api/v1/stream" + upToDate));
        Assert.That(await events.ReadLineAsync().WaitAsync(Eventually.MaxWait), Is.EqualTo(": heartbeat"));
        Assert.That((await harness.Server.GetAsync("/api/v1/stream/poll" + upToDate)).Text, Is.EqualTo("""{"status":"success","data":[]}"""));
    }

    [Test]
    public async Task Stream_ServerStops_SendsErrorAndEnds([Values(StreamTransport.Events, StreamTransport.WebSocket)] StreamTransport transport)
    {
        await using StreamHarness harness = await StreamHarness.StartAsync();
        using HttpClient own = harness.ClientWith("User-Agent", "outlives-the-server");
        await using LiveClient client = harness.Watch(transport, "1", client: own);
        await client.NextAsync();
        Task stopped = harness.DisposeAsync().AsTask();
        Assert.That((await client.NextAsync()).GetProperty("error").GetString(), Is.EqualTo("The server is stopping."));
        Assert.That(await client.HasEndedAsync(), Is.True);
        Assert.That(client.CloseStatus, Is.EqualTo(transport == StreamTransport.WebSocket ? WebSocketCloseStatus.EndpointUnavailable : null));
        await stopped;
    }

    [Test]
    public async Task Stream_BadParameter_IsRejectedImmediately()
    {
        await using RunningServer server = await RunningServer.StartAsync();
        (string Parameters, string Named)[] cases =
        [
            ("", "query"), ("query=sum(", "query"), ("query=rate(1)", "query"), ("query=1&step=99ms", "100ms (setting Stream:MinStep)"),
            ("query=1&step=-1", "step"), ("query=1&step=2d", "and 1d"), ("query=1&step=x", "step"), ("query=1&last_event_id=1.5", "last_event_id"),
        ];
        foreach ((string parameters, string named) in cases)
        {
            Response response = await server.GetAsync($"/api/v1/stream?{parameters}");
            Assert.That(response.Status, Is.EqualTo(400), parameters);
            Assert.That(response.Json.GetProperty("error").GetString(), Does.Contain(named));
        }
    }

    [TestCase("Stream:MaxQueries", "9")]
    [TestCase("Http:MaxConnections", "12")]
    public async Task Stream_LimitExceeded_ErrorNamesSetting(string setting, string value)
    {
        await using StreamHarness harness = await StreamHarness.StartAsync((setting, value));
        LiveClient[] clients = [.. Enumerable.Range(0, 9).Select(i => harness.Watch(StreamTransport.WebSocket, $"{i}"))];
        await Task.WhenAll(clients.Select(client => client.NextAsync()));
        Response rejection = await harness.Server.GetAsync("/api/v1/stream?query=up");
        Assert.That((rejection.Status, rejection.Header("Retry-After")), Is.EqualTo((503, "5")));
        Assert.That(rejection.Text, Does.Contain($"(setting {setting})"));
        await harness.WriteAsync("up value=1");
        await Task.WhenAll(clients.Select(client => client.DisposeAsync().AsTask()));
    }

    [TestCase("/api/v1/stream", "*/*")]
    [TestCase("/api/v1/stream", "text/event-stream")]
    [TestCase("/api/v1/stream/poll", "*/*")]
    public async Task Stream_MoreRejectionsThanMaxConnections_ClosesThemSoWritersCanConnect(string path, string accept)
    {
        await using StreamHarness harness = await StreamHarness.StartAsync(("Http:MaxConnections", "12"), ("Stream:MaxQueries", "1"));
        await using LiveClient watcher = harness.Watch(StreamTransport.WebSocket, "1");
        await watcher.NextAsync();

        for (int i = 0; i < 20; i++)
        {
            using var rejected = new TcpClient();
            await rejected.ConnectAsync(harness.Server.Client.BaseAddress!.Host, harness.Server.Client.BaseAddress.Port);
            await rejected.GetStream().WriteAsync(System.Text.Encoding.ASCII.GetBytes($"GET {path}?query=2 HTTP/1.1\r\nHost: a\r\nAccept: {accept}\r\n\r\n"));
            using var response = new StreamReader(rejected.GetStream());
            Assert.That(await response.ReadToEndAsync().WaitAsync(TimeSpan.FromMinutes(1)), Does.Contain("Stream:MaxQueries").And.Contain("Connection: close"));
        }

        await harness.WriteAsync("up value=1");
    }
}
