using System.Collections.Concurrent;
using Tsdb.EndToEnd.Tests.Sharding;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Released;

/// <summary>The servers of a layout: <c>alone</c>, a standby <c>pair</c>, or <c>sharded</c> with a group of two and a group of one.</summary>
internal sealed class ReleasedNodes(ReleasedServer release) : IAsyncDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly ConcurrentDictionary<int, ServerProcess> _servers = [];

    /// <summary>In the order of their number of servers.</summary>
    public static string[] Layouts { get; } = ["alone", "pair", "sharded"];

    /// <summary>The parent of the data directories.</summary>
    public string Path => _directory.Path;

    public int[] Numbers { get; } = [.. Enumerable.Range(1, Array.IndexOf(Layouts, release.Role) + 1)];

    public bool IsSharded => release.Role == "sharded";

    public ServerProcess this[int number] => _servers[number];

    /// <summary>Starts a server, which joins the first if it has no directory.</summary>
    public async Task StartAsync(int number)
    {
        string[] role = (release.Role, number) switch
        {
            ("pair", 2) => ["--follow", AddressOf(1)],
            ("sharded", 1) => Directory.Exists(_directory["1"]) ? ["--cluster-init"] : ["--cluster-init", "--cluster-initial-nodes=1"],
            ("sharded", 2) => ["--cluster-join", AddressOf(1)],
            ("sharded", 3) => ["--cluster-join", AddressOf(1), "--cluster-group", "b"],
            _ => [],
        };
        string[] listen = Numbers.Length > 1 ? ["--cluster-listen", AddressOf(number)] : [];
        string[] token = number > 1 && !Directory.Exists(_directory[$"{number}"])
            ? ["--cluster-token", $"{ShardedCluster.DataOf(await this[1].SendAsync("POST /api/v1/admin/cluster/token")).GetProperty("token")}"]
            : [];
        _servers[number] = await ServerProcess.StartAsync(
            _directory[$"{number}"], ["--storage-wal-segment-bytes", "1MiB", "--rules-api", "true", "--push-interval", "1s", .. listen, .. role, .. token]);
    }

    /// <summary>Repeats a request until it succeeds with a response that contains a text, and returns that response.</summary>
    public async Task<string> WaitForAsync(int number, string request, string expected = "")
    {
        (int Status, string Text) last = default;
        await Eventually.HoldsAsync(
            async () => (last = await this[number].TrySendAsync(request)).Status < 300 && last.Text.Contains(expected, StringComparison.Ordinal),
            TimeSpan.FromMinutes(2),
            () => $"{request} at server {number} lacks {expected}: {last}\n{Describe()}");
        return last.Text!;
    }

    /// <summary>Waits until any server has logged a text.</summary>
    public Task WaitForLogAsync(string text) =>
        Eventually.HoldsAsync(() => Task.FromResult(Describe().Contains(text, StringComparison.Ordinal)), Eventually.MaxWait, Describe);

    public string Describe() => string.Join('\n', _servers.Select(server => $"SERVER {server.Key}\n{server.Value.Output}"));

    public async ValueTask DisposeAsync()
    {
        foreach (ServerProcess server in _servers.Values)
        {
            await server.DisposeAsync();
        }

        _directory.Dispose();
    }

    // The directories store their addresses, so these are fixed. No other test uses them.
    private string AddressOf(int number) => $"127.0.{Version.Parse(release.Version).Minor}.{Numbers.Length}{number}:21002";
}
