using Tsdb.Client;
using Tsdb.Embedded;
using Tsdb.Testing.Files;
using Tsdb.Testing.Logging;

namespace Tsdb.EndToEnd.Tests.Clients.Api;

/// <summary>Gives each test a library or a client without a logger, a database of its own, and the hints on standard error.</summary>
[NonParallelizable]
public abstract class LoggedDatabaseFixture(string implementation)
{
    protected static readonly DateTimeOffset Time = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private CapturedStandardError _errors = null!;

    protected static string Database => $"logged{TestContext.CurrentContext.Test.ID}";

    protected ITsdb Db { get; private set; } = null!;

    protected string StandardError => _errors.Text;

    [SetUp]
    public async Task StartAsync()
    {
        _errors = new CapturedStandardError();
        Db = implementation == "client"
            ? new TsdbClient(SharedServer.Address)
            : await TimeSeriesDatabase.OpenAsync("data", new() { FileSystem = new InMemoryFileSystem(), Storage = new() { LabelsDatabasesWhenNew = true } });
    }

    [TearDown]
    public async Task StopAsync()
    {
        await Db.DisposeAsync();
        _errors.Dispose();
    }

    protected string[] Hints() => [.. _errors.Text.Split('\n').Where(line => line.StartsWith("tsdb: hint: ", StringComparison.Ordinal))];

    protected Task<List<T>> ReadAsync<T>(string query) => Db.QueryRecordsAsync<T>(query, database: Database).ToListAsync().AsTask();

    protected Task<List<T>> ReadAllAsync<T>() => Db.ReadRecordsAsync<T>(new() { Database = Database }).ToListAsync().AsTask();
}
