using System.Net;
using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Following;
using Tsdb.Embedded;
using Tsdb.Model.Labels;
using Tsdb.Model.Matching;
using Tsdb.Model.Time;
using Tsdb.Storage.Files;
using Tsdb.Testing.Processes;
using MatchType = Tsdb.Model.Matching.MatchType; // System.IO also has a MatchType

namespace Tsdb.Cluster.Tests.Following;

/// <summary>A server without the client API: a node, its database, and its standby role.</summary>
internal sealed class TestServer : IAsyncDisposable
{
    private TestServer(ClusterNode node, Standby standby, TimeSeriesDatabase database, FileSettingsHost settings)
    {
        Settings = settings;
        Node = node;
        Standby = standby;
        Database = database;
    }

    public ClusterNode Node { get; }

    public Standby Standby { get; }

    public TimeSeriesDatabase Database { get; }

    public FileSettingsHost Settings { get; }

    public Uri Address => Node.Listener.Address;

    public static async Task<TestServer> StartAsync(
        string directory, ILoggerFactory logging, Uri? follow = null, string? token = null, int port = 0, string version = "1.2.3",
        CancellationToken cancellationToken = default)
    {
        var settings = new FileSettingsHost(directory);
        var options = new ClusterOptions
        {
            DataDirectory = directory,
            Listen = new IPEndPoint(IPAddress.Loopback, port),
            Follow = follow,
            Token = token,
            Host = settings,
            Version = version,
        };
        ClusterNode node = await ClusterNode.OpenAsync(options, PhysicalFileSystem.Instance, TimeProvider.System, logging, cancellationToken);
        var standby = new Standby(node, directory, follow, PhysicalFileSystem.Instance, TimeProvider.System, logging);
        try
        {
            node.Local.ClientAddress = new Uri($"http://{Path.GetFileName(directory)}:9201");
            await node.StartAsync(cancellationToken);
            await standby.PrepareAsync(cancellationToken);
            TimeSeriesDatabase database = await TimeSeriesDatabase.OpenAsync(directory, new() { Storage = new() { ShardCount = 2 } }, cancellationToken);
            standby.Start(database);
            return new TestServer(node, standby, database, settings);
        }
        catch
        {
            await standby.DisposeAsync();
            await node.DisposeAsync();
            throw;
        }
    }

    /// <summary>Writes one sample per second from a start time, and waits until they are durable.</summary>
    public async Task WriteAsync(string metric, int from, int count, params (string, string)[] labels)
    {
        var batch = new SampleBatch();
        for (int i = from; i < from + count; i++)
        {
            batch.Add(LabelSet.OfMetric(metric, labels), i * 1_000_000_000L, i);
        }

        await Database.WriteAsync(batch);
    }

    /// <summary>Deletes a metric's samples in an inclusive range of seconds.</summary>
    public Task DeleteAsync(string metric, int from, int to) =>
        Database.DeleteAsync([[new LabelMatcher(MatchType.Equal, "__name__", metric)]], new TimeRange(from * 1_000_000_000L, to * 1_000_000_000L));

    /// <summary>Returns the values of a metric.</summary>
    public Task<double[]> ReadAsync(string metric) => ReadAsync(Database, metric);

    public static async Task<double[]> ReadAsync(TimeSeriesDatabase database, string metric)
    {
        var values = new List<double>();
        DateTimeOffset from = DateTimeOffset.UnixEpoch;
        await foreach (Series series in database.SelectAsync([new LabelMatcher(MatchType.Equal, "__name__", metric)], from, from.AddDays(1)))
        {
            values.AddRange(series.Samples.Select(sample => sample.Value));
        }

        return [.. values];
    }

    /// <summary>Waits until a metric has the given number of samples on this node.</summary>
    public Task WaitForSamplesAsync(string metric, int count) =>
        Eventually.HoldsAsync(async () => (await ReadAsync(metric)).Length == count, Eventually.MaxWait, () => $"{metric} does not have {count} samples.");

    public async ValueTask DisposeAsync()
    {
        await Standby.DisposeAsync();
        await Database.DisposeAsync();
        await Node.DisposeAsync();
    }
}
