using Microsoft.Extensions.DependencyInjection;
using Tsdb.Server.Hosting;
using Tsdb.Storage.Files;
using Tsdb.Storage.State;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Testing.Files;

namespace Tsdb.Server.Tests.Endpoints.Influx;

/// <summary>Deletions where databases share their series. <c>b</c> has written the measurement <c>theirs</c>.</summary>
public sealed class SoleWriterTests
{
    private const string Own = "m,host=x v=1,s=\"on\" 1000000000";

    private TemporaryDirectory _directory = null!;
    private RunningServer _server = null!;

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

    [TestCase("a", "_measurement=\"m\"")]
    [TestCase("a", "host=\"x\"")]
    [TestCase("a", "DELETE FROM m")]
    [TestCase("a", "DELETE FROM /./ WHERE host = 'x'")]
    [TestCase("a", "DROP SERIES FROM m")]
    [TestCase("a", "DROP MEASUREMENT m")]
    [TestCase("tsdb", "DROP MEASUREMENT m")]
    public async Task Deletion_OnlyThisDatabaseWrote_IsAcceptedAfterARestart(string database, string deletion)
    {
        await WriteAsync($"/write?db={database}", Own);
        await _server.DisposeAsync();
        await OpenAsync();

        Assert.That(await DeleteAsync("b", deletion), Does.Contain("share their series"));
        Assert.That(await DeleteAsync(database, deletion), Is.Empty);
        Assert.That(await StoredAsync(), Is.EqualTo("theirs,host=y v=9 1000000000"));
    }

    [Test]
    public async Task Deletion_AnotherWriterOfTheMeasurement_IsRejected(
        [Values(
            "/write?db=b|m,host=x v=2 2000000000",
            "/write?db=b|m,host=x other=2 2000000000",
            "/write|m,host=x v=2 2000000000",
            "/api/v1/import/prometheus?db=b&precision=s|m_v{host=\"x\"} 2 2\n",
            "/api/v1/import/prometheus?precision=s|m_v{host=\"z\"} 2 2\n",
            "/api/v1/import/table?db=b&measurement=m|time,v\n1970-01-01T00:00:02Z,2\n",
            "/query?db=b&q=SELECT v INTO m FROM theirs|")]
        string other,
        [Values] bool isFirst)
    {
        (string Path, string Body)[] writes = [("/write?db=a", Own), (other.Split('|')[0], other.Split('|')[1])];
        foreach ((string path, string body) in isFirst ? writes.Reverse() : writes)
        {
            await WriteAsync(path, body);
        }

        string before = await StoredAsync();

        Assert.That(await DeleteAsync("a", "_measurement=\"m\""), Does.Contain("share their series"));
        Assert.That(await DeleteAsync("a", "DROP MEASUREMENT m"), Does.Contain("share their series"));
        Assert.That(await StoredAsync(), Is.EqualTo(before));
    }

    [Test]
    public async Task Deletion_AlsoOfAnothersMeasurement_DeletesNothing()
    {
        await WriteAsync("/write?db=a", Own);

        Assert.That(await DeleteAsync("a", "DELETE FROM m, theirs"), Does.Contain("share their series"));
        Assert.That(await StoredAsync(), Does.Contain("m,host=x").And.Contain("theirs"));
    }

    [Test]
    public async Task Deletion_MeasurementWasDroppedAndWrittenAgain_BelongsToItsNewWriter()
    {
        await WriteAsync("/write?db=a", Own);
        await WriteAsync("/api/v1/import/prometheus?db=b", "unrelated 1\n");
        Assert.That(await DeleteAsync("a", "DROP MEASUREMENT m"), Is.Empty);
        await WriteAsync("/api/v1/import/table?db=b&measurement=m", "time,v\n1970-01-01T00:00:01Z,2\n");

        Assert.That(await DeleteAsync("a", "DELETE FROM m"), Does.Contain("share their series"));
        Assert.That(await DeleteAsync("b", "DELETE FROM m"), Is.Empty);
    }

    [Test]
    public async Task Deletion_AfterARunThatRecordedNoWriters_IsRejected()
    {
        await WriteAsync("/write?db=a", Own);
        await _server.DisposeAsync();
        PhysicalFileSystem files = PhysicalFileSystem.Instance;
        (Lineage.TryRead(files, _directory.Path)! with { Continuity = null }).Write(files, _directory.Path); // as release 0.5.0 leaves it
        await OpenAsync();
        await WriteAsync("/write?db=a", Own);

        Assert.That(await DeleteAsync("a", "DELETE FROM m"), Does.Contain("share their series"));
    }

    [Test]
    public async Task Claim_IsStoredAsInTheGoldenFile()
    {
        await _server.DisposeAsync();
        PhysicalFileSystem files = PhysicalFileSystem.Instance;
        (Lineage.TryRead(files, _directory.Path)! with { Continuity = "5be0c19d44a7f203" }).Write(files, _directory.Path);
        await OpenAsync();
        await WriteAsync("/write?db=a", Own);

        StateRecord[] claims = _server.Services.GetRequiredService<DatabaseHost>().Database.Storage.Stored.State.List(StateKind.SoleWriter);

        string golden = Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.Server.Tests", "Endpoints", "Influx", "STATE-sole-writer-1");
        Assert.That(StateFormat.General.Encode(claims), Is.EqualTo(await File.ReadAllBytesAsync(golden)));
    }

    private async Task OpenAsync() => _server = await RunningServer.StartAsync(("DataDirectory", _directory.Path), ("Write:AddDatabaseLabel", "false"));

    private async Task WriteAsync(string path, string body)
    {
        Response response = body.Length > 0 ? await _server.WriteAsync(path, body) : await _server.PostFormAsync(path);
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
