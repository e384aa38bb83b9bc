using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;

namespace Tsdb.EndToEnd.Tests;

/// <summary>Runs the nodes of a cluster as processes, which can be killed and restarted with the same command line.</summary>
/// <param name="network">The network to run them in; null for the host network.</param>
internal sealed class ClusterHarness(PrivateNetwork? network = null) : IAsyncDisposable
{
    private const int DiskMebibytes = 256;

    private readonly TemporaryDirectory _directory = new();
    private readonly Dictionary<int, string[]> _commands = [];
    private readonly Dictionary<int, SmallDisk> _disks = [];
    private readonly ConcurrentDictionary<int, ServerProcess> _servers = [];
    private readonly ConcurrentQueue<(int Server, string Output)> _exited = []; // output of killed processes

    /// <summary>The running servers, by number.</summary>
    public IReadOnlyDictionary<int, ServerProcess> Servers => _servers;

    /// <summary>The size-limited disk of each server; empty before <see cref="MountDisks"/>, or without permission to mount.</summary>
    public IReadOnlyDictionary<int, SmallDisk> Disks => _disks;

    /// <summary>The directory of the build that servers start from; null for the build under test.</summary>
    public string? ProgramDirectory { get; set; }

    /// <summary>Mounts a separate disk for each of these servers. Call before starting them.</summary>
    public void MountDisks(IEnumerable<int> numbers)
    {
        foreach (int number in numbers)
        {
            if (SmallDisk.TryMount(_directory[$"{number}"], DiskMebibytes) is { } disk)
            {
                _disks.Add(number, disk);
            }
        }
    }

    /// <summary>A server's data directory.</summary>
    public string DataDirectoryOf(int number) => Path.Combine(_directory[$"{number}"], "data");

    /// <summary>A server's cluster address.</summary>
    public string AddressOf(int number) => _commands[number][1];

    /// <summary>Returns a path outside the size-limited disks, for a copy of a data directory.</summary>
    public string SparePath(string name) => _directory[name];

    /// <summary>Starts a server and waits until it is ready. The first server creates the cluster, and the others join it.</summary>
    /// <param name="number">The server number.</param>
    /// <param name="arguments">Additional arguments; used only at the first start, and reused for restarts.</param>
    public async Task<ServerProcess> StartAsync(int number, params string[] arguments)
    {
        if (!_commands.TryGetValue(number, out string[]? command))
        {
            string[] joining = _commands.Count == 0
                ? ["--cluster-init", "--cluster-initial-nodes=1"]
                : ["--cluster-join", _commands.Values.First()[1], "--cluster-token", await TokenAsync()];
            _commands.Add(number, command = ["--cluster-listen", NewAddress(number), .. joining, .. arguments]);
        }
        else
        {
            await Task.Delay(new Random(TestSize.Seed + (number * 1000) + _exited.Count).Next(300)); // servers that restart together do so in any order
        }

        // Use a Unix socket: port 0 would resolve to a different port whenever a full resync restarts the listeners.
        string socket = _directory[$"{number}.socket"];
        File.Delete(socket); // a killed server leaves it behind
        var environment = new ServerEnvironment(network?.CommandOf(number) ?? [], socket) { ProgramDirectory = ProgramDirectory };
        return _servers[number] = await ServerProcess.StartAsync(environment, DataDirectoryOf(number), command);
    }

    /// <summary>Starts a copy of a server's data directory with that server's command line, at the address of an unused server number.</summary>
    public ServerProcess LaunchClone(int original, int number, string dataDirectory) => ServerProcess.LaunchUnder(
        network?.CommandOf(number) ?? [],
        ["--data-dir", dataDirectory, "--listen", "http://127.0.0.1:0", "--cluster-listen", NewAddress(number), .. _commands[original][2..]]);

    /// <summary>Starts servers sequentially.</summary>
    public async Task StartAsync(IEnumerable<int> numbers, params string[] arguments)
    {
        foreach (int number in numbers)
        {
            await StartAsync(number, arguments);
        }
    }

    /// <summary>Drops the cluster flags from the command line of a server.</summary>
    public void DropFlags(int number) => _commands[number] = [];

    /// <summary>Kills a server with SIGKILL.</summary>
    public async Task KillAsync(int number)
    {
        _servers.TryRemove(number, out ServerProcess? server);
        await server!.KillAsync();
        _exited.Enqueue((number, server.Output));
        await server.DisposeAsync();
    }

    /// <summary>Stops a server with SIGTERM.</summary>
    public async Task StopAsync(int number)
    {
        await _servers[number].TerminateAsync();
        await _servers[number].WaitForExitAsync();
        await KillAsync(number);
    }

    /// <summary>Returns the output of all servers, including killed ones, without audit log lines.</summary>
    public string Describe()
    {
        IEnumerable<(int Server, string Output)> all = _exited.Concat(_servers.Select(server => (server.Key, server.Value.Output)));
        return string.Join('\n', all.OrderBy(output => output.Server).Select(output =>
            $"SERVER {output.Server}\n{string.Join('\n', output.Output.Split('\n').Where(line => !line.Contains("AuditLog", StringComparison.Ordinal)))}"));
    }

    /// <summary>Sends a server's process a signal.</summary>
    public async Task SignalAsync(string signal, int number)
    {
        using Process kill = Process.Start("kill", [$"-{signal}", _servers[number].Id.ToString(CultureInfo.InvariantCulture)]);
        await kill.WaitForExitAsync();
    }

    /// <summary>Returns a server's own entry in its cluster status.</summary>
    public async Task<JsonElement> StatusAsync(int number)
    {
        using JsonDocument document = JsonDocument.Parse(await _servers[number].Client.GetStringAsync("/api/v1/status/cluster"));
        return document.RootElement.GetProperty("data").GetProperty("nodes")[0].Clone();
    }

    /// <summary>Returns true if a server runs and its <c>/-/ready</c> returns 200.</summary>
    public async Task<bool> IsReadyAsync(int number)
    {
        try
        {
            using HttpResponseMessage? response = _servers.TryGetValue(number, out ServerProcess? server) ? await server.Client.GetAsync("/-/ready") : null;
            return response is { IsSuccessStatusCode: true };
        }
        catch (HttpRequestException)
        {
            return false; // a full resync restarts the listeners
        }
    }

    /// <summary>Waits until every running server is ready and reports all members as in sync.</summary>
    public Task WaitUntilInSyncAsync()
    {
        string[] reasons = [];
        return Eventually.HoldsAsync(
            async () => (reasons = [.. (await Task.WhenAll(_servers.Select(one => FindOutOfSyncAsync(one.Value, one.Key)))).OfType<string>()]) is [],
            TimeSpan.FromMinutes(2),
            () => $"Not all servers are ready and in sync.\n{string.Join('\n', reasons)}\n{Describe()}");
    }

    /// <summary>Waits until a server reports that it is the primary, and returns its number.</summary>
    public async Task<int> FindPrimaryAsync()
    {
        int primary = 0;
        await Eventually.HoldsAsync(
            async () =>
            {
                foreach (int number in _servers.Keys)
                {
                    primary = (await StatusAsync(number)).GetProperty("leads").GetInt32() > 0 ? number : primary;
                }

                return primary != 0;
            },
            Eventually.MaxWait,
            () => $"There is no primary.\n{Describe()}");
        return primary;
    }

    /// <summary>Posts to a route below <c>/api/v1/admin/</c>, asserts success, and returns the response body.</summary>
    public async Task<string> AdminAsync(int number, string path)
    {
        using HttpResponseMessage response = await _servers[number].Client.PostAsync($"/api/v1/admin/{path}", null);
        string text = await response.Content.ReadAsStringAsync();
        Assert.That(response.IsSuccessStatusCode, Is.True, () => $"{path} at server {number}: {response.StatusCode} {text}\n{Describe()}");
        return text;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (ServerProcess server in _servers.Values)
        {
            await server.DisposeAsync();
        }

        foreach (SmallDisk disk in _disks.Values)
        {
            disk.Dispose();
        }

        _directory.Dispose();
    }

    // A gateway has no isInSync.
    private static bool IsInSync(JsonElement node) => !node.TryGetProperty("trouble", out _) && (node.TryGetProperty("isInSync", out JsonElement isInSync)
        ? isInSync.GetBoolean()
        : node.GetProperty("copiesInSync").GetInt32() == 1024 || node.GetProperty("role").GetString() == "gateway");

    private string NewAddress(int number) => network is null ? $"127.0.0.1:{PeerProcess.FreePortPair()}" : $"{PrivateNetwork.AddressOf(number)}:9202";

    /// <summary>Returns null if the server is ready and reports all members as in sync, and otherwise the reason.</summary>
    public static async Task<string?> FindOutOfSyncAsync(ServerProcess server, int number)
    {
        try
        {
            using HttpResponseMessage ready = await server.Client.GetAsync("/-/ready");
            if (!ready.IsSuccessStatusCode)
            {
                return $"Server {number}: {await ready.Content.ReadAsStringAsync()}";
            }

            string status = await server.Client.GetStringAsync("/api/v1/status/cluster");
            return JsonElement.Parse(status).GetProperty("data").GetProperty("nodes").EnumerateArray().All(IsInSync) ? null : $"Server {number}: {status}";
        }
        catch (HttpRequestException failure)
        {
            return $"Server {number}: {failure.Message}";
        }
    }

    private async Task<string> TokenAsync()
    {
        using HttpResponseMessage response = await _servers.Values.First().Client.PostAsync("/api/v1/admin/cluster/token", null);
        using JsonDocument document = JsonDocument.Parse(await response.Content.ReadAsStringAsync());
        return document.RootElement.GetProperty("data").GetProperty("token").GetString()!;
    }
}
