using System.Diagnostics;
using System.Text.Json.Nodes;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;

namespace Tsdb.EndToEnd.Tests.Memory;

/// <summary>SQL under a 512 MB heap, while a client writes. The long form has 30 million rows, and also times cancellation.</summary>
[Platform(Exclude = "Win")]
public sealed class SqlLimitTests
{
    private const int RowsPerWrite = 20_000;
    private const string Some = "(SELECT v FROM m LIMIT 20000)";

    private static readonly int RowCount = TestSize.Of(quick: RowsPerWrite, full: 30_000_000);

    private TemporaryDirectory _directory = null!;
    private ServerProcess _server = null!;
    private int _writeCount;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _directory = new TemporaryDirectory();
        _server = await SmallHeapServer.StartAsync(_directory, 512);
        for (int start = 0; start < RowCount; start += RowsPerWrite)
        {
            // The values are a permutation of the row numbers.
            string lines = string.Concat(Enumerable.Range(start, RowsPerWrite).Select(i => $"m,k={i % 100} v={i * 7_654_321L % RowCount}i {i}000000\n"));
            Assert.That(await _server.WriteAsync(lines), Is.EqualTo(204));
        }
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _server.DisposeAsync();
        _directory.Dispose();
    }

    [TestCase("SELECT * FROM m")]
    [TestCase("SELECT * FROM m ORDER BY time")]
    public async Task Scan_AllRows_Completes(string query) => Assert.That(await WhileWritingAsync(CountLinesAsync(query)), Is.EqualTo(1 + RowCount));

    [TestCase("SELECT $rows - v n FROM m ORDER BY v DESC, k LIMIT 3", "n 1 2 3")]
    [TestCase("SELECT v FROM m ORDER BY v::string LIMIT 3", "v 0 1 10")]
    [TestCase("SELECT $rows / count(*) n, count(DISTINCT k) k, min(v::string) s FROM m GROUP BY v % 2 ORDER BY s", "n,k,s 2,50,0 2,50,1")]
    public async Task Query_FewResultsOfAllRows_Completes(string query, string expected) =>
        Assert.That(await WhileWritingAsync(QueryAsync(query)), Is.EqualTo($"200 {expected}"));

    [TestCaseSource(nameof(Oversized))]
    public async Task Query_Oversized_NamesTheLimit(string query, string error) => Assert.That(await WhileWritingAsync(QueryAsync(query)), Does.Match(error));

    [TestCaseSource(nameof(Endless))]
    public async Task Query_Canceled_Stops(string query)
    {
        for (int round = 0; round < TestSize.Of(quick: 1, full: 4); round++)
        {
            TimeSpan delay = await WhileWritingAsync(CancelAsync(QueryAsync(query), TimeSpan.FromMilliseconds(50 + (300 * round))));
            TestContext.Out.WriteLine($"Stopped after {delay.TotalMilliseconds:F0} ms");
            if (TestSize.IsLong)
            {
                Assert.That(delay, Is.LessThan(TimeSpan.FromSeconds(1)));
            }
        }
    }

    private static IEnumerable<TestCaseData> Oversized()
    {
        const string Memory = "^422 .*bytes of memory";
        const string Size = "^400 .*setting Query:Max";
        yield return Case("cross join", $"SELECT sum(a.v + c.v) FROM m a, (SELECT b.v FROM m b, {Some} s) c", Memory);
        yield return Case("sort", $"SELECT * FROM m, (SELECT v w FROM {Some}) s ORDER BY v", Memory);
        yield return Case("groups", $"SELECT DISTINCT a.v, b.v w FROM m a, {Some} b", Memory);
        yield return Case("string", "SELECT lpad(k, 2000000000, 'x') FROM m", Memory);
        yield return Case("constant string", "SELECT repeat('x', 2000000000)", Memory);
        yield return Case("joined strings", "SELECT string_agg(k, repeat('x', 100000)) FROM m", Memory);
        yield return Case("doubled string", Chain("SELECT k FROM m", previous => $"SELECT concat(k, k, k, k) k FROM {previous}", 16), Memory);
        yield return Case("parentheses", $"SELECT {new string('(', 5000)}1{new string(')', 5000)}", Size);
        yield return Case("subqueries", $"{string.Concat(Enumerable.Repeat("SELECT * FROM (", 900))}SELECT 1{new string(')', 900)}", Size);
        yield return Case("CTEs", Chain("SELECT v FROM m", previous => $"SELECT v FROM {previous} UNION ALL SELECT v FROM {previous}", 30), Size);

        static TestCaseData Case(string name, string query, string error) => new TestCaseData(query, error).SetArgDisplayNames(name);
    }

    private static IEnumerable<TestCaseData> Endless()
    {
        const string Many = $"(SELECT a.v * b.v v FROM m a, {Some} b LIMIT 1000000)";
        yield return Case("cross join", $"SELECT count(*) v FROM m a, {Some} b, {Some} c");
        yield return Case("join without matches", $"SELECT a.v FROM m a JOIN {Some} b ON a.v + b.v < 0");
        yield return Case("sort", $"SELECT v FROM {Many} ORDER BY v::string OFFSET 999999");
        yield return Case("frames", $"SELECT median(v) OVER (ORDER BY v % 1009 ROWS 100000 PRECEDING) v FROM {Many}");

        static TestCaseData Case(string name, string query) =>
            new TestCaseData($"WITH t AS ({query}) SELECT max(v) FROM ({string.Join(" UNION ALL ", Enumerable.Repeat("SELECT v FROM t", 30))})")
                .SetArgDisplayNames(name);
    }

    private static string Chain(string first, Func<string, string> next, int length) =>
        $"WITH t0 AS ({first}){string.Concat(Enumerable.Range(1, length).Select(i => $", t{i} AS ({next($"t{i - 1}")})"))} SELECT * FROM t{length}";

    private async Task<T> WhileWritingAsync<T>(Task<T> work)
    {
        do
        {
            Assert.That(await _server.WriteOnceAsync($"other v=1 {RowCount + _writeCount++}000000"), Is.EqualTo(204));
        }
        while (!await work.EndsWithinAsync(TimeSpan.FromMilliseconds(20)));
        Assert.That(_server.Output, Does.Not.Contain(nameof(OutOfMemoryException)));
        return await work;
    }

    private async Task<TimeSpan> CancelAsync(Task<string> query, TimeSpan after)
    {
        JsonNode? id = null;
        while (id is null && !await query.EndsWithinAsync(after))
        {
            id = JsonNode.Parse(await _server.Client.GetStringAsync("/api/v1/status/active_queries"))!["data"]!.AsArray()
                .FirstOrDefault(active => active!.ToString().Contains("WITH t AS", StringComparison.Ordinal))?["id"];
        }

        long start = Stopwatch.GetTimestamp();
        using HttpResponseMessage response = await _server.Client.DeleteAsync($"/api/v1/admin/queries?id={id}");
        Assert.That(await query, Does.Contain("canceled"));
        return Stopwatch.GetElapsedTime(start);
    }

    private async Task<string> QueryAsync(string query)
    {
        using HttpResponseMessage response = await SendAsync(query);
        return $"{(int)response.StatusCode} {(await response.Content.ReadAsStringAsync()).ReplaceLineEndings(" ").Trim()}";
    }

    private async Task<int> CountLinesAsync(string query)
    {
        using HttpResponseMessage response = await SendAsync(query);
        Stream body = await response.EnsureSuccessStatusCode().Content.ReadAsStreamAsync();
        byte[] buffer = new byte[1 << 16];
        int count = 0;
        while (await body.ReadAsync(buffer) is > 0 and int length)
        {
            count += buffer.AsSpan(0, length).Count((byte)'\n');
        }

        return count;
    }

    private async Task<HttpResponseMessage> SendAsync(string query)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, "/api/v3/query_sql");
        request.Content = JsonContent.Create(new { q = query, format = "csv", @params = new { rows = RowCount } });
        return await _server.Client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
    }
}
