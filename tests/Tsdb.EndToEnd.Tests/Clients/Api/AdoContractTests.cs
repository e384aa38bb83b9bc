using System.Data;
using System.Data.Common;
using Tsdb.Model.Errors;

namespace Tsdb.EndToEnd.Tests.Clients.Api;

/// <summary>ADO.NET has the same results and errors in the library and the client.</summary>
[TestFixture("embedded")]
[TestFixture("client")]
public sealed class AdoContractTests(string implementation) : AdoFixture(implementation, "ado")
{
    private const string EndlessRows = "SELECT a.n FROM tick a, tick b, tick c";
    private const string EndlessWait = "SELECT max(a.n + b.n + c.n) FROM tick a, tick b, tick c";

    [Test]
    public void Columns_AlsoOfAnEmptyResult_HaveTypes([Values] bool hasRows)
    {
        using DbConnection connection = Open();
        using DbDataReader reader = Command(
            connection,
            "SELECT room, time, level, serial, working, serial::bigint unsigned AS mask, time::date AS day, time - time AS age FROM meter WHERE level > @p",
            hasRows ? 0 : 100).ExecuteReader();
        Type[] types = [typeof(string), typeof(DateTime), typeof(double), typeof(long), typeof(bool), typeof(ulong), typeof(DateOnly), typeof(TimeSpan)];

        Assert.That(Enumerable.Range(0, reader.FieldCount).Select(reader.GetFieldType), Is.EqualTo(types));
        Assert.That(reader.GetColumnSchema().Select(column => column.DataType), Is.EqualTo(types));
        Assert.That(reader.GetColumnSchema()[1], Has.Property("ColumnName").EqualTo("time").And.Property("DataTypeName").EqualTo("timestamp"));
        Assert.That(reader.HasRows, Is.EqualTo(hasRows));
        Assert.That(reader.Read(), Is.EqualTo(hasRows));
        if (hasRows)
        {
            Assert.That(Enumerable.Range(0, reader.FieldCount).Select(i => reader.GetValue(i).GetType()), Is.EqualTo(types));
        }
    }

    [Test]
    public void Getters_ConvertWithoutLoss_OrThrow()
    {
        using DbConnection connection = Open();
        using DbDataReader reader = Command(
            connection, "SELECT tz(time, 'Europe/Berlin') AS zoned, serial, note, serial * 0.25 AS half FROM meter WHERE serial = 2").ExecuteReader();
        Assert.That(() => reader.GetValue(0), Throws.InvalidOperationException);
        Assert.That(reader.Read(), Is.True);

        Assert.That(reader.GetDateTime(0), Is.EqualTo(Time.AddHours(1)).And.Property("Kind").EqualTo(DateTimeKind.Unspecified));
        Assert.That(reader.GetFieldValue<DateTimeOffset>(0), Is.EqualTo(new DateTimeOffset(Time)).And.Property("Offset").EqualTo(TimeSpan.FromHours(1)));
        Assert.That(reader.GetInt64(0), Is.EqualTo((Time - DateTime.UnixEpoch).Ticks * 100));
        Assert.That((reader.GetInt32(1), reader.GetDouble(1), reader.GetDecimal(3), reader["SERIAL"]), Is.EqualTo((2, 2.0, 0.5m, (object)2L)));
        Assert.That((reader.IsDBNull(2), reader[2], reader.GetFieldValue<int?>(2)), Is.EqualTo((true, (object)DBNull.Value, (int?)null)));
        Assert.That(() => reader.GetString(2), Throws.TypeOf<InvalidCastException>().With.Message.Contain("IsDBNull"));
        Assert.That(() => reader.GetInt32(3), Throws.TypeOf<InvalidCastException>().With.Message.Contain("half"));
        Assert.That(() => reader["other"], Throws.TypeOf<IndexOutOfRangeException>());
        Assert.That(reader.Read(), Is.False);
    }

    [TestCase("SELECT * FROM meter", 3)]
    [TestCase("SELECT time FROM meter", 3)]
    [TestCase("SELECT room, level, room AS \"ROOM\", level FROM meter", 3)]
    [TestCase("SELECT * FROM meter WHERE level < 0", 0)]
    [TestCase("SELECT selector_max(level, time), NULL, min(time)::date, max(time) - min(time) FROM meter", 1)]
    [TestCase("SELECT tz(time, 'Asia/Tokyo'), level::decimal FROM meter", 3)]
    [TestCase("SELECT * FROM tick", TickCount)]
    public void DataTable_Load_KeepsEveryRowAndCell(string query, int count)
    {
        using DbConnection connection = Open();
        using var table = new DataTable();

        table.Load(Command(connection, query).ExecuteReader());

        Assert.That(table.Rows, Has.Count.EqualTo(count));
        Assert.That(table.Constraints, Is.Empty);
        using DbDataReader reader = Command(connection, query).ExecuteReader();
        Assert.That(table.Columns.Cast<DataColumn>().Select(column => column.DataType), Is.EqualTo(reader.GetColumnSchema().Select(column => column.DataType)));
        Assert.That(
            table.Rows.Cast<DataRow>().Select(row => row.ItemArray),
            Is.EqualTo(reader.Cast<IDataRecord>().Select(row => Enumerable.Range(0, row.FieldCount).Select(row.GetValue).ToArray()).ToList()));
    }

    [Test]
    public void DataTable_TimeInAZone_IsAParameter()
    {
        using DbConnection connection = Open();
        using var table = new DataTable();
        table.Load(Command(connection, "SELECT tz(min(time), 'UTC'), min(time) FROM meter").ExecuteReader());
        const string Count = "SELECT count(*) FROM meter WHERE time = @p";

        Assert.That(Command(connection, Count, table.Rows[0][0]).ExecuteScalar(), Is.EqualTo(2));
        Assert.That(() => Command(connection, Count, table.Rows[0][1]).ExecuteScalar(), Throws.ArgumentException.With.Message.Contain("DateTimeMode"));
    }

    [Test]
    public void Columns_WithOneName_KeepIt_AndAreFoundByTheirTable()
    {
        using DbConnection connection = Open();
        using DbDataReader reader = Command(connection, "SELECT m.time, t.time FROM meter m JOIN tick t ON m.time = t.time").ExecuteReader();

        Assert.That((reader.GetName(0), reader.GetName(1), reader.GetOrdinal("time"), reader.GetOrdinal("t.time")), Is.EqualTo(("time", "time", 0, 1)));
    }

    [Test]
    public void DataTable_WithAUtcColumn_KeepsTheKind()
    {
        using DbConnection connection = Open();
        using var table = new DataTable();
        table.Columns.Add("time", typeof(DateTime)).DateTimeMode = DataSetDateTime.Utc;

        table.Load(Command(connection, "SELECT room, time FROM meter ORDER BY time").ExecuteReader());

        Assert.That(table.Rows[0]["time"], Is.EqualTo(Time).And.Property("Kind").EqualTo(DateTimeKind.Utc));
    }

    [TestCase("SELECT '@p' || @p", "@px")]
    [TestCase("SELECT 'it''s @p ' || @p", "it's @p x")]
    [TestCase("SELECT \"@p\" || `'@p` || @p FROM (SELECT 'a' AS \"@p\", 'b' AS \"'@p\")", "abx")]
    [TestCase("SELECT -- it's @other\n@p", "x")]
    [TestCase("SELECT /* /* @other */ it's */ @p", "x")]
    [TestCase("SELECT '--' || @p || '/*' || @p", "--x/*x")]
    public void Placeholder_InQuotesOrAComment_StaysText(string query, string expected)
    {
        using DbConnection connection = Open();

        Assert.That(Command(connection, query, "x").ExecuteScalar(), Is.EqualTo(expected));
    }

    [Test]
    public async Task ExecuteScalar_TellsNullFromNoRow_AndUsesTheCurrentValues()
    {
        await using DbConnection connection = Open();
        DbCommand command = Command(connection, "SELECT note FROM meter WHERE serial = @p", 1);
        Assert.That(await command.ExecuteScalarAsync(), Is.EqualTo("a@b"));
        command.Parameters["P"].Value = 2;
        Assert.That(await command.ExecuteScalarAsync(), Is.EqualTo(DBNull.Value));
        command.Parameters[0].Value = DBNull.Value;
        Assert.That(await command.ExecuteScalarAsync(), Is.Null);
    }

    [TestCase("SELECT * FROM absent", "not found", TsdbErrorCode.TableNotFound)]
    [TestCase("SELECT @absent", "no value for the parameter", TsdbErrorCode.Other)]
    [TestCase("SELECT 'open @p", "not closed", TsdbErrorCode.Other)]
    [TestCase("INSERT INTO tick VALUES (1)", "read-only", TsdbErrorCode.Other)]
    [TestCase("DELETE FROM tick", "read-only", TsdbErrorCode.Other)]
    public void Query_ThatFails_ThrowsDbException(string query, string words, TsdbErrorCode code)
    {
        using DbConnection connection = Open();

        Assert.That(
            () => Command(connection, query).ExecuteReader(),
            Throws.InstanceOf<DbException>().With.Message.Contain(words).And.InnerException.Property("ErrorCode").EqualTo(code));
    }

    [Test]
    public void Read_AfterAFailure_ThrowsAgain()
    {
        using DbConnection connection = Open();
        // Only the last row fails. The text makes the result too large for a server to hold back.
        using DbDataReader reader = Command(
            connection, $"SELECT repeat('x', 200), 1 / (a.n + b.n - {TickCount + 2}) FROM tick a, tick b WHERE b.n < 4").ExecuteReader();

        Assert.That(() => reader.Cast<IDataRecord>().Count(), Throws.InstanceOf<DbException>().With.Message.Contain("division by zero"));
        Assert.That(reader.Read, Throws.InstanceOf<DbException>());
    }

    [Test]
    public void Changes_AreRefusedAsReadOnly()
    {
        using DbConnection connection = Open();

        Assert.That(() => connection.BeginTransaction(), Throws.TypeOf<NotSupportedException>().With.Message.Contain("read-only"));
        Assert.That(Command(connection, "DELETE FROM tick").ExecuteNonQuery, Throws.TypeOf<NotSupportedException>().With.Message.Contain("read-only"));
    }

    [Test]
    public async Task Warning_ThrowsUnlessItIsHandled()
    {
        // The metric has no policy, so a read of any policy may lack it.
        const string Query = "SELECT count(*) FROM years.load";
        Db.Write("load", Time, 1, ("db", "old"));
        await Db.SyncAsync();
        await Db.QueryInfluxQLAsync("CREATE RETENTION POLICY years ON old DURATION INF REPLICATION 1");
        await Db.QueryInfluxQLAsync("SELECT value INTO years.load FROM load", null, "old");
        List<string> warnings = [];
        await using DbConnection strict = Db.CreateConnection("old"), lenient = Db.CreateConnection("old", warnings.Add);
        await Task.WhenAll(strict.OpenAsync(), lenient.OpenAsync());

        Assert.That(Command(strict, Query).ExecuteScalar, Throws.InstanceOf<DbException>().With.Message.Contain("onWarning"));
        Assert.That(await Command(lenient, Query).ExecuteScalarAsync(), Is.EqualTo(1));
        Assert.That(warnings, Is.Not.Empty.And.EqualTo((await Db.QuerySqlAsync(Query, null, "old")).Warnings));
    }

    [Test]
    public async Task Cancel_EndsTheQuery_AndTheCommandRunsAgain()
    {
        await using DbConnection connection = Open();
        DbCommand command = Command(connection, EndlessWait);
        using var stop = new CancellationTokenSource(TimeSpan.FromMilliseconds(50));
        await Assert.ThatAsync(() => command.ExecuteScalarAsync(stop.Token), Throws.InstanceOf<OperationCanceledException>());

        Task<object?> waiting = command.ExecuteScalarAsync();
        command.Cancel();
        await Assert.ThatAsync(() => waiting, Throws.InstanceOf<OperationCanceledException>());

        command.CommandText = EndlessRows;
        await using DbDataReader reader = await command.ExecuteReaderAsync();
        Assert.That(await reader.ReadAsync(), Is.True);
        command.Cancel();
        Assert.That(reader.Read, Throws.InstanceOf<OperationCanceledException>());
    }

    [Test]
    public void CommandTimeout_EndsAWaitForRows()
    {
        using DbConnection connection = Open();
        DbCommand command = Command(connection, EndlessWait);
        command.CommandTimeout = 1;

        Assert.That(command.ExecuteScalar, Throws.InstanceOf<DbException>().With.InnerException.TypeOf<TimeoutException>());
    }

    [Test]
    public void Close_EndsTheReaders_AndLeavesTheDatabaseOpen()
    {
        using DbConnection connection = Open();
        using DbDataReader abandoned = Command(connection, EndlessRows).ExecuteReader();
        using (DbDataReader schema = Command(connection, EndlessRows).ExecuteReader(CommandBehavior.SchemaOnly | CommandBehavior.CloseConnection))
        {
            Assert.That((schema.GetName(0), schema.Read()), Is.EqualTo(("n", false)));
        }

        Assert.That(abandoned.IsClosed, Is.True);
        Assert.That(Command(connection, "SELECT 1").ExecuteScalar, Throws.InvalidOperationException);
        connection.Open();
        Assert.That(Command(connection, "SELECT count(*) FROM tick").ExecuteScalar(), Is.EqualTo(TickCount));
    }

    private static DbCommand Command(DbConnection connection, string query, object? p = null)
    {
        DbCommand command = connection.CreateCommand();
        command.CommandText = query;
        DbParameter parameter = command.CreateParameter();
        (parameter.ParameterName, parameter.Value) = ("@p", p);
        command.Parameters.Add(parameter);
        return command;
    }
}
