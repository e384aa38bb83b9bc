using System.Data;
using System.Data.Common;
using System.Globalization;
using Dapper;

namespace Tsdb.EndToEnd.Tests.Clients.Api;

/// <summary>Dapper works on the connections of the library and the client.</summary>
[TestFixture("embedded")]
[TestFixture("client")]
public sealed class DapperTests(string implementation) : AdoFixture(implementation, "dapper")
{
    private const string AllMeters = "SELECT room, time, level, serial, working, note FROM meter ORDER BY time, room";

    private static IEnumerable<TestCaseData> Conditions =>
    [
        new("room = @p", "attic", 1), new("room = $p", "attic", 1), new("room = @P", "attic", 1), new("note = @p", "it's", 1),
        new("room = @p", "' OR true --", 0), new("serial = @p", long.MaxValue, 1), new("level > @p", 1.75m, 2), new("working = @p", true, 2),
        new("time = @p", Time, 2), new("time > @p", new DateTimeOffset(Time).ToOffset(TimeSpan.FromHours(5)), 1),
        new("time < now() - @p", TimeSpan.FromDays(1), 3), new("@p IS NULL", null, 3), new("room = @p OR note = @p", "attic", 1),
        new("time > @p", DateTime.MinValue, 3), new("time < @p", DateTime.MaxValue, 3), new("time >= @p", DateTime.MaxValue.Date, 0),
        new("time >= @p", DateTimeOffset.MinValue, 3), new("time <= @p", DateTimeOffset.MaxValue, 3), new("time = @p", DateTimeOffset.MinValue, 0),
    ];

    [Test]
    public async Task Query_RecordsWithAConstructor_EqualTheWrittenOnes()
    {
        await using DbConnection connection = Db.CreateConnection(Database);

        Assert.That(connection.Query<Meter>(AllMeters), Is.EqualTo(Meters));
        Assert.That(await connection.QueryAsync<Meter>(AllMeters), Is.EqualTo(Meters));
        Assert.That(connection.QueryFirst<Meter>(AllMeters).Time.Kind, Is.EqualTo(DateTimeKind.Utc));
        Assert.That(connection.State, Is.EqualTo(ConnectionState.Closed));
    }

    [Test]
    public void Query_PropertiesOfOtherTypes_AreConverted()
    {
        using DbConnection connection = Open();

        Converted row = connection.QueryFirst<Converted>("SELECT time, time AS seen, serial, level, 'Monday' AS day FROM meter ORDER BY room");

        Assert.That(row, Is.EqualTo(new Converted { Time = Time, Seen = Time, Serial = 1, Level = 1.5m, Day = DayOfWeek.Monday }));
        Assert.That(row.Time.Offset, Is.EqualTo(TimeSpan.Zero));
        Assert.That((string)connection.QueryFirst(AllMeters).room, Is.EqualTo("attic"));
        Assert.That(connection.ExecuteScalar<int>("SELECT count(*) FROM meter"), Is.EqualTo(3));
        Assert.That(connection.ExecuteScalar<DateTime>("SELECT min(time) FROM meter"), Is.EqualTo(Time));
        Assert.That(connection.QuerySingle<double?>("SELECT max(level) FROM meter WHERE level < 0"), Is.Null);
    }

    [TestCaseSource(nameof(Conditions))]
    public void Query_WithAParameter_MatchesItsRows(string condition, object? p, int count)
    {
        using DbConnection connection = Open();

        Assert.That(connection.QuerySingle<int>($"SELECT count(*) FROM meter WHERE {condition}", new { p }), Is.EqualTo(count));
    }

    [Test]
    public async Task OpenBounds_OutsideOfAdo_SelectAllRows()
    {
        const string Count = "SELECT count(level) FROM meter WHERE time >= $min AND time <= $max";
        object[] bounds = [new { min = DateTime.MinValue, max = DateTime.MaxValue }, new { min = DateTimeOffset.MinValue, max = DateTimeOffset.MaxValue }];
        foreach (object range in bounds)
        {
            Assert.That((await Db.QuerySqlAsync(Count, range, Database)).Tables.Single().Rows.Single()[^1], Is.EqualTo(3));
            Assert.That((await Db.QueryInfluxQLAsync(Count, range, Database)).Tables.Single().Rows.Single()[^1], Is.EqualTo(3));
        }
    }

    [Test]
    public void Query_JoinOfEqualNames_FillsBothObjects()
    {
        using DbConnection connection = Open();

        (Converted first, Converted second) = connection.Query<Converted, Converted, (Converted, Converted)>(
            "SELECT a.serial, a.time, a.level, b.serial, b.time, b.level FROM meter a JOIN meter b ON a.serial + 0.0 = b.serial - 1.0 AND a.serial = 1",
            (a, b) => (a, b),
            splitOn: "serial").Single();

        Assert.That(first, Is.EqualTo(new Converted { Serial = 1, Time = Time, Level = 1.5m }));
        Assert.That(second, Is.EqualTo(new Converted { Serial = 2, Time = Time, Level = 2 }));
    }

    [Test]
    public void Query_CastWithoutAlias_FillsThePropertyOfItsColumn()
    {
        using DbConnection connection = Open();

        Converted row = connection.QuerySingle<Converted>("SELECT serial, level::decimal, time, time::date FROM meter WHERE serial = 1");

        Assert.That(row, Is.EqualTo(new Converted { Serial = 1, Time = Time, Level = 1.5m }));
    }

    [TestCase("CAST(level + 18.49 AS DECIMAL(10, 2)) FROM meter WHERE serial = 1", "19.99")]
    [TestCase("19.99::numeric", "19.99")]
    [TestCase("sum(p) FROM (SELECT 0.1::decimal(5, 1) AS p FROM meter) prices", "0.3")]
    [TestCase("1000000.01::decimal(12, 2) - 1000000", "0.01")]
    [TestCase("coalesce(max(level)::decimal * 0.1 * 3, 0) FROM meter", "0.6")]
    [TestCase("* FROM (SELECT 1.1::decimal(3, 1) UNION SELECT 1.1)", "1.1")]
    public void Query_CastToDecimal_HasItsDigits(string select, string expected)
    {
        using DbConnection connection = Open();

        Assert.That(connection.QuerySingle<decimal>($"SELECT {select}"), Is.EqualTo(decimal.Parse(expected, CultureInfo.InvariantCulture)));
        Assert.That(connection.QuerySingle<double>($"SELECT {select}"), Is.EqualTo(double.Parse(expected, CultureInfo.InvariantCulture)));
    }

    [Test]
    public void Query_TimeInAZone_HasItsOffset()
    {
        const string Month = "date_trunc('month', tz(min(time), @zone))";
        using DbConnection connection = Open();
        var berlin = new { zone = "Europe/Berlin" };

        DateTimeOffset month = connection.QuerySingle<Converted>($"SELECT {Month} AS time FROM meter", berlin).Time;

        Assert.That((month.DateTime, month.Offset), Is.EqualTo((new DateTime(2026, 1, 1), TimeSpan.FromHours(1))));
        Assert.That(connection.QuerySingle<DateTime>($"SELECT to_local_time({Month}) FROM meter", berlin), Is.EqualTo(month.DateTime));
        Assert.That(connection.QuerySingle<DateTimeOffset>($"SELECT {Month} FROM meter", new { zone = "UTC" }), Is.EqualTo(month.AddHours(1)));
        Assert.That(connection.QuerySingle<DateTime>("SELECT now()").Kind, Is.EqualTo(DateTimeKind.Utc));
    }

    [Test]
    public void Query_InAList_MatchesItsItems([Values(0, 1, 1000)] int size)
    {
        using DbConnection connection = Open();
        int[] numbers = [.. Enumerable.Range(0, size).Select(i => i * 3)];
        string[] rooms = [.. numbers.Select(number => number == 0 ? "hall" : $"room {number}")];
        DateTime[] times = [.. numbers.Select(number => Time.AddSeconds(number))];

        Assert.That(connection.Query<int>("SELECT n FROM tick WHERE n IN @numbers ORDER BY n", new { numbers }), Is.EqualTo(numbers));
        Assert.That(connection.Query<int>("SELECT n FROM tick WHERE time IN @times ORDER BY n", new { times }), Is.EqualTo(numbers));
        Assert.That(connection.QuerySingle<int>("SELECT count(*) FROM tick WHERE n NOT IN @numbers", new { numbers }), Is.EqualTo(TickCount - size));
        Assert.That(connection.QuerySingle<int>("SELECT count(*) FROM meter WHERE room IN @rooms", new { rooms }), Is.EqualTo(size == 0 ? 0 : 2));
    }

    [Test]
    public async Task Query_Unbuffered_StreamsAHugeResult()
    {
        const string Huge = "SELECT a.n FROM tick a, tick b, tick c";
        await using DbConnection connection = Db.CreateConnection(Database);

        Assert.That(connection.Query<long>(Huge, buffered: false).Take(TickCount).Count(), Is.EqualTo(TickCount));
        Assert.That(await connection.QueryUnbufferedAsync<long>(Huge).Take(TickCount).CountAsync(), Is.EqualTo(TickCount));
        Assert.That(connection.Query<int>("SELECT n FROM tick ORDER BY time", buffered: false), Is.EqualTo(Enumerable.Range(0, TickCount)));
    }

    public sealed record Converted
    {
        public DateTimeOffset Time { get; init; }

        public DateTimeOffset? Seen { get; init; }

        public int Serial { get; init; }

        public decimal Level { get; init; }

        public DayOfWeek Day { get; init; }
    }
}
