using Tsdb.Model.Errors;

namespace Tsdb.Embedded.Tests;

/// <summary>What the name of a database means in a new directory.</summary>
public sealed class DatabaseNameTests
{
    private static readonly DateTimeOffset Time = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly Slow Row = new("billing", Time, 12.5);

    private TimeSeriesDatabase _db = null!;

    [SetUp]
    public async Task OpenAsync() => _db = await TimeSeriesDatabase.OpenTemporaryAsync();

    [TearDown]
    public async Task CloseAsync() => await _db.DisposeAsync();

    [Test]
    public async Task UnusedName_HasNoRecordsToReadOrDelete()
    {
        _db.WriteRecord(Row);

        await _db.DeleteRecordsAsync<Slow>(new() { Database = "unused" });

        Assert.That(await ReadAsync("unused"), Is.Empty);
        Assert.That(await ReadAsync("tsdb"), Is.EqualTo([Row]));
    }

    [Test]
    public async Task TagDb_OfARecordOrLine_NamesNoDatabase()
    {
        _db.WriteRecord(Row with { Ms = 1 }, "billing");
        _db.WriteRecord(Row with { Ms = 2 }, "tsdb");
        _db.WriteLineProtocol("slow,db=billing ms=12.5 1767225600000000000"u8);

        Assert.That(await ReadAsync("tsdb"), Is.EqualTo([Row]));
        Assert.That(await ReadAsync("billing"), Is.EqualTo([Row with { Ms = 1 }]));
    }

    [Test]
    public async Task Dump_OfSeveralDatabases_KeepsThemApart()
    {
        _db.WriteLineProtocol("# CONTEXT-DATABASE:north\nslow ms=1 1\n# CONTEXT-DATABASE:tsdb\nslow ms=2 1\n"u8);

        Assert.That(await ExecuteAsync("SELECT ms FROM north..slow; SELECT ms FROM slow"), Is.EqualTo([1.0, 2.0]));
        Assert.That(await ExecuteAsync("SHOW DATABASES"), Is.EqualTo(["north", "tsdb"]));
    }

    [Test]
    public async Task SampleWithTheLabelOfTheDefaultDatabase_IsFoundByPromQLAndInTheTable()
    {
        _db.Write("size", Time, 7, ("db", "tsdb"));

        Assert.That(await _db.LabelValuesAsync("db", "size"), Is.EqualTo(["tsdb"]));
        Assert.That(await ExecuteAsync("SELECT value FROM size"), Is.EqualTo([7.0]));
    }

    [Test]
    public async Task PoliciesOfTheDefaultDatabase_BesideSamples_AreThoseOfAnyDatabase()
    {
        _db.Write("up", Time, 1);
        _db.WriteLineProtocol("slow ms=1 1\n# CONTEXT-RETENTION-POLICY:years\nslow ms=2 1\n"u8);
        await Assert.ThatAsync(
            () => ExecuteAsync("DROP RETENTION POLICY autogen ON tsdb"), Throws.InstanceOf<TsdbException>().With.Message.Contains("all other protocols"));
        Assert.That(await ExecuteAsync("SELECT ms FROM slow; SELECT ms FROM years.slow; SELECT value FROM up"), Is.EqualTo([1.0, 2.0, 1.0]));

        await ExecuteAsync("ALTER RETENTION POLICY autogen ON tsdb DURATION 1d");
        Assert.That(await ExecuteAsync("SELECT ms FROM slow; SELECT ms FROM years.slow; SELECT value FROM up"), Is.EqualTo([2.0]));
    }

    private ValueTask<List<Slow>> ReadAsync(string database) => _db.ReadRecordsAsync<Slow>(new() { Database = database }).ToListAsync();

    private async Task<object?[]> ExecuteAsync(string statements) =>
        [.. (await ((ITsdb)_db).QueryInfluxQLAsync(statements)).Tables.SelectMany(table => table.Rows).Select(row => row[^1])];

    private sealed record Slow([property: TsdbTag] string Db, DateTimeOffset Time, double Ms);
}
