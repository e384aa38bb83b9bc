using System.Net.Http.Headers;
using System.Security.Cryptography;

namespace Tsdb.Server.Tests.Endpoints.Influx3;

/// <summary>The calls with which JDBC, ODBC and Grafana connect and browse.</summary>
public sealed class DriverTests
{
    private static readonly string Token = "tsdb_" + new string('a', 64);

    private RunningServer _server = null!;

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _server = await RunningServer.StartAsync();
        await _server.WriteAsync("/write?db=d", "m v=1 1");
        await _server.WriteAsync("/write?db=d&rp=years", "m v=2 1");
    }

    [OneTimeTearDown]
    public async Task StopAsync() => await _server.DisposeAsync();

    [TestCase("CommandGetPrimaryKeys")]
    [TestCase("CommandGetImportedKeys")]
    [TestCase("CommandGetExportedKeys")]
    [TestCase("CommandGetCrossReference")]
    public async Task GetKeys_Always_SucceedsWithoutRows(string command) =>
        Assert.That(await new FlightSqlClient(_server, ("database", "d")).RunAsync(command), Is.Empty);

    [Test]
    public async Task GetXdbcTypeInfo_Always_ListsTheTypes() =>
        Assert.That(await new FlightSqlClient(_server, ("database", "d")).RunAsync("CommandGetXdbcTypeInfo"), Does.Contain("BIGINT UNSIGNED"));

    [Test]
    public async Task GetTables_WithTheTypeOfOdbc_ListsTables()
    {
        var odbc = new FlightSqlClient(_server, ("database", "d"), ("x-influxdata-base-table-type", "TABLE"));
        Assert.That(await odbc.RunAsync("CommandGetTables", null, null, null, "TABLE"), Does.Contain("iox").And.Not.Contain("BASE TABLE"));
    }

    [Test]
    public async Task ConnectionTest_WithAMisspelledDatabase_FailsOnlyOverFlight()
    {
        Assert.That(await new FlightSqlClient(_server, ("database", "dd")).QueryAsync("select 1"), Does.StartWith("status 5: database not found"));
        Assert.That(await new FlightSqlClient(_server, ("database", "d")).QueryAsync("select 1"), Does.Not.StartWith("status"));
        Assert.That((await _server.GetAsync("/api/v3/query_sql?db=dd&q=select 1")).Status, Is.EqualTo(200));
    }

    [Test]
    public async Task Query_WithTheHeaderRp_ReadsThatPolicy() => Assert.That(
        await new FlightSqlClient(_server, ("database", "d"), ("rp", "years")).QueryAsync("SELECT v * 21 AS v FROM m"), Does.Contain("42"));

    [TestCase("Bearer", false)]
    [TestCase("Basic", false)]
    [TestCase("Basic", true)]
    public async Task Handshake_WithCredentials_ReturnsABearerTokenThatQueriesAccept(string scheme, bool isUnpadded)
    {
        string hash = Convert.ToHexStringLower(SHA256.HashData(System.Text.Encoding.UTF8.GetBytes(Token)));
        await using RunningServer server = await RunningServer.StartAsync(("StaticTokens", $"boss:read,admin:{hash}"));
        string secret = scheme == "Bearer" ? Token : Convert.ToBase64String(System.Text.Encoding.UTF8.GetBytes($"user:{Token}"));

        FlightCall accepted = await CallAsync(new(scheme, isUnpadded ? secret.TrimEnd('=') : secret));
        FlightCall rejected = await CallAsync(new("Bearer", "wrong"));

        Assert.That(accepted.Authorization, Does.StartWith("Bearer "));
        Assert.That(await new FlightSqlClient(server, ("Authorization", accepted.Authorization)).QueryAsync("SELECT 42"), Does.Contain("42"));
        Assert.That((rejected.Status, rejected.Authorization), Is.EqualTo(("16", "")));

        Task<FlightCall> CallAsync(AuthenticationHeaderValue header) => new FlightSqlClient(server, ("Authorization", $"{header}")).CallAsync("Handshake", []);
    }
}
