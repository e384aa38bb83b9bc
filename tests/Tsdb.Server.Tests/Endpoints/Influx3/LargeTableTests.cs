using System.Text.Json;
using Apache.Arrow;

namespace Tsdb.Server.Tests.Endpoints.Influx3;

/// <summary>Results of many batches, and failures after the first.</summary>
public sealed class LargeTableTests
{
    private const string Path = "/api/v3/query_influxql?db=d";
    private const int Rows = 30_000;

    private RunningServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _server = await RunningServer.StartAsync(("Storage:MemtableBytes", "256MiB"));
        IEnumerable<string> sparse = Enumerable.Range(0, Rows).Select(i =>
            $"sparse,k={i % 3} n={i}i{(i % 5 == 0 ? "" : $",b={i % 2 == 0}")}{(i % 7 == 0 ? "" : $",s=\"{TextOf(i)}\"")} {i}");
        IEnumerable<string> wide = Enumerable.Range(0, 600).Select(i => $"wide s=\"{i}{new string('x', 50_000)}\" {i}");
        foreach (string[] lines in sparse.Chunk(Rows).Concat(wide.Chunk(20)))
        {
            Assert.That((await _server.WriteAsync("/write?db=d", string.Join('\n', lines))).Status, Is.EqualTo(204));
        }
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [Test]
    public async Task DoGet_SparseRowsOfSeveralSeries_KeepsEveryCellAcrossBatches()
    {
        (_, List<RecordBatch> batches) = (await FlightCall.QueryAsync(_server, "SELECT n, b, s FROM sparse GROUP BY k")).Read();

        Assert.That(batches, Has.Count.GreaterThan(1));
        Assert.That(FlightCall.RowsOf(batches), Is.EqualTo(
            from i in Enumerable.Range(0, Rows)
            orderby i % 3, i
            select $"sparse|{i}|{i % 3}|{i}|{(i % 5 == 0 ? "null" : i % 2 == 0)}|{(i % 7 == 0 ? "null" : TextOf(i))}"));
    }

    [Test]
    public async Task Sql_SparseRowsOfSeveralSeries_KeepsEveryCellAcrossParts()
    {
        string rows = await new FlightSqlClient(_server, ("database", "d")).QueryAsync("SELECT time, k, b, s FROM sparse");

        Assert.That(rows.Split("; ").Order(StringComparer.Ordinal), Is.EqualTo(Enumerable.Range(0, Rows)
            .Select(i => $"{i}|{i % 3}|{(i % 5 == 0 ? "null" : i % 2 == 0)}|{(i % 7 == 0 ? "null" : TextOf(i))}").Order(StringComparer.Ordinal)));
    }

    [Test]
    public async Task Sql_ErrorAfterTheStart_NeverLooksComplete()
    {
        const string query = "SELECT *, lpad(k, 50) AS padded, 1 / (n - 29999) AS q FROM sparse";
        string[] lines = (await _server.GetAsync($"/api/v3/query_sql?db=d&format=typed&q={query}")).Text.TrimEnd().Split('\n');

        Assert.That(lines, Has.Length.GreaterThan(2));
        Assert.That(lines[^1], Does.StartWith("{\"error\":").And.Contains("zero").And.Contains("\"status\":400"));
        Assert.That(await new FlightSqlClient(_server, ("database", "d")).QueryAsync(query), Does.StartWith("status 3").And.Contains("zero"));
        await Assert.ThatAsync(() => _server.GetAsync($"/api/v3/query_sql?db=d&format=csv&q={query}"), Throws.InstanceOf<HttpRequestException>());
    }

    [Test]
    public async Task DoGet_LongStrings_StaysBelowTheMessageLimitOfClients()
    {
        FlightCall call = await FlightCall.QueryAsync(_server, "SELECT s FROM wide LIMIT 200");

        Assert.That(call.Messages.Max(message => message.Length), Is.LessThan(2 << 20));
        Assert.That(call.Read().Batches.Sum(batch => batch.Length), Is.EqualTo(200));
    }

    [Test]
    public async Task Pretty_LongResult_IsSeveralTablesWithAllRows()
    {
        string[] lines = (await _server.GetAsync($"{Path}&format=pretty&q=SELECT * FROM sparse")).Text.Split('\n');

        Assert.That(lines.Count(line => line.StartsWith("| iox", StringComparison.Ordinal)), Is.GreaterThan(1));
        Assert.That(lines.Count(line => line.StartsWith("| sparse", StringComparison.Ordinal)), Is.EqualTo(Rows));
    }

    [TestCase("jsonl")]
    [TestCase("arrow")]
    public async Task Query_CanceledInMidStream_IsAborted(string format)
    {
        using HttpResponseMessage response = await _server.Client.GetAsync(
            $"{Path}&format={format}&q=SELECT s FROM wide", HttpCompletionOption.ResponseHeadersRead);
        await CancelAsync();

        await Assert.ThatAsync(() => response.Content.ReadAsByteArrayAsync(), Throws.InstanceOf<HttpRequestException>());
    }

    [Test]
    public async Task DoGet_CanceledInMidStream_DoesNotSucceed()
    {
        using HttpRequestMessage request = FlightCall.RequestOf(FlightCall.Framed(FlightCall.TicketOf("SELECT s FROM wide")));
        using HttpResponseMessage response = await _server.Client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        await CancelAsync();
        try
        {
            Assert.That((await FlightCall.OfAsync(response)).Message, Does.Contain("canceled by an administrator"));
        }
        catch (HttpRequestException error)
        {
            Assert.That(error.GetBaseException(), Is.InstanceOf<HttpProtocolException>(), "a write that was interrupted resets the stream");
        }
    }

    [Test]
    public async Task Query_CorruptChunkAfterTheStart_FailsOrWarnsInTime()
    {
        await using RunningServer server = await RunningServer.StartAsync(("Storage:MemtableBytes", "256MiB"));
        var random = new Random(1);
        IEnumerable<string> lines = from name in "ab" from i in Enumerable.Range(0, 100_000) select $"{name} v={random.NextDouble()} {i}";
        await server.WriteAsync("/write?db=d", string.Join('\n', lines));
        await server.PostFormAsync("/api/v1/admin/tsdb/compact");
        string chunks = Directory.GetFiles(server.DataDirectory, "chunks.dat", SearchOption.AllDirectories).Single();
        using (var file = new FileStream(chunks, FileMode.Open, FileAccess.Write, FileShare.ReadWrite))
        {
            file.Position = file.Length * 9 / 10;
            file.Write(new byte[8]);
        }

        FlightCall[] refused = [await FlightCall.QueryAsync(server, "SELECT v FROM a, b"), await FlightCall.QueryAsync(server, "SELECT count(v) FROM b")];
        Response broken = await server.GetAsync("/api/v3/query_sql?db=d&format=typed&q=SELECT v FROM a UNION ALL SELECT v FROM b");
        Assert.That(refused.Select(call => call.Status), Is.All.EqualTo("15"), "DATA_LOSS");
        Assert.That(refused.Select(call => call.Message).Append(broken.Text.Split('\n')[^2]), Is.All.Contains("the query needs corrupt data"));

        server.Client.DefaultRequestHeaders.Add("partial", "allow");
        FlightCall late = await FlightCall.QueryAsync(server, "SELECT v FROM a, b");
        FlightCall early = await FlightCall.QueryAsync(server, "SELECT count(v) FROM b");

        Assert.That((late.Status, late.Messages.Count > 1, early.Status), Is.EqualTo(("10", true, "0")));
        Assert.That(new[] { late.Message, early.Warnings }, Is.All.Contains("samples are missing"));
        await Assert.ThatAsync(() => server.GetAsync($"{Path}&format=csv&q=SELECT v FROM a, b"), Throws.InstanceOf<HttpRequestException>());
        Response typed = await server.GetAsync("/api/v3/query_sql?db=d&format=typed&q=SELECT v FROM a UNION ALL SELECT v FROM b");
        Assert.That(typed.Text.Split('\n')[^2], Does.StartWith("{\"warnings\":").And.Contains("samples are missing"));
    }

    private static string TextOf(int row) => new((row % 4) switch { 0 => 'a', 1 => 'é', _ => '€' }, row % 23);

    private async Task CancelAsync()
    {
        JsonElement running = (await _server.GetAsync("/api/v1/status/active_queries")).Data.EnumerateArray()
            .MaxBy(query => query.GetProperty("id").GetInt64());
        Assert.That(running.GetProperty("query").GetString(), Is.EqualTo("SELECT s FROM wide"));
        using HttpResponseMessage response = await _server.Client.DeleteAsync($"/api/v1/admin/queries?id={running.GetProperty("id")}");
        response.EnsureSuccessStatusCode();
    }
}
