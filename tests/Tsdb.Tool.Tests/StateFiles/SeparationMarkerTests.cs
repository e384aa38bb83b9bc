using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Model.Schema;
using Tsdb.Storage.Schema;
using Tsdb.Storage.State;
using Tsdb.Testing.Files;
using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.Tests.StateFiles;

/// <summary>An application has a row in its default database and one in <c>archive</c>.</summary>
[NonParallelizable] // the progress display is exclusive
public sealed class SeparationMarkerTests
{
    private static readonly Level Row = new(new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero), 1);

    private TemporaryDirectory _directory = null!;
    private TimeSeriesDatabase _db = null!;

    private StateLog State => _db.Storage.Stored.State;

    [SetUp]
    public async Task OpenAsync()
    {
        _directory = new TemporaryDirectory();
        _db = await TimeSeriesDatabase.OpenAsync(_directory.Path, new() { Storage = new() { LabelsDatabasesWhenNew = false } });
        _db.WriteRecord(Row);
        _db.WriteRecord(Row, "archive");
    }

    [TearDown]
    public async Task CloseAsync()
    {
        await _db.DisposeAsync();
        _directory.Dispose();
    }

    [Test]
    public async Task Deletion_AfterALossAndItsRepair_SparesTheNamedDatabase([Values("SCHEMA", "STATE")] string lost, [Values] bool wasVersion1)
    {
        if (wasVersion1)
        {
            await RemoveCopiesAsync();
            await _db.DisposeAsync();
            _db = await TimeSeriesDatabase.OpenAsync(_directory.Path);
        }

        await LoseAndRepairAsync(lost);
        await _db.DeleteRecordsAsync<Level>(new());

        Assert.That((await CountAsync("tsdb"), await CountAsync("archive")), Is.EqualTo((0, 1)));
        Assert.That(State.List(StateKind.SeparateDatabase), Has.Length.EqualTo(1));
    }

    [Test]
    public async Task Deletion_Version1WasLostBeforeTheUpgrade_IsRejectedUntilARecordSeparatesAgain()
    {
        await RemoveCopiesAsync();
        await LoseAndRepairAsync("SCHEMA");

        await Assert.ThatAsync(() => _db.DeleteRecordsAsync<Level>(new()), Throws.InstanceOf<TsdbException>().With.Message.Contains("database archive"));
        _db.WriteRecord(Row with { Time = Row.Time.AddDays(1) }, "archive");
        await _db.DeleteRecordsAsync<Level>(new());

        Assert.That((await CountAsync("tsdb"), await CountAsync("archive")), Is.EqualTo((0, 2)));
    }

    [Test]
    public async Task Marker_IsStoredAsInTheGoldenFiles()
    {
        IEnumerable<StateRecord> entries = State.List(StateKind.Schema).Where(record => SchemaFile.Read(record).Change.Entry is DatabaseTagEntry);

        Assert.That(SchemaFile.Format.Encode(entries), Is.EqualTo(await GoldenAsync("SCHEMA-marker-1")));
        Assert.That(StateFormat.General.Encode(State.List(StateKind.SeparateDatabase)), Is.EqualTo(await GoldenAsync("STATE-marker-2")));

        static Task<byte[]> GoldenAsync(string name) =>
            File.ReadAllBytesAsync(Path.Combine(RepositoryPaths.Root, "tests", "Tsdb.Tool.Tests", "StateFiles", name));
    }

    [Test]
    public async Task Open_NewerVersion_Fails()
    {
        State.Write(State.List(StateKind.SeparateDatabase).Single() with { Value = [3] });
        await _db.DisposeAsync();

        await Assert.ThatAsync(() => TimeSeriesDatabase.OpenAsync(_directory.Path), Throws.TypeOf<DataFolderException>().With.Message.Contains("version 3"));
    }

    // Leaves the marker as release 0.5.0 stores it.
    private async Task RemoveCopiesAsync() => await State.CommitAsync(State.Removals(record => record.Kind == StateKind.SeparateDatabase), default);

    private async Task LoseAndRepairAsync(string name)
    {
        await _db.CompactAsync(); // the WAL would otherwise replace the file
        await _db.DisposeAsync();
        File.Delete(_directory[name]);
        Assert.That(await CommandTree.Create().Parse(["repair", _directory.Path]).InvokeAsync(), Is.Zero);
        _db = await TimeSeriesDatabase.OpenAsync(_directory.Path);
        _db.WriteRecord(Row);
    }

    private ValueTask<int> CountAsync(string database) => _db.QueryRecordsAsync<Level>("SELECT * FROM level", database: database).CountAsync();

    private sealed record Level(DateTimeOffset Time, double Value);
}
