using DuckDB.NET.Data;

namespace Tsdb.Library.Stores;

internal sealed class DuckStore(string directory) : AdoStore(
    new DuckDBConnection($"Data Source={Path.Combine(directory, "pumps.duckdb")};autoinstall_known_extensions=false"),
    $"CREATE TABLE IF NOT EXISTS reading ({Columns})",
    parameterPrefix: "")
{
    public override Task WriteAsync(Reading[] readings)
    {
        using DuckDBAppender appender = ((DuckDBConnection)Connection).CreateAppender("reading");
        foreach (Reading row in readings)
        {
            appender.CreateRow().AppendValue(row.Pump).AppendValue(row.Time.ToUnixTimeMilliseconds())
                .AppendValue(row.Level).AppendValue(row.Power).AppendValue(row.Speed).AppendValue(row.Starts).AppendValue(row.Mode).EndRow();
        }

        return Task.CompletedTask;
    }
}
