using Tsdb.Model.Errors;

namespace Tsdb.EndToEnd.Tests.Clients.Api;

/// <summary>Records round-trip unchanged, or an error or hint reports the difference.</summary>
[TestFixture("embedded")]
[TestFixture("client")]
public sealed class SilentChangeTests(string implementation) : LoggedDatabaseFixture(implementation)
{
    internal interface IDevice
    {
        [TsdbTag]
        string Serial { get; }
    }

    [TestCase("received > $at", "2 3")]
    [TestCase("$at >= received", "1 4")]
    [TestCase("received = $at", "1 4")]
    [TestCase("received IN ($times)", "1 4")]
    [TestCase("received NOT BETWEEN $at AND $at", "2 3")]
    [TestCase("note > $at", "1 2 3 4")]
    public async Task Sql_DateFieldAndDateParameter_CompareAsTimes(string condition, string expected)
    {
        DateTimeOffset at = Time.AddSeconds(10);
        DateTimeOffset[] received = [at, at.AddSeconds(0.5), at.AddHours(1).ToOffset(TimeSpan.FromHours(-5)), at.ToOffset(TimeSpan.FromHours(2))];
        await Db.WriteRecordsAsync(received.Select((time, i) => new Upload(Time.AddSeconds(i), time, "no date", i + 1)), new() { Database = Database });

        var parameters = new { at, times = new[] { at } };
        List<int> numbers = await Db.QuerySqlAsync<int>($"SELECT number FROM upload WHERE {condition} ORDER BY 1", parameters, Database).ToListAsync();

        Assert.That(string.Join(' ', numbers), Is.EqualTo(expected));
    }

    [Test]
    public async Task InfluxQL_RangeOfADateField_HasAHint()
    {
        Db.WriteRecord(new Upload(Time, Time.AddSeconds(1), "", 1), Database);

        TsdbTableResult result = await Db.QueryInfluxQLAsync("SELECT * FROM upload WHERE received > $at", new { at = Time }, Database);

        Assert.That(result.Hints.Single(), Does.Contain("does not order strings").And.Contain("\"received\""));
    }

    [Test]
    public async Task Read_BeforeTheFirstWrite_HasNoRecords()
    {
        Assert.That(await Db.ReadLatestRecordAsync<Click>(new() { Database = Database }), Is.Null);
        Assert.That(await ReadAllAsync<Click>(), Is.Empty);
    }

    [Test]
    public async Task Query_MissingName_HasACode()
    {
        Assert.That(await CodeOfAsync(() => Db.QuerySqlAsync("SELECT * FROM click", null, Database)), Is.EqualTo(TsdbErrorCode.DatabaseNotFound));
        Assert.That(await CodeOfAsync(() => Db.QueryInfluxQLAsync("SELECT * FROM click", null, Database)), Is.EqualTo(TsdbErrorCode.DatabaseNotFound));
        Assert.That(await CodeOfAsync(() => ReadAsync<Click>("SELECT * FROM click")), Is.EqualTo(TsdbErrorCode.DatabaseNotFound));

        Db.WriteRecord(new Click(Time, 1), Database);

        Assert.That(await CodeOfAsync(() => Db.QuerySqlAsync("SELECT * FROM clock", null, Database)), Is.EqualTo(TsdbErrorCode.TableNotFound));
        Assert.That(await CodeOfAsync(() => Db.QuerySqlAsync("SELECT note FROM click", null, Database)), Is.EqualTo(TsdbErrorCode.ColumnNotFound));
        Assert.That(await CodeOfAsync(() => ReadAsync<Click>("SELECT * FROM old.click")), Is.EqualTo(TsdbErrorCode.RetentionPolicyNotFound));
        Assert.That(await CodeOfAsync(() => Db.QuerySqlAsync("SELECT 1 'table \"a\" not found' +", null, Database)), Is.EqualTo(TsdbErrorCode.Other));
    }

    [Test]
    public async Task WriteRecord_OverwritesADifferentRecord_HintsOnce()
    {
        Db.WriteRecord(new Click(Time, 0), Database);
        Db.WriteRecord(new Click(Time, 0), Database);
        Assert.That(Hints(), Is.Empty, "a repeated record loses nothing");

        for (int i = 1; i < 10; i++)
        {
            Db.WriteRecord(new Click(Time.AddTicks(i / 2), i), Database);
        }

        Assert.That(await ReadAllAsync<Click>(), Has.Count.EqualTo(5));
        Assert.That(Hints(), Has.One.Items.And.One.Contains("overwrote a different one of click").And.One.Contains("give Click [TsdbDuplicates]"));
    }

    [Test]
    public async Task Write_TypeThatKeepsDuplicates_StoresAllRecords()
    {
        KeptClick[] clicks = [.. Enumerable.Range(0, 100).Select(i => new KeptClick(Time.AddTicks(i / 10), i))];

        Array.ForEach(clicks[..50], click => Db.WriteRecord(click, Database));
        await Db.WriteRecordsAsync(clicks[50..], new() { Database = Database });

        Assert.That(await ReadAllAsync<KeptClick>(), Is.EqualTo(clicks));
        Assert.That(Hints(), Is.Empty);
    }

    [Test]
    public async Task WriteRecord_TypeThatRejectsDuplicates_KeepsTheFirst()
    {
        Db.WriteRecord(new UniqueClick(Time, 1), Database);
        Db.WriteRecord(new UniqueClick(Time, 1), $"{Database}other");

        TsdbRecordException error = Assert.Throws<TsdbRecordException>(() => Db.WriteRecord(new UniqueClick(Time, 2), Database));

        Assert.That(error.ErrorCode, Is.EqualTo(TsdbErrorCode.DuplicateRecord));
        Assert.That(await ReadAllAsync<UniqueClick>(), Is.EqualTo([new UniqueClick(Time, 1)]));
    }

    [Test]
    public void Write_TypeThatIsStoredOtherwiseThanItLooks_HasAHint()
    {
        Db.WriteRecord(new Valve("v1", Time, 10), Database);
        Db.WriteRecord(new Ticket(ClosedAt: null, 2), Database);
        Db.WriteRecord(new Quote(new DateOnly(2026, 1, 2), 7), Database);
        Db.WriteRecord(new Ping(Timestamp: 1_767_225_600, 7), Database);
        Db.WriteRecord(new Confirmed(At: null, new DateOnly(2026, 1, 2)), Database);

        string[] expected = ["do not apply to Valve.Serial", "Ticket.ClosedAt is the time", "Quote.Date is a field", "Ping.Timestamp is a field"];
        Assert.That(Hints(), Is.EqualTo(expected).Using<string, string>((hint, part) => hint.Contains(part, StringComparison.Ordinal)));
    }

    [Test]
    public async Task Read_ConstructorThatConverts_ReturnsTheStoredValues()
    {
        Db.WriteRecord(new Heater(Time, power: 2, volume: 3, length: 4), Database);

        Heater heater = (await ReadAllAsync<Heater>()).Single();

        Assert.That((heater.Power, heater.Volume, heater.Length), Is.EqualTo((2000d, 3000d, 400d)));
        Assert.That(Hints(), Is.Empty);
    }

    [Test]
    public async Task Read_SetterThatConverts_HasAHint()
    {
        Db.WriteRecord(new Lamp { Power = 2 }, Database);

        await ReadAllAsync<Lamp>();

        Assert.That(Hints(), Has.One.Items.And.One.Contains("Lamp.Power cannot be set to its stored value. Its setter changes"));
    }

    [Test]
    public async Task Read_SetterThatDependsOnALaterProperty_ReturnsTheStoredValue()
    {
        Db.WriteRecord(new Dimmer { Limit = 100, Level = 50 }, Database);

        Assert.That((await ReadAllAsync<Dimmer>()).Single().Level, Is.EqualTo(50));
        Assert.That(Hints(), Is.Empty);
    }

    private static async Task<TsdbErrorCode?> CodeOfAsync(Func<Task> call)
    {
        try
        {
            await call();
            return null;
        }
        catch (TsdbException error)
        {
            return error.ErrorCode;
        }
    }

    internal sealed record Upload(DateTimeOffset Time, DateTimeOffset Received, string Note, int Number);

    internal sealed record Click(DateTimeOffset Time, int Number);

    [TsdbDuplicates(TsdbDuplicates.Keep)]
    internal sealed record KeptClick(DateTimeOffset Time, int Number);

    [TsdbDuplicates(TsdbDuplicates.Reject)]
    internal sealed record UniqueClick(DateTimeOffset Time, int Number);

    internal sealed record Valve(string Serial, DateTimeOffset Time, int Percent) : IDevice;

    internal sealed record Ticket(DateTimeOffset? ClosedAt, int Priority);

    internal sealed record Quote(DateOnly Date, double Close);

    internal sealed record Ping(long Timestamp, double Seconds);

    internal sealed record Confirmed([property: TsdbField("time")] DateTimeOffset? At, DateOnly Due);

    internal sealed class Heater(DateTimeOffset time, double power, double volume, double length)
    {
        private readonly double _length = length * 100;

        public DateTimeOffset Time { get; } = time;

        public double Power { get; } = power * 1000;

        public double Volume { get; set; } = volume * 1000;

        public double Length => _length;
    }

    internal sealed class Dimmer
    {
        public int Level { get; set => field = Math.Min(value, Limit); }

        public int Limit { get; set; }
    }

    internal sealed class Lamp
    {
        public double Power { get; set => field = value * 1000; }
    }
}
