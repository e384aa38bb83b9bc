using System.Text.Json;
using Tsdb.Differential.Tests.Data;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Differential.Tests.Sharding;

/// <summary>A single server, and a cluster of three shard groups with one node each.</summary>
/// <param name="nodeArguments">Further arguments of the cluster's nodes.</param>
internal sealed class ShardedPair(params string[] nodeArguments) : IAsyncDisposable
{
    private static readonly string[] Limits = ["--query-max-samples", "4000000", "--query-max-bytes", "16MiB"];

    private readonly TemporaryDirectory _directory = new();
    private ServerProcess? _single;
    private Func<Task<ServerProcess>>? _startLast;

    public HttpClient Single => _single!.Client;

    /// <summary>The nodes of the groups 1, b and c.</summary>
    public List<ServerProcess> Nodes { get; } = [];

    /// <summary>The node that coordinates the queries. Only one does, so that the others need not compile that code.</summary>
    public HttpClient Cluster => Nodes[0].Client;

    /// <summary>Starts the servers, and waits until each group owns a third of the virtual shards.</summary>
    public async Task StartAsync()
    {
        _single = await ServerProcess.StartAsync(_directory["single"], Limits);
        string first = await AddNodeAsync("1", "--cluster-init", "--cluster-initial-nodes=1");
        foreach (string group in (string[])["b", "c"])
        {
            string token = (await AdministerAsync("token")).GetProperty("token").GetString()!;
            await AddNodeAsync(group, "--cluster-join", first, "--cluster-token", token, "--cluster-group", group);
        }

        await AdministerAsync("rebalance");
        await Eventually.HoldsAsync(IsBalancedAsync, Eventually.MaxWait, () => $"The cluster is not balanced: {Nodes[0].Output}");
    }

    /// <summary>Restarts the last node if a test has stopped it, and waits until it serves reads.</summary>
    public async Task RestartIfStoppedAsync()
    {
        if (Nodes[^1] is { HasExited: true } stopped)
        {
            Nodes[^1] = await _startLast!();
            await stopped.DisposeAsync();
            await Eventually.HoldsAsync(IsReadableAsync, Eventually.MaxWait, () => $"The group is unavailable: {Nodes[^1].Output}");
        }
    }

    /// <summary>Sends remote write 1.0 messages to both.</summary>
    public Task WriteAsync(IEnumerable<byte[]> messages) => RemoteWriteSender.SendAsync(messages, Single, Cluster);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (ServerProcess server in Nodes.Append(_single).OfType<ServerProcess>())
        {
            await server.DisposeAsync();
        }

        _directory.Dispose();
    }

    private async Task<string> AddNodeAsync(string group, params string[] arguments)
    {
        string address = $"127.0.0.1:{PeerProcess.FreePortPair()}";
        _startLast = () => ServerProcess.StartAsync(_directory[group], ["--cluster-listen", address, .. Limits, .. nodeArguments, .. arguments]);
        Nodes.Add(await _startLast());
        return address;
    }

    private async Task<JsonElement> AdministerAsync(string verb)
    {
        using HttpResponseMessage response = await Cluster.PostAsync($"/api/v1/admin/cluster/{verb}", null);
        string text = await response.Content.ReadAsStringAsync();
        Assert.That(response.IsSuccessStatusCode, Is.True, text);
        return JsonElement.Parse(text).GetProperty("data");
    }

    private async Task<bool> IsReadableAsync()
    {
        using HttpResponseMessage response = await Cluster.GetAsync("/api/v1/export?match[]=absent");
        return response.IsSuccessStatusCode;
    }

    private async Task<bool> IsBalancedAsync() => JsonElement.Parse(await Cluster.GetStringAsync("/api/v1/status/cluster"))
        .GetProperty("data").GetProperty("groups").EnumerateArray().Count(group => group.GetProperty("shards").GetInt32() >= 341) == 3;
}
