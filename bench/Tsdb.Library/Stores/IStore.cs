namespace Tsdb.Library.Stores;

/// <summary>An open database with one table of readings.</summary>
internal interface IStore : IAsyncDisposable
{
    /// <summary>Completes when the readings are on disk.</summary>
    Task WriteAsync(Reading[] readings);

    Task<Reading?> ReadLatestAsync(string pump);

    /// <summary>Returns the readings of an inclusive range, oldest first.</summary>
    Task<List<Reading>> ReadAsync(string pump, DateTimeOffset first, DateTimeOffset last);
}
