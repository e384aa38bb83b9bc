using System.Globalization;
using System.Net;
using System.Text.Json;
using System.Text.RegularExpressions;
using Google.Protobuf;
using Snappier;
using Tsdb.Differential.Tests.Data;
using Tsdb.Differential.Tests.Generating;
using Tsdb.Differential.Tests.Querying;
using Tsdb.Testing.Processes;
using Tsdb.Testing.RemoteRead;
using Tsdb.Testing.Samples;

namespace Tsdb.Differential.Tests.Sharding;

/// <summary>Compares every kind of read over three shard groups with a single server that has the same data.</summary>
/// <remarks>TSDB_DIFFERENTIAL_QUERIES sets the count of random queries (default 200) and TSDB_SEED the seed (default 1).</remarks>
[NonParallelizable]
public sealed partial class ShardedReadsTests
{
    private const string Mixed = "match[]={__name__=~\"long|changing|latency|flapping|odd.name\"}&match[]=flapping{job=\"api\"}";

    private const int TradeCount = 20_000;

    private readonly ShardedPair _servers = new("--query-batch-rows", "3");

    [OneTimeSetUp]
    public async Task StartServers()
    {
        await _servers.StartAsync();
        await _servers.WriteAsync(ShardedData.Messages(TestSize.Seed, TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds()));
    }

    [SetUp]
    public Task RestartStoppedNode() => _servers.RestartIfStoppedAsync();

    [OneTimeTearDown]
    public async Task StopServers() => await _servers.DisposeAsync();

    [Test]
    public async Task RandomShardedQueries_MatchOneServer()
    {
        int count = TestSize.Of(quick: 200, full: 4000, "TSDB_DIFFERENTIAL_QUERIES");
        var floats = new QueryGrammar(new Random(TestSize.Seed));
        var histograms = new HistogramGrammar(new Random(TestSize.Seed));
        QueryRequest[] requests = [.. Enumerable.Range(0, count).Select(i => i % 2 == 0 ? floats.Next() : ShardedData.Renamed(histograms.Next()))];
        var results = new (QueryResponse Expected, string? Difference)[count];

        await Parallel.ForAsync(0, count, new ParallelOptions { MaxDegreeOfParallelism = 4 }, async (i, _) => results[i] = await CompareAsync(requests[i]));

        string[] failures =
            [.. requests.Zip(results).Where(pair => pair.Second.Difference is not null).Select(pair => $"{pair.First}\n  {pair.Second.Difference}")];
        int withSamples = results.Count(result => result.Expected.HasSamples);
        int annotated = results.Count(result => result.Expected.Annotations.Count > 0);
        int failed = results.Count(result => result.Expected.ErrorType is not null);
        TestContext.Out.WriteLine(
            $"Seed {TestSize.Seed}: {failures.Length} of {count} results differ; {withSamples} with samples, {annotated} annotated, {failed} errors.\n"
            + string.Join("\n\n", failures));
        Assert.That(failures, Is.Empty);
        Assert.That(withSamples, Is.AtLeast(count / 2));
    }

    [TestCase("{__name__=~\"long|changing|latency|flapping\"}[30m]", 200)]
    [TestCase("sum by (job) (rate(latency[5m]))[5m:1m]", 200)]
    [TestCase("rate(latency[2m])[5m:1m]", 200)]
    [TestCase("quantile_over_time(scalar(count(replicas)) / 10, changing[10m])", 200)]
    [TestCase("sum_over_time({__name__=~\"long\"}[1h]) + predict_linear(long[1h], scalar(count(replicas)))", 200)]
    [TestCase("sum({__name__=~\"latency|size\"})", 200)]
    [TestCase("abs(typed_errors) / abs(typed_bytes)", 200)]
    [TestCase("count(-typed_errors unless -typed_bytes)", 200)]
    [TestCase("sum(abs({__name__=~\"typed_.+\", id=~\"1|2|3\"}))", 422)]
    [TestCase("sum(abs({__name__=~\"replicas|sent_bytes_total\"}))", 422)]
    [TestCase("replicas + on (job) replicas", 422)]
    [TestCase("topk(NaN, replicas)", 422)]
    public async Task Query_MatchesOneServer(string query, int status)
    {
        (QueryResponse expected, string? difference) = await CompareAsync(new QueryRequest(query, ShardedData.Seconds));

        Assert.That(difference, Is.Null);
        Assert.That(expected.Status, Is.EqualTo(status), expected.Error);
    }

    [TestCase("sum(max_over_time(replicas[1d:10ms]))", "Query:MaxSamples")] // in the groups
    [TestCase("sum(max_over_time(replicas[1d:30ms]))", "Query:MaxBytes")]
    [TestCase("max_over_time(many_total[5m:300ms]) and on () max_over_time(sort(many_total)[1m:60ms])", "Query:MaxBytes")] // at the coordinator
    public async Task Query_BeyondLimit_NamesSetting(string query, string setting)
    {
        QueryResponse response = await new QueryRequest(query, ShardedData.Seconds + 120).SendAsync(_servers.Cluster);

        Assert.That((response.Status, response.ErrorType), Is.EqualTo((422, "execution")));
        Assert.That(response.Error, Does.Contain($"(setting {setting})"));
    }

    [Test]
    public async Task Query_BeyondTimeout_TimesOut()
    {
        (HttpStatusCode status, string text) = await PostAsync(
            _servers.Cluster, $"/api/v1/query?query=sum(quantile_over_time(0.5, many_total[5m:10ms]))&time={ShardedData.Seconds + 200}&timeout=100ms");

        Assert.That(status, Is.EqualTo(HttpStatusCode.ServiceUnavailable), text);
        Assert.That(text, Does.Contain("\"errorType\":\"timeout\""));
    }

    [Test]
    public async Task InfluxQL_MatchesOneServer_AndLimitsAndAggregatesRunInTheGroups()
    {
        string[] queries =
        [
            "SELECT * FROM trades ORDER BY time DESC LIMIT 5",
            "SELECT * FROM trades LIMIT 5",
            "SELECT first(price), last(venue) FROM trades GROUP BY symbol",
            "SELECT count(price), sum(size), mean(price), min(price), max(size) FROM trades GROUP BY symbol",
            "SELECT sum(price), max(price) FROM trades WHERE time >= 1500000100s AND time < 1500019000s GROUP BY time(1h)",
        ];
        await WriteTradesAsync();
        double before = await SentBytesAsync();
        foreach (string query in queries)
        {
            await AssertMatchesAsync(query);
        }

        double reduced = await SentBytesAsync() - before;
        await AssertMatchesAsync("SELECT median(price) FROM trades");
        double ofOneField = await SentBytesAsync() - before - reduced;

        TestContext.Out.WriteLine($"All queries: {reduced} bytes; all samples of one field: {ofOneField} bytes.");
        Assert.That(reduced, Is.LessThan(ofOneField / 2));
        await AssertMatchesAsync("SELECT size FROM trades WHERE size > 995");
        await AssertMatchesAsync("SELECT count(venue) FROM trades WHERE venue = 'v7'");

        async Task AssertMatchesAsync(string query)
        {
            string path = $"/query?db=market&q={Uri.EscapeDataString(query)}";
            string expected = await _servers.Single.GetStringAsync(path);
            Assert.That(await _servers.Cluster.GetStringAsync(path), Is.EqualTo(expected), query);
            Assert.That(expected, Does.Contain("\"values\""));
        }

        async Task<double> SentBytesAsync()
        {
            await Task.Delay(TimeSpan.FromMilliseconds(350)); // the exporter caches its response for 300 ms
            string[] pages = await Task.WhenAll(_servers.Nodes.Select(node => node.Client.GetStringAsync("/metrics")));
            return pages.SelectMany(page => page.Split('\n'))
                .Where(line => line.StartsWith("cluster_sent_bytes_total", StringComparison.Ordinal) && line.Contains("\"query\"", StringComparison.Ordinal))
                .Sum(line => double.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture));
        }
    }

    [Test]
    public async Task SqlSpans_OfRandomTables_AgreeWithTheModel()
    {
        foreach (int seed in Enumerable.Range(TestSize.Seed, TestSize.Of(quick: 30, full: 2000, "TSDB_SPAN_TABLES")))
        {
            var table = new SpanTable(seed);
            using var lines = new StringContent(string.Join('\n', table.Lines));
            using HttpResponseMessage written = (await _servers.Cluster.PostAsync("/write?db=spans", lines)).EnsureSuccessStatusCode();

            (string[][] rows, string[][] imbalance) = (await QueryAsync(table.Query), await QueryAsync(table.ImbalanceQuery));

            Assert.That(NumberOf(imbalance[0][0]), Is.LessThan(1e-6), table.ImbalanceQuery);
            Assert.That(table.DifferenceFrom(rows.Select(row => (row[0], Array.ConvertAll(row[1..], NumberOf)))), Is.Null);
        }

        async Task<string[][]> QueryAsync(string query)
        {
            string csv = await _servers.Cluster.GetStringAsync($"/api/v3/query_sql?db=spans&format=csv&q={Uri.EscapeDataString(query)}");
            return [.. csv.Split('\n', StringSplitOptions.RemoveEmptyEntries).Skip(1).Select(line => line.Split(','))];
        }

        static double? NumberOf(string cell) => cell is "" ? null : double.Parse(cell, CultureInfo.InvariantCulture);
    }

    [TestCase("/api/v1/series?" + Mixed)]
    [TestCase("/api/v1/status/tsdb?date=2023-11-14&topN=5")]
    [TestCase("/api/v1/status/tsdb?date=0&match[]=many_total&match[]=flapping")]
    [TestCase("/api/v1/series?match[]=many_total&limit=7")]
    [TestCase("/api/v1/series?match[]=flapping&start=1700001000&end=1700001010")]
    [TestCase("/api/v1/labels")]
    [TestCase("/api/v1/labels?limit=3&" + Mixed)]
    [TestCase("/api/v1/label/__name__/values")]
    [TestCase("/api/v1/label/id/values?limit=7")]
    [TestCase("/api/v1/label/id/values?limit=30&match[]=recent")]
    [TestCase("/api/v1/query_exemplars?query=recent")]
    [TestCase("/api/v1/metadata")]
    [TestCase("/federate?match[]=recent")]
    public async Task Lookup_MatchesOneServer(string path)
    {
        string expected = await _servers.Single.GetStringAsync(path);

        Assert.That(await _servers.Cluster.GetStringAsync(path), Is.EqualTo(expected));
        Assert.That(expected, Has.Length.GreaterThan(60));
    }

    [TestCase("/api/v1/export", Mixed)]
    [TestCase("/api/v1/export", Mixed + "&lossless=true")]
    [TestCase("/api/v1/export/csv", "match[]=flapping")]
    public async Task Export_HasLinesOfOneServer(string path, string form)
    {
        (HttpStatusCode status, string expected) = await PostAsync(_servers.Single, path, form);
        (_, string text) = await PostAsync(_servers.Cluster, path, form);

        Assert.That(status, Is.EqualTo(HttpStatusCode.OK));
        Assert.That(text.Split('\n').Order(StringComparer.Ordinal), Is.EqualTo(expected.Split('\n').Order(StringComparer.Ordinal)));
    }

    [Test]
    public async Task RemoteRead_MatchesOneServer([Values] ReadRequest.Types.ResponseType type)
    {
        var query = new Testing.RemoteRead.Query
        {
            EndTimestampMs = (DataSeries.StartSeconds + DataSeries.DurationSeconds) * 1000,
            Matchers = { new LabelMatcher { Type = LabelMatcher.Types.Type.Re, Name = "__name__", Value = "long|changing|latency|flapping" } },
        };
        byte[] request = Snappy.CompressToArray(new ReadRequest { Queries = { query }, AcceptedResponseTypes = { type } }.ToByteArray());

        byte[] expected = await ReadAsync(_servers.Single);

        Assert.That((await ReadAsync(_servers.Cluster)).AsSpan().SequenceEqual(expected), Is.True);
        Assert.That(expected, Has.Length.GreaterThan(10_000));

        async Task<byte[]> ReadAsync(HttpClient server)
        {
            using var content = new ByteArrayContent(request) { Headers = { { "Content-Type", "application/x-protobuf" }, { "Content-Encoding", "snappy" } } };
            using HttpResponseMessage response = await server.PostAsync("/api/v1/read", content);
            return await response.EnsureSuccessStatusCode().Content.ReadAsByteArrayAsync();
        }
    }

    [Test]
    public async Task LiveQuery_CoversAllGroups()
    {
        string text = await _servers.Cluster.GetStringAsync("/api/v1/stream/poll?query=count(last_over_time(recent[1d]))&step=100ms");

        Assert.That(text, Does.Contain($",\"{ShardedData.RecentSeries}\"]"));
    }

    [Test]
    public async Task Explain_ShowsPartOfEachGroup([Values] bool analyzes)
    {
        string text = await _servers.Cluster.GetStringAsync(
            $"/api/v1/explain?query=sum by (region) (rate(few_total[5m]))&time={ShardedData.Seconds}&analyze={(analyzes ? "true" : "false")}");

        JsonElement[] parts = [.. JsonElement.Parse(text).GetProperty("data").GetProperty("plan").GetProperty("children").EnumerateArray()];
        Assert.That(parts.Select(part => part.GetProperty("group").GetString()), Is.EqualTo(["1", "b", "c"]));
        Assert.That(parts.Select(part => part.GetProperty("children")[0].GetProperty("operator").GetString()), Is.All.EqualTo("rate"));
    }

    [Test]
    public async Task Aggregation_FiftyTimesTheSeries_SendsNoMoreBytes()
    {
        double few = await BytesSentForAsync("sum by (region) (rate( few_total[5m]))");
        double many = await BytesSentForAsync("sum by (region) (rate(many_total[5m]))");

        Assert.That(many, Is.EqualTo(few).And.InRange(100, 4096));
    }

    [Test]
    public async Task Partial_UnknownValue_Is400()
    {
        (HttpStatusCode status, string text) = await PostAsync(_servers.Cluster, "/api/v1/query?query=recent&partial=maybe");

        Assert.That(status, Is.EqualTo(HttpStatusCode.BadRequest));
        Assert.That(text, Does.Contain("expected allow or deny"));
    }

    [Test]
    public async Task StoppedGroup_AnyRead_IsNeverSilentlyShort()
    {
        const string Reason = "Shard group c is unavailable";
        string[] reads =
        [
            "/api/v1/query?query=count(recent)", "/api/v1/query?query=recent[1h]", "/api/v1/query_range?query=recent&start=0&end=60&step=30",
            "/api/v1/series?match[]=recent", "/api/v1/labels?limit=0",
        ];
        string[] exports = ["/api/v1/export?match[]=recent", "/api/v1/export?match[]=recent&lossless=true", "/api/v1/export/csv?match[]=recent"];
        await _servers.Nodes[2].KillAsync();

        foreach (string path in reads.Concat(exports).Concat(exports.Select(export => $"{export}&partial=allow")))
        {
            await AssertAsync(HttpStatusCode.ServiceUnavailable, Reason, path);
        }

        await AssertAsync(HttpStatusCode.ServiceUnavailable, Reason, "/api/v1/query_exemplars?query=recent");
        foreach (string path in reads)
        {
            await AssertAsync(HttpStatusCode.OK, $"The result is incomplete. {Reason}", $"{path}&partial=allow");
            await AssertAsync(HttpStatusCode.OK, $"The result is incomplete. {Reason}", path, "partial=allow");
        }

        Assert.That(await _servers.Cluster.GetStringAsync("/api/v1/label/id/values?match[]=recent&partial=allow"), Does.Contain(Reason));
        using HttpResponseMessage denied = await _servers.Cluster.GetAsync("/federate?match[]=recent");
        using HttpResponseMessage allowed = await _servers.Cluster.GetAsync("/federate?match[]=recent&partial=allow");
        Assert.That(denied.StatusCode, Is.EqualTo(HttpStatusCode.ServiceUnavailable));
        Assert.That(allowed.Headers.ToString(), Does.Contain(Reason));

        async Task AssertAsync(HttpStatusCode expected, string message, string path, string form = "")
        {
            (HttpStatusCode status, string text) = await PostAsync(_servers.Cluster, path, form);
            Assert.That((status, text.Contains(message, StringComparison.Ordinal)), Is.EqualTo((expected, true)), $"{path} {form}: {text}");
        }
    }

    private static async Task<(HttpStatusCode Status, string Text)> PostAsync(HttpClient server, string path, string form = "")
    {
        using var content = new StringContent(form, null, "application/x-www-form-urlencoded");
        using HttpResponseMessage response = await server.PostAsync(path, content);
        return (response.StatusCode, await response.Content.ReadAsStringAsync());
    }

    // On an overloaded machine a node can miss its heartbeats, which the cluster rightly reports.
    private static bool IsStalled(QueryResponse response) =>
        response.Error.EndsWith("does not answer in time.", StringComparison.Ordinal)
        || response.Annotations.Any(annotation => annotation.Contains("No quorum", StringComparison.Ordinal));

    // An error about duplicates quotes the first that it finds, which depends on the order of the series.
    [GeneratedRegex(@"\{.*\}")]
    private static partial Regex QuotedSeries();

    [GeneratedRegex("""^\w*cluster_sent_bytes_total\{[^}]*kind="query"[^}]*\} (\S+)""", RegexOptions.Multiline)]
    private static partial Regex SentBytes();

    private async Task<(QueryResponse Expected, string? Difference)> CompareAsync(QueryRequest request)
    {
        QueryResponse expected = await request.SendAsync(_servers.Single);
        QueryResponse actual = null!;
        await Eventually.HoldsAsync(async () => !IsStalled(actual = await request.SendAsync(_servers.Cluster)), Eventually.MaxWait, () => actual.Text);
        string? difference = QuotedSeries().Replace(actual.Error, "") != QuotedSeries().Replace(expected.Error, "")
            ? $"error \"{actual.Error}\", expected \"{expected.Error}\""
            : !actual.Annotations.SetEquals(expected.Annotations)
                ? $"annotations {string.Join(" | ", actual.Annotations)}, expected {string.Join(" | ", expected.Annotations)}"
                : ResponseComparer.Difference(request, actual, expected);
        return (expected, difference);
    }

    // The lesser of two attempts, because retries and the reads of background tasks are counted too.
    private async Task<double> BytesSentForAsync(string query)
    {
        (double least, double before) = (double.MaxValue, await SettledTotalAsync());
        for (int attempt = 0; attempt < 2; attempt++)
        {
            Assert.That((await new QueryRequest(query, ShardedData.Seconds).SendAsync(_servers.Cluster)).Series, Has.Count.EqualTo(2));
            double after = await SettledTotalAsync();
            (least, before) = (Math.Min(least, after - before), after);
        }

        return least;

        // A scrape can lag behind the counters, so poll until they have stopped changing.
        async Task<double> SettledTotalAsync()
        {
            var totals = new List<double>();
            await Eventually.HoldsAsync(
                async () =>
                {
                    totals.Add(await TotalAsync());
                    return totals is [.., var first, _, _, var last] && first == last;
                },
                Eventually.MaxWait,
                () => string.Join(", ", totals));
            return totals[^1];
        }

        async Task<double> TotalAsync()
        {
            double total = 0;
            foreach (ServerProcess node in _servers.Nodes)
            {
                total += SentBytes().Matches(await node.Client.GetStringAsync("/metrics"))
                    .Sum(match => double.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture));
            }

            return total;
        }
    }

    // Prices are multiples of 1/4, so that their sums do not depend on the order.
    private async Task WriteTradesAsync()
    {
        string lines = string.Join('\n', Enumerable.Range(0, TradeCount).Select(i => string.Create(
            CultureInfo.InvariantCulture,
            $"trades,symbol=s{i % 12} price={i * 31 % 997 / 4.0},size={i * 7919 % 1000}i,venue=\"v{i % 499}\" {1_500_000_000 + i}")));
        foreach (HttpClient server in (HttpClient[])[_servers.Single, _servers.Cluster])
        {
            using var content = new StringContent(lines);
            using HttpResponseMessage response = await server.PostAsync("/write?db=market&precision=s", content);
            response.EnsureSuccessStatusCode();
        }
    }
}
