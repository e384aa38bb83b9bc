using Tsdb.Conformance.Tests.Reading;
using Tsdb.Embedded;
using Tsdb.Storage;
using Tsdb.Testing.Files;
using Tsdb.Testing.Reading;

namespace Tsdb.Conformance.Tests.Running;

/// <summary>A script's data set in each storage state: in the memtable, in blocks, after a restart, and in three shard groups.</summary>
internal sealed class ScriptStore : IAsyncDisposable
{
    private static readonly StorageOptions Storage = new() { ShardCount = 2, MemtableBytes = 1 << 20, WalSegmentBytes = 1 << 20 };

    private readonly List<TimeSeriesDatabase> _databases = [];

    public List<StorageState> States { get; } = [];

    /// <summary>Loads a data set.</summary>
    public static async Task<ScriptStore> LoadAsync(IEnumerable<LoadCommand> loads)
    {
        var all = new InMemorySeriesSource();
        foreach (LoadCommand load in loads)
        {
            ScriptLoader.Load(all, load);
        }

        var store = new ScriptStore();
        store.Add("in the memtable", await store.OpenAsync(new InMemoryFileSystem(), all));
        TimeSeriesDatabase compacted = await store.OpenAsync(new InMemoryFileSystem(), all);
        await compacted.CompactAsync();
        store.Add("in blocks", compacted);
        var disk = new InMemoryFileSystem();
        await (await store.OpenAsync(disk, all)).DisposeAsync();
        store.Add("after a restart", await store.OpenAsync(disk, null));
        store.States.Add(new StorageState("in three shard groups", new ShardedSource(compacted.SeriesSource)));
        return store;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (TimeSeriesDatabase database in _databases)
        {
            await database.DisposeAsync();
        }
    }

    private void Add(string name, TimeSeriesDatabase database) => States.Add(new StorageState(name, database.SeriesSource));

    private async Task<TimeSeriesDatabase> OpenAsync(InMemoryFileSystem disk, InMemorySeriesSource? samples)
    {
        TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync("/data", new TimeSeriesDatabaseOptions { FileSystem = disk, Storage = Storage });
        _databases.Add(database);
        if (samples is not null)
        {
            var batch = new SampleBatch();
            foreach (InMemorySeries series in samples.All)
            {
                foreach (InMemorySample sample in series.Samples)
                {
                    if (sample.Histogram is { } histogram)
                    {
                        batch.Add(series.Labels, sample.TimestampNs, histogram);
                    }
                    else
                    {
                        batch.Add(series.Labels, sample.TimestampNs, sample.Value!.Value);
                    }
                }
            }

            await database.WriteAsync(batch);
        }

        return database;
    }
}
