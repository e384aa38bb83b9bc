using Microsoft.Extensions.DependencyInjection;
using Tsdb.Server.Hosting;
using Tsdb.Storage.State;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Endpoints.Influx;

/// <summary>Deletions where databases share their series. <c>b</c> has written the measurement <c>theirs</c>.</summary>
public sealed class SharedDeletionTests
{
    private const string Own = "m,host=x v=1,s=\"on\" 1000000000";

    private TemporaryDirectory _directory = null!;
    private RunningServer _server = null!;

    private StateLog State => _server.Services.GetRequiredService<DatabaseHost>().Database.Storage.Stored.State;

    [SetUp]
    public async Task StartAsync()
    {
        _directory = new TemporaryDirectory();
        await OpenAsync();
        await WriteAsync("/write?db=b", "theirs,host=y v=9 1000000000");
    }

    [TearDown]
    public async Task StopAsync()
    {
        await _server.DisposeAsync();
        _directory.Dispose();
    }

    [Test]
    public async Task Deletion_InOneOfSeveralDatabases_IsRejected(
        [Values("a", "tsdb")] string database,
        [Values("_measurement=\"m\"", "host=\"x\"", "DELETE FROM m", "DELETE FROM m, theirs", "DROP SERIES FROM m", "DROP MEASUREMENT m")] string deletion)
    {
        await WriteAsync($"/write?db={database}", Own);

        Assert.That(await DeleteAsync(database, deletion), Does.Contain("share their series"));
        Assert.That(await StoredAsync(), Does.Contain("m,host=x").And.Contain("theirs"));
    }

    [Test]
    public async Task Deletion_StoredClaimOfASoleWriter_NeedsAStatementWithoutADatabase()
    {
        await WriteAsync("/write?db=a", Own);
        string golden = Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.Server.Tests", "Endpoints", "Influx", "STATE-sole-writer-1");
        var claims = new List<StateRecord>();
        Assert.That(StateFormat.General.Decode(await File.ReadAllBytesAsync(golden), golden, claims.AddRange), Is.Zero);
        await State.CommitAsync(claims, CancellationToken.None);
        await _server.DisposeAsync();
        await OpenAsync();

        Assert.That(State.List(StateKind.SoleWriter), Is.Not.Empty.And.Length.EqualTo(claims.Count));
        Assert.That(await DeleteAsync("a", "DELETE FROM m"), Does.Contain("share their series"));
        Assert.That(await DeleteAsync("", "DELETE FROM m"), Is.Empty);
        Assert.That(await StoredAsync(), Is.EqualTo("theirs,host=y v=9 1000000000"));
    }

    private async Task OpenAsync() => _server = await RunningServer.StartAsync(("DataDirectory", _directory.Path), ("Write:AddDatabaseLabel", "false"));

    private async Task WriteAsync(string path, string body)
    {
        Response response = await _server.WriteAsync(path, body);
        Assert.That($"{response.Status} {response.Text}", Does.StartWith("20").And.Not.Contain("\"error\""));
    }

    // Returns the error of a statement or a predicate.
    private async Task<string> DeleteAsync(string database, string deletion)
    {
        if (deletion.StartsWith('D'))
        {
            Response result = await _server.PostFormAsync("/query", ("db", database), ("q", deletion));
            return result.Text.Contains("error", StringComparison.Ordinal) ? result.Text : "";
        }

        var body = new { start = "1970-01-01T00:00:00Z", stop = "1970-01-02T00:00:00Z", predicate = deletion };
        return (await Response.OfAsync(await _server.Client.PostAsJsonAsync($"/api/v2/delete?bucket={database}", body))).Text;
    }

    private async Task<string> StoredAsync() =>
        string.Join('\n', (await _server.GetAsync("/api/v1/export?format=lp")).Text.Split('\n').Where(line => line is ['m' or 't', ..]));
}
