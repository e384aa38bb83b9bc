using System.Text.Json;
using Tsdb.Server.Tests.Tenants;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Endpoints.Influx3;

/// <summary>Tokens, tenants and limits apply to SQL over HTTP and Flight SQL.</summary>
public sealed class SqlAdmissionTests
{
    private const string Tables = "SELECT table_name FROM information_schema.tables WHERE table_schema = 'iox'";
    private const string Endless = "SELECT sum(a.v * b.v + c.v * d.v) FROM apples a, apples b, apples c, apples d";

    private TenantHarness _harness = null!;
    private string _first = null!;
    private string _second = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _harness = await TenantHarness.StartAsync(("Query:QueueLength", "0"), ("Query:MaxBuckets", "100"));
        _first = await _harness.TenantAsync("a", "query_bytes=4MiB");
        _second = await _harness.TenantAsync("b");
        await FillAsync(_first);
        await _harness.SendAsync(_second, "POST /write?db=d", new StringContent("pears v=1 1"));
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _harness.DisposeAsync();

    [Test]
    public async Task Catalog_OfATenant_HasOnlyItsTables()
    {
        foreach ((string secret, string table) in new[] { (_first, "apples"), (_second, "pears") })
        {
            Assert.That((await GetAsync(secret, Tables)).Text, Is.EqualTo($"table_name\n{table}\n"));
            Assert.That(await ClientOf(secret).RunAsync("CommandGetTables", null, "iox", null, null, 1), Is.EqualTo($"public|iox|{table}|BASE TABLE|time v"));
        }

        Assert.That(await ClientOf(_harness.Admin, "b").QueryAsync(Tables), Is.EqualTo("pears"));
        Assert.That((await GetAsync(_second, "SELECT * FROM apple")).Text, Does.Contain("error").And.Not.Contain("apples"));
    }

    [Test]
    public async Task Ticket_OfAnotherCaller_GrantsNothing()
    {
        byte[] ticket = FlightSqlClient.TicketOf(await ClientOf(_first).InfoAsync("CommandStatementQuery", Tables));
        string writer = await _harness.TokenAsync("writer", "write", "tenant=a");

        Assert.That(FlightCall.RowsOf((await ClientOf(_second).CallAsync("DoGet", ticket)).Read().Batches), Is.EqualTo(["pears"]));
        foreach ((string secret, int status, string code) in new[] { ("wrong", 401, "16"), (writer, 403, "7"), (_second, 403, "7") })
        {
            Assert.That((await GetAsync(secret, Tables, "&tenant=a")).Status, Is.EqualTo(status));
            Assert.That((await ClientOf(secret, "a").CallAsync("DoGet", ticket)).Status, Is.EqualTo(code));
            Assert.That((await ClientOf(secret, "a").InfoAsync("CommandGetTables")).Status, Is.EqualTo(code));
        }
    }

    [Test]
    public async Task Call_WithoutAToken_KeepsItsConnection()
    {
        int connections = 0;
        using var handler = new SocketsHttpHandler
        {
            PlaintextStreamFilter = (connection, _) =>
            {
                Interlocked.Increment(ref connections);
                return ValueTask.FromResult(connection.PlaintextStream);
            },
        };
        using var client = new HttpClient(handler) { BaseAddress = _harness.Server.Client.BaseAddress };

        for (int i = 0; i < 50; i++)
        {
            using HttpRequestMessage request = FlightCall.RequestOf(FlightCall.Framed("{}"));
            using HttpResponseMessage response = await client.SendAsync(request);
            Assert.That((await FlightCall.OfAsync(response)).Status, Is.EqualTo("16"));
        }

        Assert.That(connections, Is.EqualTo(1));
    }

    [TestCase("SELECT a.v, b.v AS w FROM apples a, apples b ORDER BY a.v * b.v", "query_bytes")]
    [TestCase("SELECT s, s, s, s, s, s, s, s FROM (SELECT lpad(table_name, 100000) AS s FROM information_schema.tables)", "query_bytes")]
    [TestCase("SELECT lpad(table_name, 9000000) FROM information_schema.tables", "query_bytes")]
    [TestCase("SELECT date_bin_gapfill(INTERVAL '1 minute', time), max(v) FROM apples " +
        "WHERE time BETWEEN '1970-01-01' AND '1970-01-02' GROUP BY 1", "Query:MaxBuckets")]
    public async Task Query_BeyondALimit_NamesItAndReleasesItsMemory(string query, string limit)
    {
        Assert.That((await GetAsync(_first, query)).Status, Is.EqualTo(422));
        Assert.That(await ClientOf(_first).QueryAsync(query), Does.StartWith("status 8").And.Contains(limit));
        Assert.That((await GetAsync(_first, "SELECT a.v FROM apples a, apples b LIMIT 600000")).Text.Count('\n'), Is.EqualTo(600_001));
    }

    [TestCase(Endless, "50ms")]
    [TestCase(Tables, "0s")]
    public async Task Query_BeyondItsTimeout_Ends(string query, string timeout)
    {
        Response response = await GetAsync(_first, query, $"&timeout={timeout}");

        Assert.That((response.Status, response.Json.GetProperty("errorType").GetString()), Is.EqualTo((503, "timeout")));
    }

    [Test]
    public async Task Query_Running_IsListedHoldsItsSlotAndCanBeKilled()
    {
        string secret = await _harness.TenantAsync("single", "queries=1");
        await FillAsync(secret);
        Task<Response> running = GetAsync(secret, Endless);
        JsonElement listed = (await WaitForRunningAsync(secret, 1))[0];
        string[] rejected = [await ClientOf(secret).RunAsync("CommandGetTables"), await ClientOf(secret).QueryAsync(Tables)];
        await _harness.SendAsync(secret, $"POST /query?q=KILL QUERY {listed.GetProperty("id")}");

        Assert.That(listed.GetProperty("query").GetString(), Is.EqualTo(Endless));
        Assert.That(rejected, Is.All.StartsWith("status 14"));
        Assert.That((await running).Text, Does.Contain("canceled by an administrator"));
    }

    [Test]
    public async Task Query_ClientLeaves_Ends()
    {
        using var leave = new CancellationTokenSource();
        using HttpRequestMessage request = FlightCall.RequestOf(FlightCall.Framed($$"""{"database":"d","sql_query":"{{Endless}}"}"""));
        request.Headers.Add("Authorization", $"Bearer {_first}");
        Task call = _harness.Server.Client.SendAsync(request, leave.Token);
        await WaitForRunningAsync(_first, 1);

        await leave.CancelAsync();

        await Assert.ThatAsync(() => call, Throws.InstanceOf<OperationCanceledException>());
        await WaitForRunningAsync(_first, 0);
    }

    private async Task<JsonElement[]> WaitForRunningAsync(string secret, int count)
    {
        JsonElement[] running = [];
        await Eventually.HoldsAsync(
            async () =>
            {
                Response active = await _harness.SendAsync(secret, "GET /api/v1/status/active_queries");
                running = [.. active.Data.EnumerateArray().Where(query => query.GetProperty("state").GetString() == "running")];
                return running.Length == count;
            },
            Eventually.MaxWait,
            () => $"Running: {string.Join(", ", running)}");
        return running;
    }

    private Task<Response> FillAsync(string secret) =>
        _harness.SendAsync(secret, "POST /write?db=d", new StringContent(string.Join('\n', Enumerable.Range(0, 1000).Select(i => $"apples v={i} {i}"))));

    private FlightSqlClient ClientOf(string secret, string tenant = "") =>
        new(_harness.Server, ("database", "d"), ("Authorization", $"Bearer {secret}"), ("X-Scope-OrgID", tenant));

    private Task<Response> GetAsync(string secret, string query, string more = "") =>
        _harness.SendAsync(secret, $"GET /api/v3/query_sql?db=d&format=csv&q={Uri.EscapeDataString(query)}{more}");
}
