using System.Net.Http.Headers;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>
/// Every protocol works through any node: data written to one node appears in queries, exports and listings on all nodes, and deletions apply to all nodes.
/// </summary>
public sealed class ClusterProtocolsTests
{
    private const int ServerCount = 3;
    private const int Time = 1_700_000_000;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    private static readonly (string Path, string Body, string Type)[] Writes =
    [
        (
            "/api/v1/import/prometheus",
            $"# TYPE m_text counter\nm_text_total 1 {Time} # {{trace_id=\"ab\"}} 1\n# EOF\n",
            "application/openmetrics-text; version=1.0.0"),
        ("/api/v1/import", $$"""{"metric":{"__name__":"m_lines"},"values":[1],"timestamps":[{{Time}}000]}""" + "\n", "application/json"),
        ("/api/v1/import/csv?format=1:time:unix_s,2:metric:m_csv", $"{Time},1\n", "text/csv"),
        ("/api/v2/write?org=o&bucket=b&precision=s", $"m v2=1 {Time}\n", "text/plain"),
        ("/api/v3/write_lp?db=b&precision=second", $"m v3=1 {Time}\n", "text/plain"),
        ("/metrics/job/push", "m_pushed 1\n", "text/plain"),
    ];

    private ClusterHarness _cluster = null!;

    [SetUp]
    public void SetUp() => _cluster = new ClusterHarness();

    [TearDown]
    public async Task TearDown() => await _cluster.DisposeAsync();

    [Test]
    public async Task EachProtocol_WrittenThroughAnyNode_IsVisibleOnAllNodes()
    {
        LongForm.Require();
        await _cluster.StartAsync(Enumerable.Range(1, ServerCount), "--push-interval", "200ms");
        for (int i = 0; i < Writes.Length * ServerCount; i++)
        {
            (string path, string body, string type) = Writes[i / ServerCount];
            await SendAsync((i % ServerCount) + 1, HttpMethod.Post, path, body, type);
        }

        await AssertOnAllAsync("count({__name__=~'m_.+'} @ 1700000000)", 5);
        await AssertOnAllAsync("count(m_pushed)", 1);
        await WaitOnAllAsync("/api/v1/export?match[]=m_lines", "\"values\":[1]");
        await WaitOnAllAsync("/api/v1/query_exemplars?query=m_text_total&start=1699999999&end=1700000001", "\"trace_id\":\"ab\"");
        await WaitOnAllAsync("/query?db=b&q=SHOW%20FIELD%20KEYS%20FROM%20m", "\"v2\"");

        await SendAsync(2, HttpMethod.Delete, "/metrics/job/push", "", "text/plain");
        await SendAsync(
            3, HttpMethod.Post, "/api/v2/delete?org=o&bucket=b",
            """{"start":"2023-01-01T00:00:00Z","stop":"2024-01-01T00:00:00Z","predicate":"_measurement=\"m\" AND _field=\"v2\""}""", "application/json");

        await AssertOnAllAsync("count(m_pushed)", double.NaN);
        await AssertOnAllAsync("count({__name__=~'m_.+'} @ 1700000000)", 4);
        await PushedGroupsSurviveAFailoverAsync();
    }

    // Not a separate test, because starting a cluster takes longer than this check.
    private async Task PushedGroupsSurviveAFailoverAsync()
    {
        await SendAsync(2, HttpMethod.Put, "/metrics/job/kept", "m_pushed 7\n", "text/plain");
        await _cluster.KillAsync(1);
        long killedSeconds = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() + 1;
        string repeated = $"sum(m_pushed and timestamp(m_pushed) > {killedSeconds})";
        await Eventually.HoldsAsync(async () => await QueryNowAsync(2, repeated) == 7 && await QueryNowAsync(3, repeated) == 7, WaitTimeout, _cluster.Describe);

        await SendAsync(3, HttpMethod.Delete, "/metrics/job/kept", "", "text/plain");
        Assert.That(await QueryNowAsync(2, "count(m_pushed)"), Is.NaN);
    }

    private Task<double> QueryNowAsync(int server, string query) =>
        _cluster.Servers[server].QueryNumberAsync(query, TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() + 1);

    private async Task SendAsync(int server, HttpMethod method, string path, string body, string type)
    {
        using var request = new HttpRequestMessage(method, path) { Content = new StringContent(body) };
        request.Content.Headers.ContentType = MediaTypeHeaderValue.Parse(type);
        using HttpResponseMessage response = await _cluster.Servers[server].Client.SendAsync(request);
        string text = await response.Content.ReadAsStringAsync();
        Assert.That(response.IsSuccessStatusCode, Is.True, $"{path} through server {server}: {response.StatusCode} {text}");
    }

    private async Task AssertOnAllAsync(string query, double count)
    {
        for (int server = 1; server <= ServerCount; server++)
        {
            Assert.That(await QueryNowAsync(server, query), Is.EqualTo(count), $"{query} at server {server}");
        }
    }

    private async Task WaitOnAllAsync(string path, string part)
    {
        for (int server = 1; server <= ServerCount; server++)
        {
            string text = "";
            int node = server;
            await Eventually.HoldsAsync(
                async () => (text = await _cluster.Servers[node].Client.GetStringAsync(path)).Contains(part, StringComparison.Ordinal),
                WaitTimeout,
                () => $"{path} at server {node}: {text}");
        }
    }
}
