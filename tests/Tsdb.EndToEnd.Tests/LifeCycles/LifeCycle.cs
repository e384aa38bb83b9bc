using System.Text.Json;
using Tsdb.EndToEnd.Tests.Sharding;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.LifeCycles;

/// <summary>The procedures of the manual for a cluster of one or two groups. Servers run as their hosts' users, and <c>tsdb</c> as root.</summary>
internal sealed class LifeCycle(PrivateNetwork network, Random random, int hostCount) : IAsyncDisposable
{
    private const int SeriesCount = 64;
    private const long FirstSecond = 1_750_000_000;

    private readonly TemporaryDirectory _backups = new();
    private readonly List<LifeCycleHost> _hosts = [];
    private int _rounds; // acknowledged writes, each of one sample per series

    public string Log => string.Join('\n', _hosts.Select(host => host.Log));

    private LifeCycleHost AnyHost => _hosts[random.Next(_hosts.Count)];

    public async Task FormAsync()
    {
        AddHosts();
        await StartInAnyOrderAsync();
        if (hostCount > 3)
        {
            await WriteAsync();
            await _hosts[0].Server.SendAsync("POST /api/v1/admin/cluster/rebalance");
            await Eventually.HoldsAsync(async () => await _hosts[0].Server.ListAsync("moves") is [], Eventually.MaxWait, () => "The moves do not end.");
            Assert.That(await _hosts[0].Server.SharesAsync(), Is.EqualTo(new[] { 512, 512 }));
        }
    }

    /// <summary>Writes through any node, and sometimes moves a node's samples from its WAL to blocks.</summary>
    public async Task WriteAsync()
    {
        string lines = string.Concat(
            Enumerable.Range(0, SeriesCount).Select(i => $"life,i={i} value={ValueOf(i, _rounds)} {FirstSecond + _rounds}000000000\n"));
        Assert.That(await AnyHost.Server.WriteAsync(lines), Is.EqualTo(204));
        _rounds++;
        foreach (LifeCycleHost host in _hosts.Where(_ => random.Next(3) == 0))
        {
            await host.Server.SendAsync("POST /api/v1/admin/tsdb/compact");
        }
    }

    /// <summary>Restarts the nodes with other CPU counts, in turn or all at once.</summary>
    public async Task ResizeAsync()
    {
        if (random.Next(2) == 0)
        {
            await Task.WhenAll(_hosts.Select(host => host.StopAsync(kills: random.Next(2) == 0)));
            await StartInAnyOrderAsync();
            return;
        }

        foreach (LifeCycleHost host in _hosts.OrderBy(_ => random.Next()))
        {
            await host.Server.SendAsync("POST /api/v1/admin/cluster/drain");
            await host.StopAsync(kills: false);
            await host.StartAsync();
            await CheckAsync();
            await WriteAsync();
        }
    }

    public async Task BackUpAsync()
    {
        if (hostCount == 3)
        {
            LifeCycleHost host = AnyHost;
            await host.RunToolAsync("backup", host.Data, _backups["a"], "--source", "a");
            return;
        }

        string snapshots = await AnyHost.Server.SendAsync("POST /api/v1/admin/cluster/snapshot");
        foreach (JsonElement group in ShardedCluster.DataOf(snapshots).GetProperty("groups").EnumerateArray())
        {
            string name = group.GetProperty("group").GetString()!;
            await _hosts[0].RunToolAsync("backup", group.GetProperty("path").GetString()!, _backups[name], "--source", name);
        }
    }

    /// <summary>Loses a node of the group of three with its volumes, and joins a new one under its name.</summary>
    public async Task ReplaceAsync()
    {
        LifeCycleHost lost = _hosts[random.Next(3)];
        _hosts.Remove(lost);
        await lost.DisposeAsync();
        await WriteAsync();
        (LifeCycleHost survivor, (int Status, string Text) response) = (AnyHost, (0, ""));
        await Eventually.HoldsAsync( // 503 until Raft has a new leader
            async () => (response = await survivor.Server.TrySendAsync($"POST /api/v1/admin/cluster/remove?member={lost.Address}")).Status != 503,
            Eventually.MaxWait,
            () => response.Text);
        Assert.That(response.Status, Is.InRange(200, 299), response.Text);
        _hosts.Add(new LifeCycleHost(network, lost.Number, hostCount, lost.Group, random) { Flags = ["--cluster-join", survivor.Address] });
        await _hosts[^1].StartAsync();
        await CheckAsync();
    }

    /// <summary>Loses all hosts, and restores the last backups on new ones.</summary>
    public async Task RestoreAsync()
    {
        await RemoveHostsAsync();
        AddHosts();
        foreach (LifeCycleHost host in _hosts.DistinctBy(host => host.Group))
        {
            await host.RunToolAsync("restore", _backups[host.Group], host.Data);
        }

        await StartInAnyOrderAsync();
    }

    /// <summary>Waits until every node is in sync, and checks that each returns exactly the acknowledged samples.</summary>
    public async Task CheckAsync()
    {
        foreach (LifeCycleHost host in _hosts)
        {
            string? reason = null;
            await Eventually.HoldsAsync(
                async () => (reason = await ClusterHarness.FindOutOfSyncAsync(host.Server, host.Number)) is null, Eventually.MaxWait, () => reason!);
        }

        string[] expected =
            [.. from i in Enumerable.Range(0, SeriesCount) from round in Enumerable.Range(0, _rounds) select $"{i} {FirstSecond + round} {ValueOf(i, round)}"];
        foreach (LifeCycleHost host in _hosts)
        {
            IEnumerable<string> found =
                from series in (await host.Server.QueryAsync("life[1d]", FirstSecond + 3600)).EnumerateArray()
                from sample in series.GetProperty("values").EnumerateArray()
                select $"{series.GetProperty("metric").GetProperty("i")} {sample[0]} {sample[1]}";
            Assert.That(found.Order(), Is.EqualTo(expected.Order()), host.Address);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await RemoveHostsAsync();
        _backups.Dispose();
    }

    private static int ValueOf(int series, int round) => (round * SeriesCount) + series;

    private void AddHosts()
    {
        for (int number = 1; number <= hostCount; number++)
        {
            string[] flags = number == 1 ? ["--cluster-init"] : ["--cluster-join", _hosts[0].Address];
            _hosts.Add(new LifeCycleHost(network, number, hostCount, number <= 3 ? "a" : "b", random) { Flags = flags });
        }
    }

    private Task RemoveHostsAsync()
    {
        LifeCycleHost[] removed = [.. _hosts];
        _hosts.Clear();
        return Task.WhenAll(removed.Select(host => host.DisposeAsync().AsTask()));
    }

    private async Task StartInAnyOrderAsync()
    {
        await Task.WhenAll(_hosts.Select(async host =>
        {
            await Task.Delay(random.Next(2) * random.Next(2000));
            await host.StartAsync();
        }));
        await CheckAsync();
    }
}
