using System.Text.Json;
using Tsdb.Metamorphic.Tests.Calls;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Metamorphic.Tests.Deployments;

/// <summary>Three nodes, as replicas or as a shard group each. The user calls them in turn.</summary>
internal sealed class ClusterDeployment : Deployment
{
    private const string Admin = "/api/v1/admin/cluster";

    private static readonly string[] Groups = ["1", "b", "c"];

    private readonly Tuning _tuning;
    private readonly bool _isSharded;
    private string[] _addresses = [];
    private int _turn;

    public ClusterDeployment(TemporaryDirectory directory, Tuning tuning, bool isSharded)
        : base(directory)
    {
        (_tuning, _isSharded) = (tuning, isSharded);
        CreateNodes([.. Groups.Select(name => directory[name])]);
    }

    private string Secret => $"the-secret-of-the-cluster-in-{Directory.Path}";

    private Caller Next => Nodes[Interlocked.Increment(ref _turn) % Nodes.Count].Caller;

    public override async Task StartAsync()
    {
        await JoinAsync();
        if (_isSharded)
        {
            await Next.RequireAsync(Request.Post($"{Admin}/rebalance"));
            await FinishMovesAsync();
        }
    }

    public override Task<string> ChangeAsync(Func<Caller, Task<string>> change, bool onlyWrites) => change(Next);

    public override Task<Caller> ReaderAsync() => Task.FromResult(Next);

    /// <summary>Begins a move, which the next steps overlap.</summary>
    public async Task MoveAsync(int firstShard, int count, int group)
    {
        await FinishMovesAsync();
        await Next.RequireAsync(Request.Post($"{Admin}/move", ("shards", $"{firstShard}-{firstShard + count - 1}"), ("to", Groups[group])));
    }

    /// <summary>Crashes the primary, and starts it again when another node has taken over.</summary>
    public async Task FailOverAsync()
    {
        await WaitUntilInSyncAsync();
        Node primary = Nodes[Array.IndexOf(_addresses, await PrimaryAsync(Nodes[0]))];
        Node other = Nodes.First(node => node != primary);
        await primary.CrashAsync();
        await Eventually.HoldsAsync(
            async () => await PrimaryAsync(other) is { } address && address != _addresses[Nodes.IndexOf(primary)],
            Eventually.MaxWait,
            () => "No node takes over.");
        await primary.StartAsync();
        await WaitUntilReadyAsync();
    }

    /// <summary>Forms a new cluster from a backup of each group.</summary>
    public override async Task RestoreAsync(Node node)
    {
        await FinishMovesAsync();
        JsonElement snapshots = (await node.Caller.DataAsync(Request.Post($"{Admin}/snapshot"))).GetProperty("groups");
        await Task.WhenAll(Nodes.Select(own => own.StopAsync()));
        string[] directories = [.. Groups.Select(_ => Directory[Path.GetRandomFileName()])];
        foreach (JsonElement snapshot in snapshots.EnumerateArray())
        {
            directories[Array.IndexOf(Groups, snapshot.GetProperty("group").ToString())] = await BackUpAndRestoreAsync(snapshot.GetProperty("path").ToString());
        }

        CreateNodes(directories);
        await JoinAsync();
    }

    private static Task<JsonElement> StatusAsync(Node node) => node.Caller.DataAsync(Request.Get("/api/v1/status/cluster"));

    private static async Task<string?> PrimaryAsync(Node asked) =>
        (await StatusAsync(asked)).GetProperty("groups")[0].TryGetProperty("primary", out JsonElement address) ? address.GetString() : null;

    private void CreateNodes(string[] directories)
    {
        _addresses = [.. directories.Select(_ => PeerProcess.FreeClusterAddress())];
        Nodes.Clear();
        foreach ((int index, string directory) in directories.Index())
        {
            string[] role = index == 0
                ? ["--cluster-init", "--cluster-initial-nodes=1"]
                : ["--cluster-join", _addresses[0], "--cluster-group", Groups[_isSharded ? index : 0]];
            Nodes.Add(new ServerNode(directory, _tuning, ["--cluster-listen", _addresses[index], "--cluster-join-secret", Secret, .. role]));
        }
    }

    private async Task JoinAsync()
    {
        foreach (Node node in Nodes)
        {
            await node.StartAsync();
            await node.Caller.RequireAsync(Request.Get("/-/ready"));
        }

        await WaitUntilReadyAsync();
    }

    private Task FinishMovesAsync() => WaitForAsync(status => !status.TryGetProperty("moves", out JsonElement moves) || moves.GetArrayLength() == 0);

    private Task WaitUntilInSyncAsync() => WaitForAsync(status =>
        status.GetProperty("nodes").EnumerateArray().Count(node => node.TryGetProperty("isInSync", out JsonElement flag) && flag.GetBoolean()) == Nodes.Count);

    private async Task WaitForAsync(Func<JsonElement, bool> condition)
    {
        foreach (Node node in Nodes)
        {
            JsonElement status = default;
            await Eventually.HoldsAsync(async () => condition(status = await StatusAsync(node)), Eventually.MaxWait, () => $"The status stays {status}");
        }
    }
}
