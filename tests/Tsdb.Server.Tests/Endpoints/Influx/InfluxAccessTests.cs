using Microsoft.Extensions.DependencyInjection;
using Tsdb.AspNetCore.Queries;
using Tsdb.Server.Tenants;
using Tsdb.Server.Tests.Tenants;
using Tsdb.Testing.Files;
using Tsdb.Testing.Logging;

namespace Tsdb.Server.Tests.Endpoints.Influx;

/// <summary>Who may run which statements.</summary>
public sealed class InfluxAccessTests
{
    private static readonly string[] Permissions = ["read", "write", "admin", "read,write", "read,admin"];

    private readonly Dictionary<string, string> _secrets = [];
    private TenantHarness _harness = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _harness = await TenantHarness.StartAsync();
        foreach (string permission in Permissions)
        {
            _secrets[permission] = await _harness.TokenAsync(permission.Replace(',', '-'), permission);
        }
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _harness.DisposeAsync();

    [TestCase("SELECT * FROM m", "read read,write read,admin")]
    [TestCase("SHOW DATABASES", "read read,write read,admin")]
    [TestCase("CREATE DATABASE telegraf", "write read,write")]
    [TestCase("CREATE RETENTION POLICY week ON d DURATION 7d REPLICATION 1", "write read,write")]
    [TestCase("CREATE DATABASE telegraf; SHOW QUERIES", "read,write")]
    [TestCase("SELECT * INTO n FROM m", "read,write")]
    [TestCase("CREATE CONTINUOUS QUERY c ON d BEGIN SELECT max(f) INTO n FROM m GROUP BY time(1h) END", "read,write")]
    [TestCase("DELETE FROM m", "admin read,admin")]
    [TestCase("DROP DATABASE d", "admin read,admin")]
    [TestCase("DROP MEASUREMENT m; SELECT * FROM n", "read,admin")]
    [TestCase("KILL QUERY 1000000", "admin read,admin")]
    public async Task Statement_NeedsItsPermissions(string statement, string allowed)
    {
        foreach (string permission in Permissions)
        {
            Response response = await _harness.SendAsync(_secrets[permission], $"POST /query?db=d&q={statement}");
            Assert.That(response.Status, Is.EqualTo(allowed.Split(' ').Contains(permission) ? 200 : 403), $"{permission}: {response.Text}");
        }
    }

    [Test]
    public async Task Get_FromABrowser_CannotChangeTheDefaultPolicy()
    {
        await using RunningServer server = await RunningServer.StartAsync();
        await server.WriteAsync("/write?db=d&precision=s", "m v=1 1");
        server.Client.DefaultRequestHeaders.UserAgent.ParseAdd("Mozilla/5.0");

        Assert.That((await server.GetAsync("/query?q=CREATE DATABASE d WITH NAME autogen")).Status, Is.EqualTo(200));
        Assert.That((await server.GetAsync("/query?q=CREATE RETENTION POLICY p ON d DURATION 1h REPLICATION 1 DEFAULT")).Status, Is.EqualTo(403));
        Assert.That(await server.RowsAsync("SELECT v FROM m", "d"), Is.EqualTo("[[1,1]]"));
    }

    [Test]
    public async Task Duration_IfEnforced_NeedsAdmin()
    {
        await using RunningServer server = await RunningServer.StartAsync(("Storage:EnforceRetentionPolicies", "true"), ("Anonymous", "write"));

        Assert.That((await server.PostFormAsync("/query", ("q", "CREATE DATABASE d"))).Status, Is.EqualTo(200));
        Assert.That((await server.PostFormAsync("/query", ("q", "ALTER RETENTION POLICY autogen ON d DURATION 1h"))).Status, Is.EqualTo(403));
        Assert.That((await server.PostFormAsync("/query", ("q", "CREATE DATABASE e WITH DURATION 1h"))).Status, Is.EqualTo(403));
    }

    [Test]
    public async Task ShowAndKillQueries_ReachOnlyTheOwnTenant()
    {
        (string one, string other) = (await _harness.TenantAsync("one"), await _harness.TenantAsync("other"));
        IServiceProvider services = _harness.Server.Services;
        ActiveQueries active = services.GetRequiredService<ActiveQueries>();
        using RunningQuery query = active.Add(new QueryDescription("SELECT slow") { Tenant = services.GetRequiredService<TenantTable>().Find("one") });

        Assert.That((await _harness.SendAsync(other, "GET /query?q=SHOW QUERIES")).Text, Does.Not.Contain("slow"));
        Assert.That((await _harness.SendAsync(other, $"POST /query?q=KILL QUERY {query.Id}")).Text, Does.Contain("error"));
        Assert.That(query.AdminCancellation.IsCancellationRequested, Is.False);
        Assert.That((await _harness.SendAsync(one, "GET /query?q=SHOW QUERIES")).Text, Does.Contain($"[{query.Id},\"SELECT slow\""));
        Assert.That((await _harness.SendAsync(one, $"POST /query?q=KILL QUERY {query.Id}")).Text, Does.Not.Contain("error"));
        Assert.That(query.AdminCancellation.IsCancellationRequested);
        active.Remove(query);
    }

    [Test]
    public async Task SelectInto_TenantAtItsStorageLimit_IsRejectedButMayDelete()
    {
        string secret = await _harness.TenantAsync("full");
        await _harness.SendAsync(secret, "POST /write?db=d", new StringContent("m f=1"));
        await _harness.AdministerAsync("POST /api/v1/admin/tsdb/compact");
        await _harness.AdministerAsync($"PUT {TenantHarness.Tenants}?name=full&bytes=1");
        await _harness.ListedAsync("full"); // measures its size

        Assert.That((await _harness.SendAsync(secret, "POST /query?db=d&q=SELECT * INTO n FROM m")).Text, Does.Contain("(limit bytes)"));
        Assert.That(InfluxRequests.RowsOf(await _harness.SendAsync(secret, "POST /query?db=d&q=DROP MEASUREMENT m; SELECT * FROM m")), Is.Empty);
    }

    [Test]
    public async Task Deletion_UnlessIntended_IsRejectedAndAudited()
    {
        using var logging = new ListLoggerFactory();
        await using RunningServer server = await RunningServer.StartLoggedAsync(logging);
        await server.WriteAsync("/write?db=d", "m f=1 0");

        Assert.That(await DropAsync("POST", "", "Origin", "https://other.example"), Is.EqualTo(403));
        Assert.That(await DropAsync("GET", "", "User-Agent", "Mozilla/5.0"), Is.EqualTo(403));
        Assert.That(await DropAsync("POST", "&read_only=true", "User-Agent", "curl"), Is.EqualTo(403));
        Assert.That(await DropAsync("POST", "", "X-Scope-OrgID", "unknown"), Is.EqualTo(404));
        Assert.That(await server.RowsAsync("SELECT * FROM m"), Is.EqualTo("[[0,1]]"));
        Assert.That(await DropAsync("GET", "", "User-Agent", "python-requests/2"), Is.EqualTo(200));
        Assert.That(await server.RowsAsync("SELECT * FROM m"), Is.Empty);
        int audited = logging.Logger.Messages.Count(entry => entry.Message.EndsWith(": rejected or failed", StringComparison.Ordinal));
        Assert.That(audited, Is.EqualTo(3), "the unknown tenant is rejected before the statement is read");
        Assert.That(logging.Logger.Messages.Select(entry => entry.Message), Has.One.EndsWith("GET /query db=d q=DROP MEASUREMENT m: 200"));

        async Task<int> DropAsync(string method, string more, string header, string value)
        {
            using var request = new HttpRequestMessage(new HttpMethod(method), $"/query?db=d&q=DROP MEASUREMENT m{more}") { Headers = { { header, value } } };
            return (await Response.OfAsync(await server.Client.SendAsync(request))).Status;
        }
    }

    [Test]
    public async Task QueryLog_HasStatementErrorsButNoPasswords()
    {
        using var directory = new TemporaryDirectory();
        await using (RunningServer server = await RunningServer.StartAsync(("Query:LogFile", directory["queries.log"])))
        {
            await server.PostFormAsync("/query?db=missing", ("q", "SELECT * FROM m; CREATE USER u WITH PASSWORD 'hunter2'"));
        }

        string log = await File.ReadAllTextAsync(directory["queries.log"]);
        Assert.That(log, Does.Contain("SELECT * FROM m").And.Contain("database not found").And.Not.Contain("hunter2"));
    }
}
