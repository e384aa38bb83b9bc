using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Tool.Tests.Inspecting;
using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.Tests.Verbs;

[NonParallelizable] // captures the standard output
public sealed class ShardVerbsTests
{
    private const int SeriesCount = 500;

    private readonly string _first = $"127.0.0.1:{PeerProcess.FreePort()}";
    private readonly string _second = $"127.0.0.1:{PeerProcess.FreePort()}";
    private string _server = "";

    // One test, because each step needs the cluster as the previous step left it.
    [Test]
    public async Task Cluster_GrowsAndLosesGroup_IsManagedByVerbs()
    {
        using var directory = new TemporaryDirectory();
        await using ServerProcess first =
            await ServerProcess.StartAsync(
                directory["first"], "--cluster-init", "--cluster-initial-nodes=1", "--cluster-listen", _first, "--cluster-move-rate", "64KiB");
        _server = $"{first.Client.BaseAddress}";
        Assert.That(await first.WriteAsync(IncompressibleLines()), Is.EqualTo(204));
        Assert.That(await CallAsync("cluster status"), Does.Contain("#|node|role|data|").And.Not.Contain("|ranges"));

        string token = (await CallAsync("cluster token")).Trim();
        await using ServerProcess second = await ServerProcess.StartAsync(
            directory["second"], "--cluster-join", _first, "--cluster-token", token, "--cluster-group", "b", "--cluster-listen", _second);
        await MoveAsync();
        await BackUpAsync(directory);
        await CancelAsync();
        await SetAsync();
        await RemoveAsync();
        Assert.That(await CallAsync("cluster drain"), Does.Contain("This node is drained").And.Contain("ends the drain"));
        Assert.That(await CallAsync("cluster status"), Does.Contain($"Member 1 at {_first} is drained"));
    }

    private async Task MoveAsync()
    {
        Assert.That(await CallAsync("cluster status"), Does.Match($@"\|{_second}\|b\|[^|]*\|in sync\|").And.Contain($"b|{_second}|0|"));
        Assert.That(await CallAsync("cluster rebalance --dry-run --wait"), Does.Contain("1|b|512|").And.Contain("Nothing was changed."));
        Assert.That(await CallAsync("cluster move 0-15 --to b --wait"), Does.Contain("1|b|16|0-15"));

        JsonElement status = JsonElement.Parse(await CallAsync("cluster status --json"));
        Assert.That(status.GetProperty("moves").GetArrayLength(), Is.Zero);
        Assert.That(await CallAsync("cluster status"), Does.Contain($"1|{_first}|1008|16-1023").And.Contain($"b|{_second}|16|0-15"));
    }

    private async Task BackUpAsync(TemporaryDirectory directory)
    {
        string[][] snapshots = [.. (await CallAsync("cluster snapshot")).Trim().Split('\n').Select(line => line.Split(' ', 3))];
        Assert.That(snapshots.Select(fields => $"{fields[0]} {fields[1]}"), Is.EqualTo(new[] { $"1 {_first}", $"b {_second}" }));

        await RunAsync(0, "backup", snapshots[1][2], directory["backups"]);
        Assert.That(await RunAsync(0, "restore", directory["backups"], directory["restored"]), Does.Contain("shard group b, with the virtual shards 0-15"));
        await RunAsync(0, "verify", directory["restored"]);
        SmallDatabase.Flip(directory["restored/SHARDS"], 20);
        Assert.That(await RunAsync(1, "verify", directory["restored"]), Does.Contain("SHARDS is corrupt"));
    }

    private async Task CancelAsync()
    {
        long version = JsonElement.Parse(await CallAsync("cluster status --json")).GetProperty("mapVersion").GetInt64();
        Assert.That(await CallAsync("cluster decommission 1"), Does.Contain("1|b|1008|16-1023"));
        Assert.That(await CallAsync("cluster status"), Does.Contain("1 (decommissioned)|").And.Contain("|planned|"));

        var progress = new TextConsole();
        Task<int> waiting = new MoveWaiter(new Uri(_server), progress.Console, TimeProvider.System).WaitAsync(version + 1, CancellationToken.None);
        await CallAsync("cluster cancel");
        Assert.That(await waiting, Is.EqualTo(1), progress.Text);
        Assert.That(progress.Text, Does.Contain("The moves were canceled."));

        // An empty plan still waits for the cleanup of the canceled moves.
        Assert.That(await CallAsync("cluster move 0-15 --to b --wait"), Does.Contain("No virtual shards need to move."));
    }

    private async Task SetAsync()
    {
        const string pending = "A restart is pending on member 1, 2, to apply Write:MaxLabels.";
        Assert.That(await CallAsync("cluster set"), Does.Not.Contain("start"));
        Assert.That(await CallAsync("cluster set max-labels=50"), Does.Contain("has stored these settings").And.Contain(pending));
        Assert.That(await CallAsync("cluster status"), Does.Contain(pending));
        Assert.That(await CallAsync("cluster status --json"), Does.Contain("\"pendingSettings\":[\"Write:MaxLabels\"]"));
    }

    private async Task RemoveAsync()
    {
        await Assert.ThatAsync(() => CallAsync($"cluster remove {_second}"), Throws.TypeOf<HttpRequestException>().With.Message.Contains("--accept-loss"));
        Assert.That(await CallAsync($"cluster remove {_second} --accept-loss"), Does.Contain($"{_second} is removed. Stop it"));
        Assert.That(await CallAsync("query count(m) --at 1700000199 --partial --json"), Does.Contain("\"warnings\""));
        await Assert.ThatAsync(() => CallAsync("cluster rebalance"), Throws.TypeOf<HttpRequestException>().With.Message.Contains("--accept-loss"));
        Assert.That(await CallAsync("cluster rebalance --accept-loss --dry-run"), Does.Contain("No virtual shards need to move."));
    }

    // About 800 KB in blocks, so that moving everything at the minimum rate takes long enough to be canceled.
    private static string IncompressibleLines()
    {
        var random = new Random(1);
        return string.Join('\n',
            from second in Enumerable.Range(1_700_000_000, 200)
            from host in Enumerable.Range(0, SeriesCount)
            select string.Create(CultureInfo.InvariantCulture, $"m,host=h{host} value={random.NextDouble()} {second}000000000"));
    }

    private Task<string> CallAsync(string commandLine) => RunAsync(0, [.. commandLine.Split(' '), "--server", _server]);

    // Returns the standard output, in which a table row is its trimmed cells joined by "|".
    private static async Task<string> RunAsync(int exitCode, params string[] arguments)
    {
        TextWriter standard = Console.Out;
        using var output = new StringWriter();
        Console.SetOut(output);
        try
        {
            int actual = await CommandTree.Create().Parse(arguments).InvokeAsync(new InvocationConfiguration { EnableDefaultExceptionHandler = false });
            Assert.That(actual, Is.EqualTo(exitCode), output.ToString());
            return string.Join('\n', output.ToString().Split('\n').Select(line => string.Join('|', line.Split('│').Select(cell => cell.Trim()))));
        }
        finally
        {
            Console.SetOut(standard);
        }
    }
}
