using Tsdb.Embedded;

namespace Tsdb.Library.Stores;

internal sealed class TsdbStore(TimeSeriesDatabase database) : IStore
{
    public async Task WriteAsync(Reading[] readings)
    {
        if (readings is [var only])
        {
            database.WriteRecord(only);
            await database.SyncAsync();
        }
        else
        {
            await database.WriteRecordsAsync(readings);
        }
    }

    public Task<Reading?> ReadLatestAsync(string pump) => database.ReadLatestRecordAsync<Reading>(new() { Tags = { [nameof(Reading.Pump)] = pump } });

    public async Task<List<Reading>> ReadAsync(string pump, DateTimeOffset first, DateTimeOffset last) =>
        await database.ReadRecordsAsync<Reading>(new() { Tags = { [nameof(Reading.Pump)] = pump }, Start = first, End = last }).ToListAsync();

    public Task CompactAsync() => database.CompactAsync();

    public ValueTask DisposeAsync() => database.DisposeAsync();
}
