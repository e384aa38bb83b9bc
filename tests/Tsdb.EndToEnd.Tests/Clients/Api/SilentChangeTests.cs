using Tsdb.Model.Errors;

namespace Tsdb.EndToEnd.Tests.Clients.Api;

/// <summary>Records round-trip unchanged, or an error or hint reports the difference.</summary>
[TestFixture("embedded")]
[TestFixture("client")]
public sealed class SilentChangeTests(string implementation) : LoggedDatabaseFixture(implementation)
{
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
    public async Task Write_DateAsTheTime_IsStoredOncePerDay()
    {
        Quote[] quotes = [new(new DateOnly(2026, 1, 2), 7), new(new DateOnly(2026, 1, 3), 8)];

        await Db.WriteRecordsAsync(quotes, new() { Database = Database });
        await Db.WriteRecordsAsync(quotes, new() { Database = Database });

        Assert.That(await ReadAllAsync<Quote>(), Is.EqualTo(quotes));
        Assert.That(await Db.QuerySqlAsync<Quote>("SELECT * FROM quote ORDER BY time", database: Database).ToListAsync(), Is.EqualTo(quotes));
    }

    [Test]
    public async Task Write_ManyRecordsKeptOnOneDate_ReadBackWithThatDate()
    {
        Quote[] quotes = [.. Enumerable.Range(0, 300).Select(close => new Quote(new DateOnly(2026, 1, 2), close))];

        await Db.WriteRecordsAsync(quotes, new() { Database = Database, Duplicates = TsdbDuplicates.Keep });

        Assert.That(await ReadAllAsync<Quote>(), Is.EqualTo(quotes));
    }

    [Test]
    public async Task Write_TwoTypesWithOneName_IsRejectedInOneDatabase()
    {
        Db.WriteRecord(new Click(Time, 1), Database);
        var other = new Remote.Click(Time.AddSeconds(1), 2);

        Assert.That(() => Db.WriteRecord(other, Database), Throws.ArgumentException.With.Message.Contains("would share the measurement \"click\""));
        await Assert.ThatAsync(() => Db.WriteRecordsAsync([other], new() { Database = Database }), Throws.ArgumentException);
        Db.WriteRecord(other, $"{Database}other");

        Assert.That(await ReadAllAsync<Click>(), Is.EqualTo([new Click(Time, 1)]));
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
    public async Task Read_SetterThatConverts_ReturnsTheStoredValueOrThrows()
    {
        Db.WriteRecord(new Lamp { Power = 2 }, Database);
        Db.WriteRecord(new Kettle { Power = 2 }, Database);

        Assert.That((await ReadAllAsync<Lamp>()).Single().Power, Is.EqualTo(2000));
        await Assert.ThatAsync(ReadAllAsync<Kettle>, Throws.TypeOf<TsdbRecordException>().With.Message.Contains("Kettle.Power cannot be set"));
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

    internal sealed record Quote([property: TsdbField("time")] DateOnly Day, double Close);

    internal static class Remote
    {
        internal sealed record Click(DateTimeOffset Time, int Number);
    }

    internal sealed class Kettle
    {
        private int _watts;

        public int Power { get => _watts; set => _watts = checked(value * 10); }
    }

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
