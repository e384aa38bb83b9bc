using Tsdb.Embedded;
using Tsdb.Ingest;
using Tsdb.Testing.Files;

namespace Tsdb.Comparison.Tests;

/// <summary>Loads a data set into an in-memory database.</summary>
internal static class Databases
{
    public static async Task<TimeSeriesDatabase> LoadAsync(DataSet dataSet)
    {
        TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync("/data", new TimeSeriesDatabaseOptions { FileSystem = new InMemoryFileSystem() });
        await using FileStream file = File.OpenRead(Path.Combine(RepositoryPaths.Root, "data-samples", dataSet.FileName));
        WriteReport report = await database.WriteLineProtocolAsync(file);
        Assert.That(report.Errors, Is.Empty);
        return database;
    }
}
