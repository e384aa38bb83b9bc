using System.Diagnostics;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.LifeCycles;

/// <summary>A drawn machine with new volumes, in its own network namespace. Only its full name resolves.</summary>
internal sealed class LifeCycleHost : IAsyncDisposable
{
    private static readonly string[] ForeignFiles = ["wal/lost+found/#13", "blocks/lost+found/#14", "blocks/README", "snapshots/index.html"];

    private readonly TemporaryDirectory _home = new();
    private readonly SmallDisk? _volume;
    private readonly TestMachine _machine;
    private readonly string[] _enter;
    private ServerProcess? _server;
    private int _starts;
    private string _earlierOutput = "";

    public LifeCycleHost(PrivateNetwork network, int number, int hostCount, string group, Random random)
    {
        (Number, Group) = (number, group);
        _volume = random.GetItems<string?>([null, "", "wal", "blocks"], 1)[0] is { } name ? SmallDisk.TryMount(Path.Combine(Data, name), 4096) : null;
        _machine = new TestMachine(Data, [_home.Path], random, isUnprivileged: random.Next(4) > 0, ForeignFiles) { HostName = NameOf(number) };
        File.WriteAllLines(
            _home["hosts"], ["127.0.0.1 localhost", .. Enumerable.Range(1, hostCount).Select(i => $"{PrivateNetwork.AddressOf(i)} {NameOf(i)}")]);
        _enter = [.. network.CommandOf(number), "unshare", "--mount", "sh", "-c", """mount --bind "$0" /etc/hosts && exec "$@" """, _home["hosts"]];
    }

    public int Number { get; }

    public string Group { get; }

    public string Data => _home["data"];

    public string Address => $"{NameOf(Number)}:9202";

    /// <summary>The flags that create or join the cluster. As in a unit file, they stay for every start.</summary>
    public string[] Flags { get; set; } = [];

    public ServerProcess Server => _server!;

    public string Log => $"{Address}\n{_earlierOutput}{_server?.Output}";

    /// <summary>Starts the server with another CPU count than the last time.</summary>
    public async Task StartAsync()
    {
        File.Delete(_home["socket"]); // a killed server leaves it behind
        string[] command = [.. _enter, .. _machine.CommandOf(_starts++), "env", "TSDB__Cluster__JoinSecret=a-secret-that-all-hosts-of-a-life-cycle-share"];
        _server = await ServerProcess.StartAsync(
            new ServerEnvironment(command, _home["socket"]), Data, [.. Flags, "--listen", "http://127.0.0.1:9201", "--cluster-group", Group]);
    }

    /// <summary>Runs <c>tsdb</c> as root, which must succeed.</summary>
    public async Task RunToolAsync(params string[] arguments)
    {
        string[] command = [.. _enter[1..], "dotnet", RepositoryPaths.ProgramOf("tools/Tsdb.Tool", "tsdb.dll"), .. arguments];
        using Process tool = Process.Start(new ProcessStartInfo(_enter[0], command) { RedirectStandardOutput = true, RedirectStandardError = true })!;
        string[] output = await Task.WhenAll(tool.StandardOutput.ReadToEndAsync(), tool.StandardError.ReadToEndAsync());
        await tool.WaitForExitAsync();
        Assert.That(tool.ExitCode, Is.Zero, $"tsdb {string.Join(' ', arguments)}: {string.Concat(output)}");
    }

    /// <summary>Stops the server, if it runs, with SIGKILL or SIGTERM.</summary>
    public async Task StopAsync(bool kills)
    {
        if (_server is not { } server)
        {
            return;
        }

        if (!kills)
        {
            await server.TerminateAsync();
            Assert.That(await server.WaitForExitAsync(), Is.Zero, () => Log);
        }

        await server.DisposeAsync();
        (_server, _earlierOutput) = (null, $"{_earlierOutput}{server.Output}\n");
    }

    /// <summary>Also checks that the operator's files are unchanged.</summary>
    public async ValueTask DisposeAsync()
    {
        using (_home)
        using (_volume)
        using (_machine)
        {
            await StopAsync(kills: true);
        }
    }

    // All hosts have the same name up to the first dot.
    private static string NameOf(int number) => $"tsdb.rack{number}.example";
}
