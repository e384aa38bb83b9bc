using System.IO.Pipelines;
using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Model.Errors;
using Tsdb.Server.Tenants;
using Tsdb.Server.Tests.Endpoints.Influx3;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Clustering;

/// <summary>A request gets the same response from every node, and is retried only on failover.</summary>
public sealed class ForwardingTests
{
    private const string SmallBudget = "16MiB"; // allows a 4 MiB replay buffer

    private static readonly string Padding = string.Concat(Enumerable.Repeat($"#{new string('x', 1022)}\n", 1024)); // 1 MiB of comments

    private ScriptedNode _primary = null!;
    private ScriptedNode _replica = null!;
    private ScriptedNode _gateway = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _primary = await ScriptedNode.StartAsync(("Write:MaxLineProtocolBytes", "24MiB"));
        _replica = await _primary.AddAsync(hasSamples: true, ("Http:MaxTotalRequestBytes", SmallBudget));
        _gateway = await _primary.AddAsync(hasSamples: false);
    }

    [SetUp]
    public void ResetRoles() => Promote(_primary);

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _gateway.DisposeAsync();
        await _replica.DisposeAsync();
        await _primary.DisposeAsync();
    }

    [Test]
    public async Task Write_LargerThanTheMemoryBudget_IsStreamedToThePrimary()
    {
        long counted = _primary.CountedSamples;

        Response response = await _replica.Server.WriteAsync("/write", Padded(20, "large value=1"));

        Assert.That(response.Status, Is.EqualTo(204), response.Text);
        Assert.That(await _primary.TimestampsAsync("large"), Has.Length.EqualTo(1));
        Assert.That(_primary.CountedSamples - counted, Is.EqualTo(1));
        await Eventually.HoldsAsync(
            () => Task.FromResult(_replica.Server.Services.GetRequiredService<RequestBudget>().UsedBytes == 0), Eventually.MaxWait, () => "Memory leaks.");
    }

    [TestCase("/write", 25, 413)]
    [TestCase("/write?precision=weeks", 3, 400)]
    [TestCase("/api/v1/admin/tsdb/delete_series", 5, 413)]
    public async Task Request_RejectedBeforeItsBodyIsRead_GetsThePrimarysResponse(string path, int mebibytes, int status)
    {
        Response direct = await _primary.Server.WriteAsync(path, Padded(mebibytes, ""));
        Response forwarded = await _replica.Server.WriteAsync(path, Padded(mebibytes, ""));

        Assert.That((forwarded.Status, forwarded.Text), Is.EqualTo((status, direct.Text)));
    }

    [TestCase("/write", "stamped_line value=1", "stamped_line")]
    [TestCase("/api/v1/import/prometheus", "stamped_text 1", "stamped_text")]
    [TestCase("/api/v1/import/csv?format=1:metric:stamped_csv", "1", "stamped_csv")]
    public async Task Write_WithoutTimestampAcrossFailover_UsesArrivalTime(string path, string body, string metric)
    {
        _primary.Role.FindPrimary = ScriptedRole.NoPrimary;
        Task<Response> writing = _replica.Server.WriteAsync(path, body);
        await _primary.AwaitRetriesAsync();
        long arrivedByMs = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
        await _primary.AwaitRetriesAsync();
        Promote(_primary);

        Assert.That((await writing).Status, Is.EqualTo(204));
        Assert.That(await _primary.TimestampsAsync(metric), Has.Length.EqualTo(1).And.All.LessThanOrEqualTo(arrivedByMs));
    }

    [TestCase(1, HttpStatusCode.NoContent, 2)]
    [TestCase(6, HttpStatusCode.ServiceUnavailable, 0)]
    public async Task Write_FailoverDuringUpload_IsReplayedIfItFitsBuffer(int mebibytes, HttpStatusCode status, int samples)
    {
        var body = new Pipe(new PipeOptions(pauseWriterThreshold: 0));
        using var content = new StreamContent(body.Reader.AsStream());
        byte[] start = Bytes($"replayed{mebibytes} value=1 1\n" + Padded(mebibytes, ""));
        byte[] end = Bytes($"replayed{mebibytes} value=2 2\n");
        content.Headers.ContentLength = start.Length + end.Length;
        Task<HttpResponseMessage> writing = _replica.Server.Client.PostAsync("/write?precision=s", content);
        await body.Writer.WriteAsync(start);
        await Eventually.HoldsAsync(() => Task.FromResult(HasRead(_primary, 1 << 19)), Eventually.MaxWait, () => "The body is not streamed.");

        Promote(_replica);
        await Eventually.HoldsAsync(() => Task.FromResult(!HasRead(_primary, 1)), Eventually.MaxWait, () => "The call is not canceled.");
        await body.Writer.WriteAsync(end);
        await body.Writer.CompleteAsync();

        using HttpResponseMessage response = await writing;
        Assert.That(response.StatusCode, Is.EqualTo(status));
        Assert.That(await _replica.TimestampsAsync($"replayed{mebibytes}"), Has.Length.EqualTo(samples));
    }

    [Test]
    public async Task Write_ClientDisconnectsDuringUpload_DoesNotStoreTruncatedLine()
    {
        var body = new Pipe(new PipeOptions(pauseWriterThreshold: 0));
        using var content = new StreamContent(body.Reader.AsStream());
        using var disconnect = new CancellationTokenSource();
        Task writing = _replica.Server.Client.PostAsync("/write", content, disconnect.Token);
        await body.Writer.WriteAsync(Bytes(Padded(1, "truncated value=12")));
        await Eventually.HoldsAsync(() => Task.FromResult(HasRead(_primary, 1 << 19)), Eventually.MaxWait, () => "The body is not streamed.");

        await disconnect.CancelAsync();
        await writing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        await Eventually.HoldsAsync(() => Task.FromResult(!HasRead(_primary, 1)), Eventually.MaxWait, () => "The call is not canceled.");
        Assert.That(await _primary.TimestampsAsync("truncated"), Is.Empty);
    }

    [Test]
    public async Task Write_PrimaryDiskFull_IsRetriedOnNewPrimaryAndCountedOnce([Values] bool isDirect)
    {
        await using ScriptedNode full = await _primary.AddAsync(hasSamples: true);
        ScriptedNode called = isDirect ? full : _gateway;
        full.Role.FindPrimary = () => null;
        _gateway.Role.FindPrimary = () => full.Address;
        long counted = _primary.CountedSamples;
        full.Disk.IsFull = true;

        Task<Response> writing = called.Server.WriteAsync("/write", $"rescued{isDirect} value=1\n" + Padded(1, ""));
        await full.AwaitRetriesAsync();
        full.Role.FindPrimary = _gateway.Role.FindPrimary = () => _primary.Address;

        Assert.That((await writing).Status, Is.EqualTo(204));
        Assert.That(await _primary.TimestampsAsync($"rescued{isDirect}"), Has.Length.EqualTo(1));
        Assert.That((full.CountedSamples, _primary.CountedSamples - counted), Is.EqualTo((0, 1)));
    }

    [Test]
    public async Task Write_503WithoutFailover_IsNotRetried()
    {
        _primary.Role.FindPrimary = () => throw new UnavailableException("Busy.", TimeSpan.FromSeconds(1));
        int lookups = _primary.Role.Lookups;

        Response response = await _replica.Server.WriteAsync("/write", "busy value=1");

        Assert.That((response.Status, response.Header("Retry-After"), _primary.Role.Lookups - lookups), Is.EqualTo((503, "1", 1)));
        Assert.That(response.Text, Does.Contain("Busy."));
    }

    [Test]
    public async Task Query_TimesOut_IsNotRetried()
    {
        TenantTable tenants = _primary.Server.Services.GetRequiredService<TenantTable>();
        long queries = tenants.Default.Usage.Queries;

        Response response = await _gateway.Server.PostFormAsync(
            "/api/v1/query", ("query", "sum_over_time(sum_over_time(vector(1)[1h:1s])[1d:1s])"), ("timeout", "1ms"));

        Assert.That((response.Status, response.Json.GetProperty("errorType").GetString()), Is.EqualTo((503, "timeout")));
        Assert.That(tenants.Default.Usage.Queries - queries, Is.AtMost(1));
    }

    [Test]
    public async Task Query_LargeResponseViaGateway_MatchesPrimary()
    {
        const string path = "/api/v1/query_range?query=vector(1/(time()-0.7))&start=0&end=10000&step=1";

        Response forwarded = await _gateway.Server.GetAsync(path);

        Assert.That(forwarded.Text, Has.Length.GreaterThan(256 << 10));
        Assert.That(forwarded.Text, Is.EqualTo((await _primary.Server.GetAsync(path)).Text));
    }

    [Test]
    public async Task Stream_ViaGateway_DeliversEventsUntilClientDisconnects()
    {
        using (HttpResponseMessage response = await _gateway.Server.Client.GetAsync("/api/v1/stream?query=7", HttpCompletionOption.ResponseHeadersRead))
        {
            using var events = new StreamReader(await response.Content.ReadAsStreamAsync());
            Assert.That(await events.ReadLineAsync(), Does.StartWith("id: "));
            Assert.That(await events.ReadLineAsync(), Does.Contain("\"7\""));
        }

        await Eventually.HoldsAsync(
            async () => (await _primary.Server.GetAsync("/metrics")).Text.Split('\n').Any(line => line.Contains("/api/v1/stream", StringComparison.Ordinal)),
            Eventually.MaxWait,
            () => "The request has not ended at the primary, or was not measured.");
    }

    [Test]
    public async Task Flight_AtGateway_HasTheRowsAndStatusOfTheDataNode()
    {
        await _primary.Server.WriteAsync("/write", "flown value=1.5 7");

        FlightCall found = await FlightCall.QueryAsync(_gateway.Server, "SELECT value FROM tsdb..flown");
        FlightCall failed = await FlightCall.QueryAsync(_gateway.Server, "SELECT value FROM absent..flown");

        Assert.That(FlightCall.RowsOf(found.Read().Batches), Is.EqualTo(["flown|7|1.5"]));
        Assert.That((failed.Status, failed.Message), Is.EqualTo(("5", "database not found: absent")));
        Assert.That(await new FlightSqlClient(_gateway.Server).QueryAsync("SELECT value FROM flown"), Is.EqualTo("1.5"));
        Assert.That(await new FlightSqlClient(_gateway.Server, ("database", "absent")).QueryAsync("SELECT value FROM flown"), Does.StartWith("status 5"));
        Assert.That((await FlightCall.SendAsync(_gateway.Server, FlightCall.Framed("ClosePreparedStatement"), "DoAction")).Status, Is.EqualTo("0"));
    }

    [Test]
    public async Task CreateDatabase_OnAnyNode_RunsOnPrimaryAndIsReplicated()
    {

        Response[] responses =
        [
            await _replica.Server.PostFormAsync("/query", ("q", "CREATE DATABASE \"in a&form\"")),
            await _replica.Server.GetAsync("/query?q=CREATE+DATABASE+url"),
            await _gateway.Server.PostFormAsync("/query", ("q", "CREATE DATABASE gateway")),
            await _primary.Server.PostFormAsync("/query", ("q", "CREATE DATABASE direct")),
            await _replica.Server.WriteAsync("/api/v2/buckets", """{"name":"bucket"}"""),
            await _replica.Server.WriteAsync("/write?db=written", "named value=1"),
        ];
        await _replica.Server.WriteAsync("/write?db=written", "named value=2"); // an existing database does not wait for replication

        Assert.That(responses.Select(response => response.Status), Is.EqualTo([200, 200, 200, 200, 201, 204]));
        Assert.That((await DatabasesAsync(_primary), await DatabasesAsync(_replica)), Is.EqualTo(("bucket,direct,gateway,in a&form,url,written", "")));

        static async Task<string> DatabasesAsync(ScriptedNode node) => string.Join(
            ',', (await node.Server.GetAsync("/api/v2/buckets")).Json.GetProperty("buckets").EnumerateArray().Select(bucket => bucket.GetProperty("name")));
    }

    [TestCase("CREATE+DATABASE+foreign", HttpStatusCode.Forbidden)]
    [TestCase("SHOW+DATABASES", HttpStatusCode.OK)]
    public async Task InfluxQl_CrossOriginViaGateway_IsReadOnly(string statement, HttpStatusCode status)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"/query?q={statement}") { Headers = { { "Origin", "https://other.example" } } };

        using HttpResponseMessage response = await _gateway.Server.Client.SendAsync(request);

        Assert.That(response.StatusCode, Is.EqualTo(status));
    }

    [TestCase("SHOW+DATABASES", "curl/8.5.0", HttpStatusCode.Forbidden)]
    [TestCase("SHOW+DATABASES", "Grafana/12.1.0", HttpStatusCode.OK)]
    [TestCase("CREATE+DATABASE+relayed", "Grafana/12.1.0", HttpStatusCode.Forbidden)]
    public async Task InfluxQl_ProxiedViaGateway_IsCheckedAsOnOneServer(string statement, string agent, HttpStatusCode status)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, $"/query?q={statement}")
        {
            Headers = { { "X-Forwarded-For", "192.0.2.7" }, { "User-Agent", agent } },
        };

        using HttpResponseMessage response = await _gateway.Server.Client.SendAsync(request);

        Assert.That(response.StatusCode, Is.EqualTo(status));
    }

    [Test]
    public async Task Write_NodesWithDifferentPathPrefixes_KeepsItsRoute()
    {
        await using ScriptedNode prefixed = await _primary.AddAsync(hasSamples: true, ("Http:PathPrefix", "/api"));
        Response fromPrefixed = await prefixed.Server.WriteAsync("/api/write", "from_prefixed value=1");
        prefixed.Role.FindPrimary = () => null;
        _gateway.Role.FindPrimary = () => prefixed.Address;

        Response toPrefixed = await _gateway.Server.WriteAsync("/api/v1/import/prometheus", "to_prefixed 1");

        Assert.That((fromPrefixed.Status, toPrefixed.Status), Is.EqualTo((204, 204)));
    }

    [TestCase("/ready")]
    [TestCase("/health")]
    [TestCase("/api/v1/status/tsdb")]
    public async Task Get_OnGateway_NeedsNoLocalDatabase(string path) => Assert.That((await _gateway.Server.GetAsync(path)).Status, Is.EqualTo(200));

    [TestCase("snapshot")]
    [TestCase("clean_tombstones")]
    public async Task Maintenance_OnGateway_Returns409(string command)
    {
        Response response = await _gateway.Server.PostFormAsync($"/api/v1/admin/tsdb/{command}");

        Assert.That(response.Status, Is.EqualTo(409));
        Assert.That(response.Text, Does.Contain("Send the request to a data node"));
    }

    private static string Padded(int mebibytes, string lastLine) => string.Concat(Enumerable.Repeat(Padding, mebibytes)) + lastLine;

    private static byte[] Bytes(string text) => System.Text.Encoding.UTF8.GetBytes(text);

    private static bool HasRead(ScriptedNode node, long bytes) => node.Server.Services.GetRequiredService<RequestBudget>().UsedBytes >= bytes;

    private void Promote(ScriptedNode primary)
    {
        foreach (ScriptedNode node in (ScriptedNode[])[primary, _primary, _replica, _gateway])
        {
            node.Role.FindPrimary = () => node == primary ? null : primary.Address;
        }
    }
}
