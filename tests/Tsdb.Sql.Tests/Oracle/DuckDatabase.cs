using System.Data.Common;
using System.Numerics;
using DuckDB.NET.Data;

namespace Tsdb.Sql.Tests.Oracle;

/// <summary>DuckDB in memory, with the rows of the model, and settings and macros that imitate our dialect.</summary>
internal sealed class DuckDatabase : IDisposable
{
    // Without its optimizer, DuckDB is faster on small tables, and cannot share a wrong rewrite with us.
    private const string Dialect = """
        SET autoinstall_known_extensions = false;
        SET autoload_known_extensions = false;
        SET enable_external_access = false;
        SET default_null_order = 'nulls_last_on_asc_first_on_desc';
        SET integer_division = true;
        PRAGMA disable_optimizer;
        CREATE MACRO date_bin(i, t) AS time_bucket(i, t, TIMESTAMP '1970-01-01'), (i, t, origin) AS time_bucket(i, t, origin);
        CREATE MACRO date_bin_wallclock(i, t) AS date_bin(i, t);
        CREATE MACRO tz(t, z) AS timezone(z, timezone('UTC', t));
        CREATE MACRO to_local_time(t) AS t;
        CREATE MACRO selector_first(v, t) AS {'value': arg_min(v, t), 'time': min(t) FILTER (v IS NOT NULL)};
        CREATE MACRO selector_last(v, t) AS {'value': arg_max(v, t), 'time': max(t) FILTER (v IS NOT NULL)};
        CREATE MACRO selector_min(v, t) AS {'value': min(v), 'time': first(t ORDER BY v, t) FILTER (v IS NOT NULL)};
        CREATE MACRO selector_max(v, t) AS {'value': max(v), 'time': first(t ORDER BY v DESC, t) FILTER (v IS NOT NULL)};
        """;

    private readonly DuckDBConnection _connection = new("DataSource=:memory:;threads=1");

    public DuckDatabase()
    {
        _connection.Open();
        Execute(Dialect);
    }

    public DuckDatabase(RandomData data)
        : this()
    {
        foreach (Relation table in RandomData.Tables)
        {
            Execute($"CREATE TABLE {table.Text} ({string.Join(", ", table.Columns.Select(column => $"{column.Text} {Grammar.TypeOf(column.Kind)}"))})");
            IEnumerable<string> rows = data.RowsOf(table).Select(row => $"({string.Join(", ", row.Select(Grammar.Literal))})");
            Execute($"INSERT INTO {table.Text} VALUES {string.Join(", ", rows)}");
        }
    }

    /// <summary>Returns the rows, with the types of <see cref="Answer"/>.</summary>
    public List<object?[]> Query(string query)
    {
        using var command = new DuckDBCommand(Grammar.ForDuckDB(query), _connection);
        using DbDataReader reader = command.ExecuteReader();
        var rows = new List<object?[]>();
        while (reader.Read())
        {
            rows.Add([.. Enumerable.Range(0, reader.FieldCount).Select(column => Convert(reader.GetValue(column)))]);
        }

        return rows;
    }

    public void Execute(string statements)
    {
        using var command = new DuckDBCommand(Grammar.ForDuckDB(statements), _connection);
        command.ExecuteNonQuery();
    }

    public void Dispose() => _connection.Dispose();

    private static object? Convert(object value) => value switch
    {
        DBNull => null,
        int number => (long)number,
        BigInteger number => (long)number,
        DateTime time => Answer.Timestamp.Of(time),
        DateOnly date => Answer.Date.Of(date),
        _ => value,
    };
}
