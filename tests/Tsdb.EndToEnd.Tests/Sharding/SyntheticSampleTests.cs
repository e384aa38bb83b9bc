using System.Net.Http.Headers;
using Snappier;
using Tsdb.Testing.Processes;
using Tsdb.Testing.RemoteWrite;
using V2 = Tsdb.Testing.RemoteWrite.V2;

namespace Tsdb.EndToEnd.Tests.Sharding;

/// <summary>The owner of a series checks synthetic samples, whichever node received the request.</summary>
[NonParallelizable] // Raft and the failure detector time out when a dozen servers start on two cores
public sealed class SyntheticSampleTests
{
    private const int SeriesCount = 16; // so that they span the groups

    private readonly long _firstMs = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds() - 100_000;

    [Test]
    public async Task Write_AtAnotherNodeAfterAFailover_KeepsReceivedSamples()
    {
        await using var cluster = new ClusterHarness();
        await cluster.StartAsync([1, 2, 3]);
        ServerProcess other = await cluster.StartAsync(4, "--cluster-group", "b");
        await cluster.WaitUntilInSyncAsync();
        await cluster.MoveAsync(1, "move?shards=512-1023&to=b");

        await WriteAsync(cluster.Servers[1], start: 1, time: 10);
        await cluster.StopAsync(1);
        foreach (ServerProcess server in (ServerProcess[])[other, cluster.Servers[2]])
        {
            string probe = string.Concat(Enumerable.Range(0, SeriesCount).Select(i => $"probe{{i=\"{i}\"}} 1\n"));
            await Eventually.HoldsAsync(
                async () => (await server.TrySendAsync("POST /api/v1/import/prometheus", new StringContent(probe))).Status == 204,
                Eventually.MaxWait,
                cluster.Describe);
        }

        await WriteAsync(other, start: 10, time: 20);
        await WriteAsync(other, start: 15, time: 30);
        await WriteAsync(other, start: 35, time: 40);
        await ExportAsync(other, "target_info", time: 10);
        await ExportAsync(cluster.Servers[2], "g", time: 10);
        await ExportAsync(cluster.Servers[2], "g", time: 20);

        Assert.That(await other.NumberAsync("sum(count_over_time(m[1h]))", null), Is.EqualTo(6 * SeriesCount), "zeros at 1 and 35");
        Assert.That(await other.NumberAsync("sum(count_over_time(h[1h]))", null), Is.EqualTo(6 * SeriesCount));
        Assert.That(await other.NumberAsync("sum(sum_over_time(m[1h]))", null), Is.EqualTo(100 * SeriesCount));
        Assert.That(await other.NumberAsync("histogram_count(sum(sum_over_time(h[1h])))", null), Is.EqualTo(100 * SeriesCount));
        Assert.That(await other.NumberAsync("sum(sum_over_time(target_info[1h]))", null), Is.EqualTo(7 + 1));
    }

    [Test]
    public async Task Write_ToAnOwnerOfThePreviousRelease_KeepsReceivedSamples()
    {
        string oldServer = Environment.GetEnvironmentVariable("TSDB_OLD_SERVER_DIR") is { Length: > 0 } directory
            ? directory
            : throw new IgnoreException("TSDB_OLD_SERVER_DIR does not name the directory of an earlier release's server.");
        await using var cluster = new ClusterHarness { ProgramDirectory = oldServer };
        await cluster.StartAsync(1);
        await cluster.StartAsync(2, "--cluster-group", "b");
        await cluster.WaitUntilInSyncAsync();
        await cluster.MoveAsync(1, "move?shards=0-15&to=b");
        await cluster.StopAsync(2);
        cluster.ProgramDirectory = null;
        ServerProcess upgraded = await cluster.StartAsync(2);
        await cluster.WaitUntilInSyncAsync();

        await WriteAsync(cluster.Servers[1], start: 1, time: 10);
        await WriteAsync(upgraded, start: 10, time: 20);
        await ExportAsync(upgraded, "g", time: 10);

        Assert.That(await upgraded.NumberAsync("sum(sum_over_time(m[1h]))", null), Is.EqualTo(30 * SeriesCount));
        Assert.That(await upgraded.NumberAsync("sum(sum_over_time(target_info[1h]))", null), Is.EqualTo(1));
    }

    private Task<string> ExportAsync(ServerProcess server, string name, int time)
    {
        const string region = "{'key':'region','value':{'stringValue':'north'}}";
        string json = "{'resourceMetrics':[{'resource':{'attributes':[{'key':'service.name','value':{'stringValue':'shop'}}," + region + "]},"
            + $"'scopeMetrics':[{{'metrics':[{{'name':'{name}','gauge':{{'dataPoints':[{{'attributes':[{region}],'timeUnixNano':'{_firstMs + time}000000',"
            + "'asInt':7}]}}]}]}]}";
        return server.SendAsync("POST /v1/metrics", new StringContent(json.Replace('\'', '"'), new MediaTypeHeaderValue("application/json")));
    }

    // The value of each sample is its time.
    private Task<string> WriteAsync(ServerProcess server, int start, int time)
    {
        var message = new V2Message();
        for (int i = 0; i < SeriesCount; i++)
        {
            message.Series(_firstMs + time, time, ("__name__", "m"), ("i", $"{i}")).Request.Timeseries[^1].Samples[0].StartTimestamp = _firstMs + start;
            message.Series([], ("__name__", "h"), ("i", $"{i}")).Request.Timeseries[^1].Histograms.Add(
                new V2.Histogram { StartTimestamp = _firstMs + start, Timestamp = _firstMs + time, CountFloat = time, ZeroCountFloat = time });
        }

        var type = MediaTypeHeaderValue.Parse("application/x-protobuf;proto=io.prometheus.write.v2.Request");
        return server.SendAsync("POST /api/v1/write", new ByteArrayContent(Snappy.CompressToArray(message.Bytes)) { Headers = { ContentType = type } });
    }
}
