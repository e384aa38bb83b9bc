using System.Text.RegularExpressions;

namespace Tsdb.EndToEnd.Tests.Clients.Api;

/// <summary>A type reads the rows that its earlier versions wrote.</summary>
[TestFixture("embedded")]
[TestFixture("client")]
public sealed class ChangedRecordTests(string implementation) : LoggedDatabaseFixture(implementation)
{
    private static readonly Second[] All =
    [
        new(Time, "hall", 1, Mode.Heat, 18),
        new(Time.AddMinutes(1), "attic", 2, Mode.Cool, 25),
        new(Time.AddMinutes(2), "hall", 1, Mode.Cool, 19),
        new(Time.AddMinutes(3), "attic", 2, Mode.Heat, 26),
    ];

    internal enum Mode
    {
        Off,
        Heat,
        Cool,
    }

    [SetUp]
    public void WriteBothVersions()
    {
        Array.ForEach(All[..2], row => Db.WriteRecord(new First(row.Time, row.Room, row.Floor, (int)row.Mode, row.Celsius), Database));
        Array.ForEach(All[2..], row => Db.WriteRecord(row, Database));
    }

    [Test]
    public async Task Read_FieldsBecameTagsAndANumberAnEnum_ReturnsAllRecords()
    {
        List<string> warnings = [];

        Assert.That(await ReadAllAsync<Second>(), Is.EqualTo(All));
        Assert.That(await Db.ReadRecordsAsync<Second>(new() { Database = Database }, warnings.Add).ToListAsync(), Is.EqualTo(All));
        Assert.That(await Db.ReadLatestRecordAsync<Second>(new() { Database = Database }), Is.EqualTo(All[3]));
        Assert.That(warnings.Concat(Hints()), Is.Empty);
    }

    [Test]
    public async Task Read_FilterOnAFormerField_MatchesBothForms()
    {
        string[] rooms = ["attic", "cellar"];

        Assert.That(await MatchingAsync("Room", "hall"), Is.EqualTo([All[0], All[2]]));
        Assert.That(await MatchingAsync("Room", rooms), Is.EqualTo([All[1], All[3]]));
        Assert.That(await MatchingAsync("Room", new Regex("^h")), Is.EqualTo([All[0], All[2]]));
        Assert.That(await MatchingAsync("Floor", 2), Is.EqualTo([All[1], All[3]]));
        Assert.That(await Db.ReadLatestRecordAsync<Second>(new() { Database = Database, Tags = { ["Room"] = "hall", ["Floor"] = 1 } }), Is.EqualTo(All[2]));
    }

    [Test]
    public async Task Read_RangeWithOnlyOldRows_ReturnsThem() =>
        Assert.That(
            await Db.ReadRecordsAsync<Second>(new() { Database = Database, End = All[1].Time, Tags = { ["Floor"] = 2 } }).ToListAsync(), Is.EqualTo([All[1]]));

    [Test]
    public async Task Read_FilterThatFieldsCannotExpress_StillReportsTheWarning() =>
        await Assert.ThatAsync(() => MatchingAsync("Room", null), Throws.TypeOf<TsdbRecordException>().With.Message.Contains("both a field and a tag"));

    [Test]
    public async Task Read_TagsBecameFieldsAgain_ReturnsAllRecords() =>
        Assert.That((await ReadAllAsync<Third>()).Select(row => (row.Room, row.Floor)), Is.EqualTo(All.Select(row => (row.Room, row.Floor))));

    [Test]
    public async Task Read_EnumBecameATag_MatchesItsNumbersAndNames()
    {
        IAsyncEnumerable<Fourth> heating = Db.ReadRecordsAsync<Fourth>(new() { Database = Database, Tags = { ["Mode"] = Mode.Heat } });
        Db.WriteRecord(new Fourth(Time.AddHours(1), Mode.Heat, 30), Database);

        Assert.That((await heating.ToListAsync()).Select(row => row.Celsius), Is.EqualTo([18, 26, 30]));
    }

    [Test]
    public async Task Filter_IntegerTagBecameAnEnum_ReadsAndDeletesBothForms()
    {
        Db.WriteRecord(new NumberedPump(Time, 1, 10), Database);
        Db.WriteRecord(new NumberedPump(Time, 2, 20), Database);
        Db.WriteRecord(new Pump(Time.AddSeconds(1), Mode.Heat, 11), Database);
        var filter = new TsdbFilter { Database = Database, Tags = { ["Mode"] = Mode.Heat } };

        Assert.That((await Db.ReadRecordsAsync<Pump>(filter).ToListAsync()).Select(pump => pump.Watts), Is.EqualTo([10, 11]));

        await Db.DeleteRecordsAsync<Pump>(filter);
        Assert.That(await ReadAllAsync<Pump>(), Is.EqualTo([new Pump(Time, Mode.Cool, 20)]));
    }

    [Test]
    public async Task Read_PropertyThatNoRowHasYet_HasItsDefault()
    {
        Db.WriteRecord(new Door(Time, "hall", 3), Database);

        Assert.That(await ReadAllAsync<CountedDoor>(), Is.EqualTo([new CountedDoor(Time, "hall", 3, Site: "")]));
    }

    [Test]
    public async Task Read_NumberBecameAString_ThrowsOnlyForAValueThatItNeeds()
    {
        var latest = new NamedValve(Time.AddMinutes(2), 4.5, "open");
        await Db.WriteRecordsAsync([new Valve(Time, 2.5, 0), new Valve(Time.AddMinutes(1), 3.5, 2)], new() { Database = Database });
        Db.WriteRecord(latest, Database);

        Assert.That(await Db.ReadLatestRecordAsync<NamedValve>(new() { Database = Database }), Is.EqualTo(latest));
        Assert.That((await ReadAllAsync<ValveFlow>()).Select(valve => valve.Flow), Is.EqualTo([2.5, 3.5, 4.5]));
        Assert.That(await Db.ReadRecordsAsync<Valve>(new() { Database = Database, Limit = 2 }).CountAsync(), Is.EqualTo(2));
        await Assert.ThatAsync(ReadAllAsync<Valve>, Throws.TypeOf<TsdbRecordException>().With.Message.Contains("\"state\" has a string"));
    }

    private Task<List<Second>> MatchingAsync(string tag, object? value) =>
        Db.ReadRecordsAsync<Second>(new() { Database = Database, Tags = { [tag] = value } }).ToListAsync().AsTask();

    [TsdbMeasurement("valve")]
    internal sealed record Valve(DateTimeOffset Time, double Flow, int State);

    [TsdbMeasurement("valve")]
    internal sealed record NamedValve(DateTimeOffset Time, double Flow, string State);

    [TsdbMeasurement("valve")]
    internal sealed record ValveFlow(DateTimeOffset Time, double Flow);

    [TsdbMeasurement("climate")]
    internal sealed record First(DateTimeOffset Time, string Room, int Floor, int Mode, int Celsius);

    [TsdbMeasurement("climate")]
    internal sealed record Second(DateTimeOffset Time, [property: TsdbTag] string Room, [property: TsdbTag] int Floor, Mode Mode, int Celsius);

    [TsdbMeasurement("climate")]
    internal sealed record Third(DateTimeOffset Time, string Room, int Floor, Mode Mode, int Celsius);

    [TsdbMeasurement("climate")]
    internal sealed record Fourth(DateTimeOffset Time, [property: TsdbTag] Mode Mode, int Celsius);

    [TsdbMeasurement("pump")]
    internal sealed record NumberedPump(DateTimeOffset Time, [property: TsdbTag] int Mode, int Watts);

    internal sealed record Pump(DateTimeOffset Time, [property: TsdbTag] Mode Mode, int Watts);

    internal sealed record Door(DateTimeOffset Time, [property: TsdbTag] string Room, int Seconds);

    [TsdbMeasurement("door")]
    internal sealed record CountedDoor(DateTimeOffset Time, [property: TsdbTag] string Room, int Seconds, [property: TsdbTag] string Site)
    {
        public int Persons { get; set; }
    }
}
