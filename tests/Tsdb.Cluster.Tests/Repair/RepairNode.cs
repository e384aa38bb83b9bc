using System.Collections.Concurrent;
using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using Tsdb.Cluster.Repair;
using Tsdb.Embedded;
using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Testing.Files;

namespace Tsdb.Cluster.Tests.Repair;

/// <summary>A node with an in-memory database and anti-entropy, but without replication: the test writes to each node and chooses its peers.</summary>
internal sealed class RepairNode : IAsyncDisposable
{
    private const string DataDirectory = "/data";

    private readonly InMemoryFileSystem _disk;
    private readonly TimeProvider _time;

    private RepairNode(ClusterNode node, InMemoryFileSystem disk, TimeProvider time, bool isOldVersion)
    {
        (Node, _disk, _time) = (node, disk, time);
        Repair = isOldVersion ? null!
            : new ReplicaRepair(node, () => Peers, () => CurrentWal, _ => Replicated(), Resyncs.Enqueue, time, NullLoggerFactory.Instance);
    }

    public ClusterNode Node { get; }

    public ReplicaRepair Repair { get; }

    public TimeSeriesDatabase Database { get; private set; } = null!;

    public Uri Address => Node.Listener.Address;

    public IReadOnlyList<Uri> Peers { get; set; } = [];

    public string? CurrentWal { get; set; } = "wal";

    public Func<Task> Replicated { get; set; } = () => Task.CompletedTask;

    public ConcurrentQueue<string> Resyncs { get; } = [];

    private string Block => $"{DataDirectory}/blocks/{_disk.List($"{DataDirectory}/blocks").Single()}";

    /// <summary>Starts a node that has 100 samples in one block, in the cluster of <paramref name="first"/> or a new one.</summary>
    public static async Task<RepairNode> StartAsync(TimeProvider time, RepairNode? first = null, bool isOldVersion = false)
    {
        var disk = new InMemoryFileSystem();
        var options = new ClusterOptions
        {
            DataDirectory = DataDirectory,
            Listen = new IPEndPoint(IPAddress.Loopback, 0),
            Join = first?.Address,
            Token = first?.Node.CreateToken(),
            Version = "1.2.3",
        };
        var node = new RepairNode(await ClusterNode.OpenAsync(options, disk, TimeProvider.System, NullLoggerFactory.Instance), disk, time, isOldVersion);
        await node.Node.StartAsync();
        await node.OpenAsync();
        var batch = new SampleBatch();
        for (int i = 0; i < 100; i++)
        {
            batch.Add(LabelSet.OfMetric("m"), i * Timestamps.NsPerSecond, Math.Sin(i));
        }

        await node.Database.WriteAsync(batch);
        await node.Database.CompactAsync();
        return node;
    }

    public void StartRepair() => Repair.Start(Database);

    public Task WriteAsync(string host, long timestampNs, double value)
    {
        var batch = new SampleBatch();
        batch.Add(LabelSet.OfMetric("m", ("host", host)), timestampNs, value);
        return Database.WriteAsync(batch).AsTask();
    }

    /// <summary>Reopens the database with a flipped bit that parity cannot restore.</summary>
    public async Task CorruptAsync(string file = "chunks.dat")
    {
        await Database.DisposeAsync();
        byte[] bytes = _disk.ReadAllBytes($"{Block}/{file}");
        bytes[bytes.Length / 2] ^= 1;
        _disk.WriteAllBytes($"{Block}/{file}", bytes);
        _disk.DeleteFile($"{Block}/parity.dat");
        await OpenAsync();
    }

    /// <summary>Counts the samples that a query finds.</summary>
    public int Read()
    {
        int count = 0;
        using ISeriesCursor cursor = Database.SeriesSource.Select(new SeriesSelection([], TimeRange.All) { Notes = new() }, CancellationToken.None);
        while (cursor.MoveNext())
        {
            while (cursor.Columns.MoveNext())
            {
                count += cursor.Columns.Current.Count;
            }
        }

        return count;
    }

    public async ValueTask DisposeAsync()
    {
        await (Repair?.DisposeAsync() ?? default);
        await Database.DisposeAsync();
        await Node.DisposeAsync();
    }

    private async Task OpenAsync() =>
        Database = await TimeSeriesDatabase.OpenAsync(DataDirectory, new TimeSeriesDatabaseOptions { FileSystem = _disk, TimeProvider = _time });
}
