using SonnetDB.Model;
using SonnetDB.Sql.Execution;
using Sonnet = SonnetDB.Engine.Tsdb;

namespace Tsdb.Library.Stores;

internal sealed class SonnetStore(string directory) : IStore
{
    // By default it acknowledges before fsync. Group commit has nothing to group with one writer.
    private readonly Sonnet _database =
        Sonnet.Open(new() { RootDirectory = directory, SyncWalOnEveryWrite = true, WalGroupCommit = new() { Enabled = false } });

    public Task WriteAsync(Reading[] readings)
    {
        ReadOnlySpan<Point> points = [.. readings.Select(PointOf)];
        _database.WriteMany(points);
        return Task.CompletedTask;
    }

    public Task<Reading?> ReadLatestAsync(string pump) => Task.FromResult(Query(pump, "ORDER BY time DESC LIMIT 1").SingleOrDefault());

    public Task<List<Reading>> ReadAsync(string pump, DateTimeOffset first, DateTimeOffset last) =>
        Task.FromResult(Query(pump, $"AND time >= {first.ToUnixTimeMilliseconds()} AND time <= {last.ToUnixTimeMilliseconds()}"));

    public ValueTask DisposeAsync()
    {
        _database.Dispose();
        return ValueTask.CompletedTask;
    }

    private static Point PointOf(Reading row) => Point.Create(
        "reading",
        row.Time.ToUnixTimeMilliseconds(),
        new Dictionary<string, string> { ["pump"] = row.Pump },
        new Dictionary<string, FieldValue>
        {
            ["level"] = FieldValue.FromDouble(row.Level),
            ["power"] = FieldValue.FromDouble(row.Power),
            ["speed"] = FieldValue.FromDouble(row.Speed),
            ["starts"] = FieldValue.FromLong(row.Starts),
            ["mode"] = FieldValue.FromString(row.Mode),
        });

    private List<Reading> Query(string pump, string ending)
    {
        object? result = SqlExecutor.Execute(_database, $"SELECT pump, time, level, power, speed, starts, mode FROM reading WHERE pump = '{pump}' {ending}");
        return [.. ((SelectExecutionResult)result!).Rows.Select(Reading.Of)];
    }
}
