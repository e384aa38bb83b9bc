using System.Data.Common;

namespace Tsdb.Library.Stores;

/// <summary>The queries of an ADO.NET provider. Each command is created once.</summary>
internal abstract class AdoStore : IStore
{
    protected const string Columns = "pump TEXT, time BIGINT, level DOUBLE, power DOUBLE, speed DOUBLE, starts BIGINT, mode TEXT";

    private readonly DbCommand _latest;
    private readonly DbCommand _range;

    protected AdoStore(DbConnection connection, string setup, string parameterPrefix)
    {
        (Connection, ParameterPrefix) = (connection, parameterPrefix);
        connection.Open();
        using DbCommand command = Prepare(setup);
        command.ExecuteNonQuery();
        _latest = Prepare("SELECT * FROM reading WHERE pump = $pump ORDER BY time DESC LIMIT 1", "pump");
        _range = Prepare("SELECT * FROM reading WHERE pump = $pump AND time BETWEEN $first AND $last ORDER BY time", "pump", "first", "last");
    }

    protected DbConnection Connection { get; }

    private string ParameterPrefix { get; }

    public abstract Task WriteAsync(Reading[] readings);

    public Task<Reading?> ReadLatestAsync(string pump) => Task.FromResult(Query(Bind(_latest, pump)).SingleOrDefault());

    public Task<List<Reading>> ReadAsync(string pump, DateTimeOffset first, DateTimeOffset last) =>
        Task.FromResult(Query(Bind(_range, pump, first.ToUnixTimeMilliseconds(), last.ToUnixTimeMilliseconds())));

    public virtual async ValueTask DisposeAsync()
    {
        await _latest.DisposeAsync();
        await _range.DisposeAsync();
        await Connection.DisposeAsync();
    }

    protected static DbCommand Bind(DbCommand command, params ReadOnlySpan<object> values)
    {
        for (int index = 0; index < values.Length; index++)
        {
            command.Parameters[index].Value = values[index];
        }

        return command;
    }

    protected DbCommand Prepare(string text, params ReadOnlySpan<string> parameters)
    {
        DbCommand command = Connection.CreateCommand();
        command.CommandText = text;
        foreach (string name in parameters)
        {
            DbParameter parameter = command.CreateParameter();
            parameter.ParameterName = ParameterPrefix + name;
            command.Parameters.Add(parameter);
        }

        return command;
    }

    private static List<Reading> Query(DbCommand command)
    {
        List<Reading> readings = [];
        using DbDataReader rows = command.ExecuteReader();
        object[] cells = new object[rows.FieldCount];
        while (rows.Read())
        {
            rows.GetValues(cells);
            readings.Add(Reading.Of(cells));
        }

        return readings;
    }
}
