using System.Globalization;
using Tsdb.Client;
using Tsdb.Embedded;
using Tsdb.Model.Errors;
using Tsdb.Testing.Files;

namespace Tsdb.EndToEnd.Tests.Clients.Api;

/// <summary>The contract of the records of <see cref="ITsdb"/>. Each test has its own database.</summary>
[TestFixture("embedded")]
[TestFixture("client")]
public sealed class RecordContractTests(string implementation)
{
    private static readonly DateTimeOffset Time = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private TemporaryDirectory _directory = null!;
    private ITsdb _db = null!;

    private static string Database => $"records {TestContext.CurrentContext.Test.ID}&é";

    [OneTimeSetUp]
    public async Task StartAsync()
    {
        _directory = new TemporaryDirectory();
        _db = implementation == "client"
            ? new TsdbClient(SharedServer.Address)
            : await TimeSeriesDatabase.OpenAsync(_directory["data"]);
    }

    [OneTimeTearDown]
    public async Task StopAsync()
    {
        await _db.DisposeAsync();
        _directory.Dispose();
    }

    [Test]
    public async Task Records_AnyValuesInAnyCulture_AreReadBackExactly()
    {
        var culture = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        (culture.NumberFormat.NumberDecimalSeparator, culture.NumberFormat.NegativeSign, culture.DateTimeFormat.TimeSeparator) = (",", "~", ".");
        CultureInfo.CurrentCulture = culture; // until this method returns
        var random = new Random(1);
        string[] texts = ["", " ", "a b,c=d", "\"q\"", "a\\,b\\ c\\\\=\\d", "😀é\t#"];
        string?[] notes = [null, "\\", "a\r\nb\n", "\\\"", "\0", .. texts];
        long?[] counts = [null, 0, -1, long.MaxValue, long.MinValue, (1L << 53) + 1];
        double[] edges = [0, 2, -21.5, 1e15, 1e-7, 0.1 + 0.2, double.MaxValue, -double.Epsilon];
        DoorEvent[] written =
        [
            .. Enumerable.Range(0, 2000).Select(i => new DoorEvent(
                texts[i % texts.Length], Time.AddTicks(i), i < edges.Length ? edges[i] : (random.NextDouble() - 0.5) * Math.Pow(10, (i % 20) - 3),
                counts[i / 7 % counts.Length], i % 5 == 0, notes[i % notes.Length])),
        ];

        Array.ForEach(written, record => _db.WriteRecord(record, Database));

        Assert.That((await ReadAsync<DoorEvent>("SELECT * FROM door_event")).SequenceEqual(written), Is.True);
        Assert.That((await ReadAsync<DoorEvent>("SELECT * FROM door_event GROUP BY room")).OrderBy(record => record.Time).SequenceEqual(written), Is.True);
    }

    [Test]
    public async Task Records_ClassesAndStructs_UseTheirNamesAndTypes()
    {
        var point = new Position(Time.UtcDateTime, -7, 0.1f, ulong.MaxValue) { IsFixed = true };
        _db.WriteRecord(point, Database);
        _db.WriteRecord(new Meter { Site = "x", Watts = 1.5, Cache = [] }, Database);
        _db.WriteRecord(new Meter(), Database);

        Assert.That(await ReadAsync<Position>("SELECT * FROM position"), Is.EqualTo([point]));
        List<Meter> meters = await ReadAsync<Meter>("SELECT * FROM \"power meter\"");
        Assert.That(meters.Select(meter => (meter.Site, meter.Watts)), Is.EqualTo(new (string?, double)[] { ("x", 1.5), (null, 0) }));
        Assert.That(meters[0].At, Is.EqualTo(DateTimeOffset.UtcNow).Within(TimeSpan.FromMinutes(1)));
        TsdbTable table = (await _db.QueryInfluxQLAsync("SELECT * FROM \"power meter\"", database: Database)).Tables.Single();
        Assert.That(table.Columns, Is.EqualTo(["time", "W=1", "db", "kilo_watts"]));
    }

    [Test]
    public async Task Write_InterleavedDatabasesAndSamples_StaySeparateAndInOrder()
    {
        for (int i = 0; i < 100; i++)
        {
            _db.WriteRecord(new RecordLevel(Time, i));
            _db.WriteRecord(new RecordLevel(Time, -i), Database);
            _db.Write("record_sample", Time, i);
        }

        Assert.That(await _db.QueryRecordsAsync<RecordLevel>("SELECT * FROM record_level, record_sample").CountAsync(each => each.Value == 99), Is.EqualTo(2));
        Assert.That(await ReadAsync<RecordLevel>("SELECT * FROM record_level"), Is.EqualTo([new RecordLevel(Time, -99)]));
        Assert.That((await _db.QueryInfluxQLAsync("SHOW DATABASES")).Tables.Single().Rows.Select(row => row[0]), Does.Contain(Database));
    }

    [Test]
    public async Task Query_ParametersAndAggregates_FillAProjection()
    {
        for (int i = 0; i < 5; i++)
        {
            _db.WriteRecord(new DoorEvent("it's", Time.AddSeconds(i), i, null, true, null), Database);
        }

        IAsyncEnumerable<Summary> summaries = _db.QueryRecordsAsync<Summary>(
            "SELECT max(angle) AS Peak, count(angle) FROM door_event WHERE room = $room AND time >= $from AND time < $to GROUP BY room",
            new Dictionary<string, object>
            {
                ["room"] = "it's",
                ["from"] = Time.AddSeconds(1).ToOffset(TimeSpan.FromHours(2)),
                ["to"] = Time.AddSeconds(4).LocalDateTime,
            },
            Database);

        Assert.That(await summaries.ToListAsync(), Is.EqualTo([new Summary("it's", 3, 3)]));
        Assert.That(await summaries.CountAsync(), Is.EqualTo(1), "each enumeration runs the query");
        Assert.That(await ReadAsync<Summary>("SELECT * FROM absent"), Is.Empty);
        Assert.That(
            () => _db.QueryRecordsAsync<Summary>("", new Dictionary<string, object> { ["from"] = Time.DateTime }),
            Throws.ArgumentException.With.Message.Contains("$from"));
    }

    [Test]
    public async Task Query_ManyChunks_AreCompleteAndCanBeAbandoned()
    {
        const int Count = 25_000;
        for (int i = 0; i < Count; i++)
        {
            _db.WriteRecord(new RecordLevel(Time.AddSeconds(i), i), Database);
        }

        IAsyncEnumerable<RecordLevel> levels = _db.QueryRecordsAsync<RecordLevel>("SELECT * FROM record_level", database: Database);
        Assert.That((await levels.FirstAsync()).Value, Is.Zero);
        Assert.That((await levels.ToListAsync()).Select(level => (int)level.Value).SequenceEqual(Enumerable.Range(0, Count)), Is.True);
        using var stop = new CancellationTokenSource();
        await using IAsyncEnumerator<RecordLevel> rest = levels.GetAsyncEnumerator(stop.Token);
        await rest.MoveNextAsync();
        await stop.CancelAsync();
        await Assert.ThatAsync(async () => await rest.MoveNextAsync(), Throws.InstanceOf<OperationCanceledException>());
    }

    [Test]
    public async Task Query_FieldWithTwoTypes_ThrowsOrReportsTheWarning()
    {
        _db.WriteRecord(new RecordLevel(Time, 1), Database);
        _db.WriteRecord(new LevelName(Time.AddSeconds(1), "high"), Database);
        List<string> warnings = [];

        await FailsAsync<RecordLevel>("SELECT * FROM record_level", "::string");
        Assert.That(await _db.QueryRecordsAsync<RecordLevel>("SELECT * FROM record_level", null, Database, warnings.Add).CountAsync(), Is.EqualTo(1));
        Assert.That(warnings.Single(), Does.Contain("::string"));
    }

    [Test]
    public async Task Query_RowThatDoesNotFit_NamesTheProperty()
    {
        _db.WriteRecord(new DoorEvent("hall", Time, 0.5, long.MaxValue, true, "x"), Database);
        _db.WriteRecord(new DoorEvent("hall", Time.AddSeconds(1), 2, null, true, null), Database);

        await FailsAsync<One<long>>("SELECT angle AS value FROM door_event", "the Double 0.5, which does not fit the Int64 property One`1.Value");
        await FailsAsync<One<double>>("SELECT count AS value FROM door_event", "the Int64 9223372036854775807");
        await FailsAsync<One<int>>("SELECT count AS value FROM door_event", "Int32 property");
        await FailsAsync<One<double>>("SELECT note AS value FROM door_event", "a string");
        await FailsAsync<One<bool>>("SELECT angle AS value FROM door_event", "Boolean property");
        await FailsAsync<One<long>>("SELECT count AS value, angle FROM door_event", "no value");
        await FailsAsync<LevelName>("SELECT note AS value, angle FROM door_event", "make it nullable");
        await FailsAsync<RecordLevel>("SELECT mean(angle) FROM door_event", "no column \"value\" for RecordLevel.Value, only time, mean");
        await FailsAsync<DoorEvent>("SELECT * FROM door_event; SELECT nope(angle) FROM door_event", "nope");
        await FailsAsync<DoorEvent>("SELEKT", "SELEKT");
        Assert.That(await ReadAsync<One<long>>("SELECT max(angle) AS value FROM door_event"), Is.EqualTo([new One<long>(2)]));
    }

    [Test]
    public async Task Write_WhatALineCannotHold_ThrowsAndStoresNothing()
    {
        var valid = new DoorEvent("hall", Time, 1, null, true, null);
        _db.WriteRecord(valid, Database);

        Array.ForEach(["a\nb", "a\rb", "a\\", "\ud800"], room => Rejects(valid with { Room = room }, "DoorEvent.Room"));
        Array.ForEach([double.NaN, double.NegativeInfinity], angle => Rejects(valid with { Angle = angle }, "DoorEvent.Angle"));
        Rejects(valid with { Note = "\udc00" }, "DoorEvent.Note");
        Rejects(new Position(Time.DateTime, 1, 1, 1), "Position.Time");
        Rejects(new LevelName(Time, null!), "no field with a value");
        Rejects(new One<double>(1), "[TsdbMeasurement]");
        Rejects(new One<int[]>([]), "One`1.Value has a type that cannot be stored");
        Rejects(new[] { valid }, "collection");
        Rejects((1, 2), "must be a property");
        Rejects(new { Start = Time, End = Time }, "all map to \"time\"");
        Rejects(new { Time = 1 }, "maps to \"time\"");
        Rejects<DoorEvent?>(null, "record");
        Assert.That(() => _db.WriteRecord(valid with { Time = default }, Database), Throws.InstanceOf<OverflowException>());

        Assert.That(await ReadAsync<DoorEvent>("SELECT * FROM door_event"), Is.EqualTo([valid]));
    }

    [TestCase(100_000, 0, "label value")]
    [TestCase(1, 1_048_000, "longer than")]
    [TestCase(1, 3_000_000, "longer than")]
    public async Task Write_BeyondALimit_IsReportedAndItsStringIsNotReadAsLines(int tagLength, int noteLength, string reason)
    {
        var valid = new DoorEvent("hall", Time, 1, null, true, "a\nb");
        _db.WriteRecord(valid, Database);
        await Assert.ThatAsync(
            async () =>
            {
                _db.WriteRecord(valid with { Room = new string('r', tagLength), Note = $"{new string('n', noteLength)}\nstray value=1\n" }, Database);
                await _db.SyncAsync();
            },
            Throws.InstanceOf<TsdbException>().With.Message.Contains(reason));

        Assert.That(await ReadAsync<DoorEvent>("SELECT * FROM door_event, stray"), Is.EqualTo([valid]));
    }

    private void Rejects<T>(T record, string reason) =>
        Assert.That(() => _db.WriteRecord(record, Database), Throws.InstanceOf<ArgumentException>().With.Message.Contains(reason));

    private Task<List<T>> ReadAsync<T>(string query) => _db.QueryRecordsAsync<T>(query, database: Database).ToListAsync().AsTask();

    private Task FailsAsync<T>(string query, string reason) =>
        Assert.ThatAsync(() => ReadAsync<T>(query), Throws.InstanceOf<TsdbException>().With.Message.Contains(reason));

    internal sealed record DoorEvent([property: TsdbTag] string Room, DateTimeOffset Time, double Angle, long? Count, bool IsOpen, string? Note);

    [TsdbDuplicates(TsdbDuplicates.Overwrite)]
    internal sealed record RecordLevel(DateTimeOffset Time, double Value);

    [TsdbMeasurement("record_level")]
    internal sealed record LevelName(DateTimeOffset Time, string Value);

    internal sealed record Summary(string Room, double Peak, int Count);

    internal sealed record One<T>(T Value);

    internal readonly record struct Position(DateTime Time, int Floor, float Height, ulong Steps)
    {
        public bool? IsFixed { get; init; }
    }

    internal class Device
    {
        [TsdbTag("db")]
        public string? Site { get; set; }
    }

    [TsdbMeasurement("power meter")]
    internal sealed class Meter : Device
    {
        [TsdbField("time")]
        public DateTimeOffset? At { get; private set; }

        [TsdbField("W=1")]
        public double Watts { get; set; }

        public double KiloWatts => Watts / 1000;

        [TsdbIgnore]
        public List<int>? Cache { get; set; }
    }
}
