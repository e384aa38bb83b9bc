using System.Globalization;
using System.Text.Json;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests;

/// <summary>Runs every console command of cluster.md and standby.md verbatim, on the machine named in its prompt, and checks the documented behavior.</summary>
/// <remarks>Process startup dominates the run time, so all procedures run in one pass, each on the cluster left by the previous one.</remarks>
[Platform("Linux")]
public sealed class ClusterManualTests
{
    private const string StatusPath = "/api/v1/status/cluster";

    private static readonly string[] Names = ["first", "second", "third"];

    private readonly Dictionary<string, Queue<string>> _commands = []; // not yet run, by heading
    private readonly Dictionary<string, List<string>> _outputs = []; // the lines of output that the manual shows, by heading
    private readonly long _firstSecond = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() - 3600; // within the retention, and old enough for verify
    private ManualMachine[] _machines = [];
    private string _joinToken = "";
    private int _samples;

    private ManualMachine First => _machines[0];

    private ManualMachine Second => _machines[1];

    private ManualMachine Third => _machines[2];

    [Test]
    public async Task Commands_RunVerbatim_BehaveAsDocumented()
    {
        LongForm.Require();
        using PrivateNetwork network = PrivateNetwork.TryCreate(Names.Length, out string reason)
            ?? throw new IgnoreException($"The machines need network namespaces: {reason}");
        using var root = new TemporaryDirectory();
        await using var first = new ManualMachine(network, 1, Names, root.Path);
        await using var second = new ManualMachine(network, 2, Names, root.Path);
        await using var third = new ManualMachine(network, 3, Names, root.Path);
        _machines = [first, second, third];
        if (await first.RunAsync("curl --version") is (not 0, string missing))
        {
            throw new IgnoreException($"The machines need curl, and UTS and mount namespaces: {missing}");
        }

        ReadCommands("cluster.md");
        ReadCommands("standby.md");
        await CreateAsync();
        await SetAndRestartAsync();
        Assert.That(await TypeAsync("Comparing the replicas"), Does.Contain("No differences.").And.Contain("Never compared: rollups"));
        await ReplaceAsync();
        await RecoverAsync();
        await RestoreAsync();
        await LeaveAsync();
        await PromoteAsync();
        Assert.That(_commands.Values.SelectMany(lines => lines), Is.Empty, "commands that were not run");
        Assert.That(_outputs.Values.SelectMany(lines => lines), Is.Empty, "output that no command printed");
    }

    private async Task CreateAsync()
    {
        string screen = await TypeAsync("Creating a cluster");
        Assert.That(screen, Does.Contain("first:9202").And.Contain("second:9202").And.Contain("third:9202"));
        await WriteAsync(Third);
        await WaitUntilInSyncAsync(members: 3);
        await CheckSamplesAsync(_machines);
        JsonElement nodes = (await Second.GetDataAsync(StatusPath)).GetProperty("nodes");
        Assert.That(nodes.EnumerateArray().Select(node => node.GetProperty("number").GetInt32()), Is.EqualTo(new[] { 2, 1, 3 }));
        Assert.That((await Second.GetDataAsync("/api/v1/explain?query=m")).GetProperty("node").GetString(), Does.Contain("second"));
        Assert.That(
            (await Second.RequestAsync("/metrics")).Body,
            Does.Contain("cluster_members").And.Contain("cluster_copies").And.Contain("cluster_follow_seconds").And.Contain("cluster_calls_total"));
    }

    private async Task SetAndRestartAsync()
    {
        Assert.That(await TypeAsync("Cluster-wide settings"), Does.Contain("90d").And.Contain("{env=\"dev\"} 7d"));
        await TypeAsync("Rolling restart or upgrade");
        await Second.WaitForStatusAsync(503, "/-/ready");
        await Second.RestartAsync();
        Assert.That(await RetentionAsync(Second), Is.EqualTo("90d"));
        await WaitUntilInSyncAsync(members: 3);
    }

    private async Task ReplaceAsync()
    {
        await Third.KillAsync();
        await WriteAsync(Second);
        await TypeAsync("Replacing a node", count: 1);
        await using (ServerProcess removed = Third.Launch("server/Tsdb.Server --data-dir data"))
        {
            Assert.That(await removed.WaitForExitAsync(), Is.EqualTo(1), removed.Output);
            Assert.That(removed.Output, Does.Contain("out of the cluster").Or.Contain("removed"));
        }

        await TypeAsync("Replacing a node");
        await CheckSamplesAsync(Third);
        await WaitUntilInSyncAsync(members: 3);
    }

    private async Task RecoverAsync()
    {
        await WriteAsync(First);
        await Task.WhenAll(Second.KillAsync(), Third.KillAsync());
        await First.WaitForStatusAsync(503, "/-/ready");
        Assert.That(await First.TypeAsync("tsdb cluster status"), Does.Contain("No quorum: 1 of 3").And.Contain("has been unreachable since"));
        Assert.That((await First.RequestAsync("/api/v1/query?query=m")).Body, Does.Contain("\"warnings\""));
        Assert.That((await First.RequestAsync("/api/v1/admin/cluster/leave", "")).Status, Is.EqualTo(409));

        Assert.That(await TypeAsync("Forced recovery", count: 1), Does.Contain("second:9202").And.Contain("third:9202").And.Contain("Nothing was changed"));
        Assert.That((await First.GetDataAsync(StatusPath)).GetProperty("nodes").GetArrayLength(), Is.EqualTo(3));
        await TypeAsync("Forced recovery");
        await First.WaitUntilReadyAsync();
        await WriteAsync(First);
        await CheckSamplesAsync(First);
        Assert.That((await First.GetDataAsync(StatusPath)).GetProperty("nodes").GetArrayLength(), Is.EqualTo(1));
        Assert.That(await RetentionAsync(First), Is.EqualTo("90d"));
    }

    private async Task RestoreAsync()
    {
        await TypeAsync("Backup and restore", count: 1);
        await First.KillAsync();
        await TypeAsync("Backup and restore");
        (_, string response) = await First.RequestAsync("/api/v1/admin/cluster/token", "");
        string token = JsonElement.Parse(response).GetProperty("data").GetProperty("token").GetString()!;
        await Second.TypeAsync($"server/Tsdb.Server --data-dir empty --cluster-join first.example.org:9202 --cluster-token {token}");
        await WaitUntilInSyncAsync(members: 2);
        await CheckSamplesAsync(First, Second);
    }

    private async Task LeaveAsync()
    {
        await TypeAsync("Leaving the cluster");
        await First.WaitForStatusAsync(400, StatusPath);
        await First.WaitUntilReadyAsync();
        await WriteAsync(Second);
        await CheckSamplesAsync(Second);
        Assert.That(await CountAsync(First), Is.EqualTo(_samples - 1), "the single server keeps its data, and gets no more");
        Assert.That((await Second.GetDataAsync(StatusPath)).GetProperty("nodes").GetArrayLength(), Is.EqualTo(1));
    }

    private async Task PromoteAsync()
    {
        foreach (ManualMachine machine in _machines)
        {
            await machine.KillAsync();
            Directory.Delete(Path.Combine(machine.Home, "data"), recursive: true);
        }

        _samples = 0;
        await TypeAsync("Standby", count: 3);
        await WriteAsync(First);
        await Eventually.HoldsAsync(async () => await CountAsync(Second) == _samples, Eventually.MaxWait, Describe);
        (int status, string rejection) = await Second.RequestAsync("/write", "m value=0");
        Assert.That((status, rejection.Contains(":9201", StringComparison.Ordinal)), Is.EqualTo((503, true)), rejection);
        Assert.That((await Second.RequestAsync("/api/v1/admin/cluster/promote", "")).Status, Is.EqualTo(409), "while the primary responds");

        await First.KillAsync();
        await TypeAsync("Standby");
        await WriteAsync(Second);
        await CheckSamplesAsync(Second);
    }

    private void ReadCommands(string page)
    {
        string heading = "";
        bool isConsole = false;
        foreach (string line in File.ReadLines(Path.Combine(RepositoryPaths.Root, "docs", "operating", page)))
        {
            if (line.StartsWith("```", StringComparison.Ordinal))
            {
                isConsole = line == "```console";
            }
            else if (isConsole && !Names.Any(name => line.StartsWith($"{name}$ ", StringComparison.Ordinal)))
            {
                _outputs.TryAdd(heading, []);
                _outputs[heading].Add(line);
            }
            else if (isConsole)
            {
                _commands.TryAdd(heading, []);
                _commands[heading].Enqueue(line);
            }
            else if (line.StartsWith('#'))
            {
                heading = line.TrimStart('#', ' ');
            }
        }
    }

    // Runs the next commands under a heading, all by default; returns the output of the last one.
    private async Task<string> TypeAsync(string heading, int count = int.MaxValue)
    {
        string output = "";
        for (int i = 0; i < count && _commands[heading].TryDequeue(out string? line); i++)
        {
            TestContext.Out.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{TimeProvider.System.GetUtcNow():HH:mm:ss.f} {line}"));
            string[] parts = line.Split("$ ", 2);
            output = await _machines.Single(machine => machine.Name == parts[0]).TypeAsync(parts[1].Replace("TOKEN", _joinToken, StringComparison.Ordinal));
            _joinToken = parts[1] == "tsdb cluster token" ? output.Trim() : _joinToken;
            TestContext.Out.Write(output);
            _outputs.GetValueOrDefault(heading)?.RemoveAll(shown => shown == "…" || output.Contains(shown, StringComparison.Ordinal));
        }

        return output;
    }

    private Task WriteAsync(ManualMachine machine) =>
        machine.WaitForStatusAsync(204, "/write?precision=s", string.Create(CultureInfo.InvariantCulture, $"m value=1 {_firstSecond + ++_samples}"));

    private async Task CheckSamplesAsync(params ManualMachine[] machines)
    {
        foreach (ManualMachine machine in machines)
        {
            Assert.That(await CountAsync(machine), Is.EqualTo(_samples), () => $"samples at {machine.Name}\n{Describe()}");
        }
    }

    // With 2 members, the status reports that the cluster cannot survive a failure.
    private async Task WaitUntilInSyncAsync(int members)
    {
        JsonElement status = default;
        await Eventually.HoldsAsync(
            async () => (status = await First.GetDataAsync(StatusPath)).GetProperty("missing").GetArrayLength() == (members == 3 ? 0 : 1)
                && status.GetProperty("nodes").EnumerateArray().Count(node => node.GetProperty("copiesInSync").GetInt32() > 0) == members,
            TimeSpan.FromMinutes(1),
            () => $"{status}\n{Describe()}");
    }

    private string Describe() => string.Join('\n', _machines.Select(machine => machine.Log));

    private static async Task<int> CountAsync(ManualMachine machine) =>
        (await machine.GetDataAsync("/api/v1/query?query=m[1d]")).GetProperty("result").EnumerateArray()
            .Sum(series => series.GetProperty("values").GetArrayLength());

    private static async Task<string?> RetentionAsync(ManualMachine machine) =>
        (await machine.GetDataAsync("/api/v1/status/flags")).GetProperty("storage-retention").GetString();
}
