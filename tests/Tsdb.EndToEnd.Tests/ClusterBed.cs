using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>Servers of one cluster, each a process, that are killed and started again by their own command lines.</summary>
/// <param name="network">Where they live; null for the machine's own network.</param>
internal sealed class ClusterBed(PrivateNetwork? network = null) : IAsyncDisposable
{
    private const int DiskMebibytes = 192;

    private readonly TemporaryDirectory _folder = new();
    private readonly Dictionary<int, string[]> _commands = [];
    private readonly ConcurrentDictionary<int, ServerProcess> _servers = [];
    private readonly ConcurrentQueue<(int Server, string Output)> _ended = []; // of those that were killed

    /// <summary>The servers that run, by their number.</summary>
    public IReadOnlyDictionary<int, ServerProcess> Servers => _servers;

    /// <summary>The small disk of the first server; null where this user may not mount one, and before <see cref="MountDisk"/>.</summary>
    public SmallDisk? Disk { get; private set; }

    /// <summary>Gives the first server, which has not started yet, a disk of its own.</summary>
    public void MountDisk() => Disk = SmallDisk.TryMount(_folder["1"], DiskMebibytes);

    /// <summary>Starts a server and waits until it is ready: the first begins the cluster, the others join it by way of any that runs.</summary>
    /// <param name="number">The server.</param>
    /// <param name="arguments">What its command line has besides; counts at its first start.</param>
    public async Task<ServerProcess> StartAsync(int number, params string[] arguments)
    {
        if (!_commands.TryGetValue(number, out string[]? command))
        {
            string address = network is null ? $"127.0.0.1:{PeerProcess.FreePortPair()}" : $"{PrivateNetwork.AddressOf(number)}:9202";
            string[] joining = _commands.Count == 0
                ? ["--cluster-init"]
                : ["--cluster-join", _commands.Values.First()[1], "--cluster-token", await TokenAsync()];
            _commands.Add(number, command = ["--cluster-listen", address, .. joining, .. arguments]);
        }

        // A free port would be another one each time that the server starts anew to copy data.
        string socket = _folder[$"{number}.socket"];
        File.Delete(socket); // one that was killed has left it
        var place = new ServerPlace(network?.CommandOf(number) ?? [], socket);
        return _servers[number] = await ServerProcess.StartAsync(place, Path.Combine(_folder[$"{number}"], "data"), command);
    }

    /// <summary>Starts some servers, one after the other.</summary>
    public async Task StartAsync(IEnumerable<int> numbers, params string[] arguments)
    {
        foreach (int number in numbers)
        {
            await StartAsync(number, arguments);
        }
    }

    /// <summary>Drops the cluster flags from the command line of a server.</summary>
    public void DropFlags(int number) => _commands[number] = [];

    /// <summary>Ends a server at once.</summary>
    public async Task KillAsync(int number)
    {
        _servers.TryRemove(number, out ServerProcess? server);
        await server!.KillAsync();
        _ended.Enqueue((number, server.Output));
        await server.DisposeAsync();
    }

    /// <summary>What all servers printed, also those that were killed, but for each request that the audit log names.</summary>
    public string Describe()
    {
        IEnumerable<(int Server, string Output)> all = _ended.Concat(_servers.Select(server => (server.Key, server.Value.Output)));
        return string.Join('\n', all.OrderBy(output => output.Server).Select(output =>
            $"SERVER {output.Server}\n{string.Join('\n', output.Output.Split('\n').Where(line => !line.Contains("AuditLog", StringComparison.Ordinal)))}"));
    }

    /// <summary>Sends a server's process a signal.</summary>
    public async Task SignalAsync(string signal, int number)
    {
        using Process kill = Process.Start("kill", [$"-{signal}", _servers[number].Id.ToString(CultureInfo.InvariantCulture)]);
        await kill.WaitForExitAsync();
    }

    /// <summary>What a server says of itself in the status of the cluster.</summary>
    public async Task<JsonElement> StatusAsync(int number)
    {
        using JsonDocument answer = JsonDocument.Parse(await _servers[number].Client.GetStringAsync("/api/v1/status/cluster"));
        return answer.RootElement.GetProperty("data").GetProperty("nodes")[0].Clone();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        foreach (ServerProcess server in _servers.Values)
        {
            await server.DisposeAsync();
        }

        Disk?.Dispose();
        _folder.Dispose();
    }

    private async Task<string> TokenAsync()
    {
        using HttpResponseMessage response = await _servers.Values.First().Client.PostAsync("/api/v1/admin/cluster/token", null);
        using JsonDocument answer = JsonDocument.Parse(await response.Content.ReadAsStringAsync());
        return answer.RootElement.GetProperty("data").GetProperty("token").GetString()!;
    }
}
