using System.Globalization;
using System.Text.Json;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>Queries that could exhaust a server: each is rejected or aborted with a clear error, writes continue, and all resources are released.</summary>
/// <remarks>This is the short form. To measure write throughput during such queries, run bench/Tsdb.LoadGenerator.</remarks>
public sealed class QueryOfDeathTests
{
    private const int SecondsOfData = 10_800;

    // Reads 400,000 samples 10,000 times, which takes minutes of CPU time but little memory. To preserve precision, large values with a small variance are not
    // aggregated incrementally across windows.
    private const string LongQuery = "stddev_over_time((1e12 + vector(time() % 7919))[5d:1s])";

    private static readonly (string Path, string Query, string Start, string End, string Step)[] Queries =
    [
        ("query", "{__name__=~\".+\"}[1y]", "", "10800", ""),
        ("query_range", "count(max_over_time(rate(death[5m])[1h:1s]))", "0", "10800", "1"),
        ("query_range", "max_over_time(max_over_time(max_over_time(death[1h:1s])[1h:1s])[1h:1s])", "0", "10800", "1"),
        ("query_range", "death", "0", "315360000", "0.001"),
        ("query", "count({host=~\"(h*)*(.*.*.*.*)*(x+x+)+y\"})", "", "10800", ""),
        ("query", new string('(', 10_000) + "1" + new string(')', 10_000), "", "0", ""),
        ("query", "max_over_time(vector(1)[10y:1ms])", "", "10800", ""),
        ("query_range", LongQuery, "0", "10000", "1"),
    ];

    [Test]
    public async Task Queries_OfDeathUnderLoad_AreAbortedAndWritesContinue()
    {
        using var directory = new TemporaryDirectory();
        await using ServerProcess server = await ServerProcess.StartAsync(
            directory["data"], "--query-max-bytes", "64MiB", "--query-max-total-bytes", "128MiB", "--query-max-samples", "2000000", "--query-timeout", "3s");
        for (int host = 0; host < 100; host++)
        {
            await server.WriteAsync(Lines(host, 0, 1000));
        }

        using var end = new CancellationTokenSource();
        Task<int> writing = WriteUntilAsync(server, end.Token);
        (int Status, string Text)[] responses = await Task.WhenAll(Queries.Select(query => QueryAllowingAbortAsync(server, query)));
        await end.CancelAsync();
        int written = await writing;

        for (int i = 0; i < responses.Length; i++)
        {
            Assert.That(responses[i].Status, Is.AnyOf(200, 400, 422, 503), $"{Queries[i].Query}: {responses[i].Text}");
            Assert.That(responses[i].Status == 200 || responses[i].Text.Contains("(setting Query:", StringComparison.Ordinal), Is.True, responses[i].Text);
        }

        Assert.That(responses[^1].Status, Is.EqualTo(503), responses[^1].Text);
        Assert.That(written, Is.Positive);
        Assert.That(server.PeakMemoryBytes, Is.LessThan(1L << 30));
        await Eventually.HoldsAsync(async () => (await ActiveAsync(server)).Length == 0, Eventually.MaxWait, () => "A query is still running.");
        string metrics = await server.Client.GetStringAsync("/metrics");
        Assert.That(metrics, Does.Match("query_memory_bytes\\{[^}]*\\} 0\\n"));
        Assert.That(metrics, Does.Match("query_running\\{[^}]*\\} 0\\n"));

        // For concurrent queries, which limit is hit first depends on machine load. Run alone, each of these hits its intended limit.
        foreach ((int query, int status) in ((int, int)[])[(3, 400), (5, 400), (6, 422)])
        {
            (int Status, string Text) alone = await QueryAsync(server, Queries[query]);
            Assert.That(alone.Status, Is.EqualTo(status), alone.Text);
        }
    }

    [Test]
    public async Task Start_AfterKillDuringQuery_LogsQuery()
    {
        using var directory = new TemporaryDirectory();
        await using (ServerProcess killed = await ServerProcess.StartAsync(directory["data"]))
        {
            Task<(int, string)> query = QueryAsync(killed, Queries[^1]);
            await WhenRunningAsync(killed);
            await killed.KillAsync();
            await Assert.ThatAsync(() => query, Throws.InstanceOf<HttpRequestException>());
        }

        await using ServerProcess server = await ServerProcess.StartAsync(directory["data"]);
        await server.WaitForLogAsync(LongQuery);
        Assert.That(server.Output, Does.Contain("was running when the server shut down uncleanly"));
    }

    [Test]
    public async Task Query_ClientDisconnects_IsCanceled()
    {
        using var directory = new TemporaryDirectory();
        await using ServerProcess server = await ServerProcess.StartAsync(directory["data"]);
        using var disconnect = new CancellationTokenSource();
        Task<(int, string)> query = QueryAsync(server, Queries[^1], disconnect.Token);
        await WhenRunningAsync(server);
        await disconnect.CancelAsync();
        await Assert.ThatAsync(() => query, Throws.InstanceOf<OperationCanceledException>());

        await Eventually.HoldsAsync(
            async () => (await ActiveAsync(server)).Length == 0, Eventually.MaxWait, () => "The query is still running after its client disconnected.");
        Assert.That(await server.Client.GetStringAsync("/metrics"), Does.Match("query_ended_total\\{[^}]*outcome=\"canceled\"[^}]*\\} 1"));
    }

    private static Task WhenRunningAsync(ServerProcess server) => Eventually.HoldsAsync(
        async () => (await ActiveAsync(server)).Any(query => query.GetProperty("state").GetString() == "running"),
        Eventually.MaxWait,
        () => "The query did not start.");

    private static async Task<JsonElement[]> ActiveAsync(ServerProcess server)
    {
        string text = await server.Client.GetStringAsync("/api/v1/status/active_queries");
        return [.. JsonElement.Parse(text).GetProperty("data").EnumerateArray()];
    }

    // On a busy machine the timeout may expire while a large result is being sent. Status 200 was already sent, so the server aborts the connection.
    private static async Task<(int Status, string Text)> QueryAllowingAbortAsync(
        ServerProcess server, (string Path, string Query, string Start, string End, string Step) query)
    {
        try
        {
            return await QueryAsync(server, query);
        }
        catch (HttpRequestException aborted) when (aborted.InnerException is IOException && (query == Queries[0] || query == Queries[2]))
        {
            return (200, aborted.Message);
        }
    }

    private static async Task<(int Status, string Text)> QueryAsync(
        ServerProcess server, (string Path, string Query, string Start, string End, string Step) query, CancellationToken cancellationToken = default)
    {
        using var form = new FormUrlEncodedContent(
        [
            KeyValuePair.Create("query", query.Query), KeyValuePair.Create("time", query.End), KeyValuePair.Create("start", query.Start),
            KeyValuePair.Create("end", query.End), KeyValuePair.Create("step", query.Step),
        ]);
        using HttpResponseMessage response = await server.Client.PostAsync("/api/v1/" + query.Path, form, cancellationToken);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync(cancellationToken));
    }

    private static async Task<int> WriteUntilAsync(ServerProcess server, CancellationToken end)
    {
        int written = 0;
        for (int second = 1000; !end.IsCancellationRequested && second < SecondsOfData; second += 100)
        {
            Assert.That(await server.WriteAsync(Lines(0, second, 100)), Is.EqualTo(204));
            written++;
        }

        return written;
    }

    private static string Lines(int host, int fromSecond, int count) => string.Concat(Enumerable.Range(fromSecond, count).Select(second =>
        string.Create(CultureInfo.InvariantCulture, $"death,host=h{host} value={second % 7},other={second} {second * 1_000_000_000L}\n")));
}
