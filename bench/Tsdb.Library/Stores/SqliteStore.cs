using System.Data.Common;
using Microsoft.Data.Sqlite;

namespace Tsdb.Library.Stores;

internal sealed class SqliteStore : AdoStore
{
    private const string Setup =
        $"PRAGMA journal_mode = WAL; PRAGMA synchronous = FULL; CREATE TABLE IF NOT EXISTS reading ({Columns}, PRIMARY KEY (pump, time)) WITHOUT ROWID";

    private readonly DbCommand _insert;

    public SqliteStore(string directory)
        : base(new SqliteConnection($"Data Source={Path.Combine(directory, "pumps.db")};Pooling=False"), Setup, parameterPrefix: "$") =>
        _insert = Prepare("INSERT INTO reading VALUES ($a, $b, $c, $d, $e, $f, $g)", "a", "b", "c", "d", "e", "f", "g");

    public override Task WriteAsync(Reading[] readings)
    {
        using DbTransaction transaction = _insert.Transaction = Connection.BeginTransaction();
        foreach (Reading row in readings)
        {
            Bind(_insert, row.Pump, row.Time.ToUnixTimeMilliseconds(), row.Level, row.Power, row.Speed, row.Starts, row.Mode).ExecuteNonQuery();
        }

        transaction.Commit();
        return Task.CompletedTask;
    }

    public override async ValueTask DisposeAsync()
    {
        await _insert.DisposeAsync();
        await base.DisposeAsync();
    }
}
