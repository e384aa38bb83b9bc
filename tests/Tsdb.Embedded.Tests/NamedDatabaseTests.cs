using Tsdb.Model.Errors;
using Tsdb.Testing.Files;

namespace Tsdb.Embedded.Tests;

/// <summary>Named databases in a directory whose names share their series, and which already has a row with its own tag <c>db</c>.</summary>
public sealed class NamedDatabaseTests
{
    private static readonly Sale Shared = new("orders", new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero), 1, "shared");
    private static readonly Sale Home = Shared with { Items = 2, Note = "home" };
    private static readonly Sale Other = Shared with { Items = 3, Note = "other" };

    private TemporaryDirectory _directory = null!;
    private TimeSeriesDatabase _db = null!;

    [SetUp]
    public async Task OpenAsync()
    {
        _directory = new TemporaryDirectory();
        _db = await TimeSeriesDatabase.OpenAsync(_directory.Path, new() { Storage = new() { LabelsDatabasesWhenNew = false } });
        _db.WriteRecord(Shared);
    }

    [TearDown]
    public async Task CloseAsync()
    {
        await _db.DisposeAsync();
        _directory.Dispose();
    }

    [Test]
    public async Task WriteRecord_NamedDatabases_StayApartAcrossRestarts([Values] bool compacts)
    {
        await ReopenAsync();
        _db.WriteRecord(Home, "home");
        _db.WriteRecord(Other, ".*");
        await (compacts ? _db.CompactAsync() : Task.CompletedTask);
        await ReopenAsync();

        Assert.That(await ReadAsync("home", ".*", "tsdb", "any"), Is.EqualTo([Home, Other, Shared, Shared]));
        Assert.That(await _db.LabelValuesAsync("db"), Is.EquivalentTo([".*", "home", "orders"]));
        Assert.That(await ExecuteAsync("SHOW DATABASES"), Is.EqualTo([".*", "home", "tsdb"]));
    }

    [TestCase("DELETE FROM sale", "home")]
    [TestCase("DELETE WHERE time > 0", "home")]
    [TestCase("DROP SERIES FROM /.*/ WHERE db = 'orders'", "home")]
    [TestCase("DROP MEASUREMENT sale", "home")]
    [TestCase("DROP RETENTION POLICY autogen ON home", "home")]
    [TestCase("DROP DATABASE home; CREATE DATABASE home", "home")]
    [TestCase("DELETE FROM sale", null)]
    [TestCase("DROP SERIES FROM /.*/", "tsdb")]
    [TestCase("DROP MEASUREMENT sale", "tsdb")]
    public async Task Deletion_InOneDatabase_LeavesTheOthers(string statement, string? database)
    {
        _db.WriteRecord(Home, "home");
        _db.WriteRecord(Other, "other");
        await ExecuteAsync(statement, database);
        await ReopenAsync();

        Assert.That(await ReadAsync("tsdb", "home", "other"), Is.EqualTo([database == "home" ? Shared : Home, Other]));
    }

    [Test]
    public async Task NameWithoutRecords_ReadsSharedRowsButCannotDeleteThem()
    {
        _db.WriteRecord(Home, "home");
        await Assert.ThatAsync(() => ExecuteAsync("CREATE DATABASE scratch; DELETE FROM sale", "scratch"), Throws.InstanceOf<TsdbException>());
        Assert.That(await ReadAsync("scratch", "home"), Is.EqualTo([Shared, Home]));
    }

    [Test]
    public async Task WriteRecord_DatabaseAndTagCollide_IsRejectedInEitherOrder()
    {
        _db.WriteRecord(Home, "home");
        Assert.That(() => _db.WriteRecord(Other, "orders"), Throws.TypeOf<TsdbRecordException>().With.Message.Contains("db=\"orders\""));
        Assert.That(() => _db.WriteRecord(Other with { Db = "home" }), Throws.TypeOf<TsdbRecordException>().With.Message.Contains("tag db"));
        Assert.That(await ReadAsync("orders", "home"), Is.EqualTo([Shared, Home]));
    }

    [Test]
    public async Task WriteRecord_AfterDefinitions_KeepsThemInTheDatabase()
    {
        await ExecuteAsync("CREATE DATABASE home WITH NAME raw; CREATE RETENTION POLICY sums ON home DURATION INF REPLICATION 1; "
            + "CREATE CONTINUOUS QUERY hourly ON home BEGIN SELECT sum(items) INTO sums.total FROM sale GROUP BY time(1h) END");
        _db.WriteRecord(Home, "home");

        Assert.That(await ExecuteAsync("SHOW RETENTION POLICIES ON home"), Is.SupersetOf(["raw", "sums"]));
        Assert.That(await _db.QueryRecordsAsync<Sale>("SELECT * FROM home.raw.sale").ToListAsync(), Is.EqualTo([Home]));
        Assert.That(await ExecuteAsync("SHOW CONTINUOUS QUERIES; DROP DATABASE home; SHOW CONTINUOUS QUERIES"), Is.EqualTo(["hourly"]));
    }

    [Test]
    public async Task WriteRecord_PolicyHasSharedRows_IsRejected()
    {
        await ExecuteAsync("CREATE RETENTION POLICY old ON home DURATION INF REPLICATION 1; SELECT * INTO home.old.sale FROM sale GROUP BY *");
        Assert.That(() => _db.WriteRecord(Home, "home"), Throws.TypeOf<TsdbRecordException>().With.Message.Contains("policy old"));
    }

    [Test]
    public async Task Deletion_AfterTheSchemaIsLost_SparesANamedDatabase()
    {
        var level = new Level(Shared.Time, 1);
        _db.WriteRecord(level);
        _db.WriteRecord(level, "home");
        await _db.DisposeAsync();
        File.Delete(_directory["SCHEMA"]);
        _db = await TimeSeriesDatabase.OpenAsync(_directory.Path, new() { Query = new() { AllowPartialResults = true } });

        await _db.DeleteRecordsAsync<Level>(new());

        Assert.That(await ExecuteAsync("SELECT * FROM level"), Is.Empty);
        Assert.That(await ExecuteAsync("SELECT * FROM level", "home"), Is.EqualTo([level.Time]));
    }

    private async Task ReopenAsync()
    {
        await _db.DisposeAsync();
        _db = await TimeSeriesDatabase.OpenAsync(_directory.Path);
    }

    private async Task<object?[]> ExecuteAsync(string statements, string? database = null) =>
        [.. (await ((ITsdb)_db).QueryInfluxQLAsync(statements, database: database)).Tables.SelectMany(table => table.Rows).Select(row => row[0])];

    private ValueTask<List<Sale>> ReadAsync(params string[] databases) =>
        databases.ToAsyncEnumerable().SelectMany(name => _db.QueryRecordsAsync<Sale>("SELECT * FROM sale", database: name)).ToListAsync();

    private sealed record Level(DateTimeOffset Time, double Value);

    private sealed record Sale([property: TsdbTag] string Db, DateTimeOffset Time, long Items, string Note);
}
