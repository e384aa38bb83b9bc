using Tsdb.Embedded;
using Tsdb.Model.Files;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;
using Tsdb.Monitoring.RemoteWrite;
using Tsdb.Monitoring.Tests.Sending;
using Tsdb.Storage;
using Tsdb.Storage.Sending;

namespace Tsdb.Monitoring.Tests.RemoteWrite;

/// <summary>A database in memory with a remote write manager.</summary>
internal sealed class SendingNode : IAsyncDisposable
{
    private static readonly string DataDirectory = Path.GetFullPath("/data");

    private RemoteWriteManager? _manager;

    private SendingNode(SenderHost host, TimeSeriesDatabase database) => (Host, Database) = (host, database);

    public static string PositionsPath => Path.Combine(DataDirectory, PositionFile.Name);

    public SenderHost Host { get; }

    public TimeSeriesDatabase Database { get; private set; }

    public TenantId Tenant { get; set; }

    public bool IsPrimary { get; set; } = true;

    public ShardSet? Owned { get; set; }

    /// <summary>The values of <c>RemoteWrite:Database</c>.</summary>
    public string[] Named { get; set; } = [];

    public bool HasOlderSender { get; set; }

    /// <summary>The saved positions.</summary>
    public ICollection<SendPosition> Saved => PositionFile.Decode(Host.Files.ReadWhole(PositionsPath), PositionsPath).Values;

    public static async Task<SendingNode> OpenAsync()
    {
        var host = new SenderHost();
        return new SendingNode(host, await OpenDatabaseAsync(host));
    }

    /// <summary>Returns an entry of the configuration. Its timeout is long because the fake clock runs fast.</summary>
    public static string Entry(string address, string more = "") => $"- {{url: 'http://{address}/api/v1/write', remote_timeout: 1d, {more}}}\n";

    public void Apply(string yaml, params (string, string)[] externalLabels)
    {
        var sources = new DatabaseSources(
            Named, tenant => tenant, (kind, _) => Task.FromResult(Database.Storage.Stored.State.List(kind)), () => IsPrimary, () => HasOlderSender);
        _manager ??= new RemoteWriteManager(Host.Services, Database, DataDirectory, Tenant, () => IsPrimary, () => Owned, sources);
        _manager.Apply(Host.Read(yaml, RemoteWriteConfig.ReadAll), LabelSet.Of(externalLabels));
    }

    /// <summary>Applies a configuration, and waits until its endpoints tail the WAL.</summary>
    public Task StartAsync(string yaml, params (string, string)[] externalLabels)
    {
        Apply(yaml, externalLabels);
        return Host.UntilAsync(() => Saved.All(position => position is { Wal: not null, Owed.IsEmpty: true }), stepSeconds: 1);
    }

    /// <summary>Writes durably, in one batch. A sample's time is that many seconds after the start of the clock, and its value is that number.</summary>
    public ValueTask WriteAsync(string metric, params int[] seconds)
    {
        var batch = new SampleBatch();
        Array.ForEach(seconds, second => batch.Add(LabelSet.OfMetric(metric), Host.Time.Start.AddSeconds(second), second));
        return Database.WriteAsync(batch);
    }

    public async Task StopAsync()
    {
        await (_manager?.DisposeAsync() ?? ValueTask.CompletedTask);
        _manager = null;
    }

    public async Task ReopenAsync(int shardCount = 2)
    {
        await StopAsync();
        await Database.DisposeAsync();
        Database = await OpenDatabaseAsync(Host, shardCount);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        await Database.DisposeAsync();
        Host.Dispose();
    }

    private static Task<TimeSeriesDatabase> OpenDatabaseAsync(SenderHost host, int shardCount = 2) => TimeSeriesDatabase.OpenAsync(
        DataDirectory, new TimeSeriesDatabaseOptions { FileSystem = host.Files, Storage = new StorageOptions { ShardCount = shardCount } });
}
