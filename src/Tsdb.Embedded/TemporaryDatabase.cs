using System.Security.Cryptography;

namespace Tsdb.Embedded;

/// <summary>Implements <see cref="TimeSeriesDatabase.OpenTemporaryAsync"/>.</summary>
internal static class TemporaryDatabase
{
    public static async Task<TimeSeriesDatabase> OpenAsync(TimeSeriesDatabaseOptions? options, CancellationToken cancellationToken)
    {
        options ??= new();
        options = options with { DataDirectory = Path.Combine(Path.GetTempPath(), $"tsdb-{RandomNumberGenerator.GetHexString(32, lowercase: true)}") };
        options.Validate();
        var database = new TimeSeriesDatabase(options);
        database.State.DeletesDirectory = true;
        try
        {
            await database.StartAsync(cancellationToken).ConfigureAwait(false);
            return database;
        }
        catch
        {
            await database.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }
}
