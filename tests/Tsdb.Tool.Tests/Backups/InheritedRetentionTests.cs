using System.Text.Json;
using Tsdb.Storage.Files;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Tool.Backups;
using Tsdb.Tool.Tests.Operating;
using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.Tests.Backups;

/// <summary>Servers whose flags say 30 days keep the 100 days of history that a cluster or a primary has kept.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class InheritedRetentionTests : IDisposable
{
    private const int Days = 100;

    private static readonly string[] StaleFlags = ["--storage-retention", "30d", "--storage-retention-grace", "0s"];

    private readonly TemporaryDirectory _root = new();
    private readonly long _now = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();

    public void Dispose() => _root.Dispose();

    [Test]
    public async Task Member_RestoredIntoANewClusterAndLeavingIt_KeepsTheHistory()
    {
        await using (ServerProcess member = await ServerProcess.StartAsync(_root["data"], [.. Founder(), "--storage-retention", "200d"]))
        {
            await WriteHistoryAsync(member);
            await PostAsync(member, "cluster/set?setting=retention=1y");
            await BackUpAndRestoreAsync(member, "data");
        }

        Assert.That(BackupSettings.DescribeRestored(PhysicalFileSystem.Instance, _root["restored"]), Does.Contain("Storage:Retention = 1y"));
        await using ServerProcess restored = await ServerProcess.StartAsync(_root["restored"], [.. Founder(), .. StaleFlags]);
        Assert.That((await PostAsync(restored, "cluster/set")).GetProperty("data").GetProperty("settings").GetProperty("Storage:Retention")[0].GetString(),
            Is.EqualTo("1y"));

        await PostAsync(restored, "cluster/leave");
        await Eventually.HoldsAsync(
            () => Task.FromResult(restored.Output.Contains("the value 1y came with the data", StringComparison.Ordinal)), Eventually.MaxWait,
            () => restored.Output);
        await restored.KillAsync();

        await using ServerProcess alone = await ServerProcess.StartAsync(_root["restored"], StaleFlags);
        await AssertHistoryAsync(alone);
    }

    [Test]
    public async Task Server_SettingsLost_DeletesNothingUntilTheLossIsAcknowledged([Values] bool isMissing)
    {
        await using (ServerProcess original = await ServerProcess.StartAsync(_root["data"], "--storage-retention", "1y", "--storage-retention-grace", "0s"))
        {
            await WriteHistoryAsync(original);
            await PostAsync(original, "tsdb/compact");
        }

        string settings = Path.Combine(_root["data"], "SETTINGS");
        File.Delete(settings);
        await (isMissing ? Task.CompletedTask : File.WriteAllTextAsync(settings, "{}"));

        Assert.That(await CompactWithStaleFlagsAsync(), Is.Not.Empty);
        Assert.That(await CompactWithStaleFlagsAsync(), Is.Not.Empty, "The first start has written the file again.");

        Assert.That(await ModelServer.RunAsync(RepairVerb.Create(), _root["data"]), Is.Zero);
        Assert.That(await CompactWithStaleFlagsAsync(isAcknowledged: true), Is.Empty);

        // Returns the remaining blocks.
        async Task<string[]> CompactWithStaleFlagsAsync(bool isAcknowledged = false)
        {
            await using ServerProcess stale = await ServerProcess.StartAsync(_root["data"], "--storage-retention", "12h", "--storage-retention-grace", "0s");
            await PostAsync(stale, "tsdb/compact");
            using HttpResponseMessage applied = await stale.Client.PostAsync("/api/v1/admin/retention/apply", null);
            Assert.That(await applied.Content.ReadAsStringAsync(), isAcknowledged ? Is.Empty : Does.Contain("run tsdb repair"));
            return Directory.GetDirectories(Path.Combine(_root["data"], "blocks"));
        }
    }

    [Test]
    public async Task Standby_PromotedOrRestored_KeepsTheHistory()
    {
        string address = PeerProcess.FreeClusterAddress();
        await using ServerProcess primary = await ServerProcess.StartAsync(_root["first"], "--cluster-listen", address, "--storage-retention", "1y");
        await WriteHistoryAsync(primary);
        string token = (await PostAsync(primary, "cluster/token")).GetProperty("data").GetProperty("token").GetString()!;
        await using ServerProcess standby = await ServerProcess.StartAsync(
            _root["second"], ["--cluster-listen", PeerProcess.FreeClusterAddress(), "--follow", address, "--cluster-token", token, .. StaleFlags]);
        await BackUpAndRestoreAsync(standby, "second");
        await primary.KillAsync();

        await PostAsync(standby, "cluster/promote");
        await using ServerProcess restored = await ServerProcess.StartAsync(_root["restored"], StaleFlags);

        await AssertHistoryAsync(standby);
        await AssertHistoryAsync(restored);
    }

    [Test]
    public async Task Standby_PrimaryExtendsItsRetention_ReturnsTheOlderSamples()
    {
        string address = PeerProcess.FreeClusterAddress();
        await using ServerProcess before = await ServerProcess.StartAsync(_root["first"], "--cluster-listen", address, "--storage-retention", "30d");
        string token = (await PostAsync(before, "cluster/token")).GetProperty("data").GetProperty("token").GetString()!;
        string url = $"http://127.0.0.1:{PeerProcess.FreePort()}"; // unlike port 0, it stays the same through a restart
        await using ServerProcess standby = await ServerProcess.StartAsync(
            _root["second"], "--listen", url, "--cluster-listen", PeerProcess.FreeClusterAddress(), "--follow", address, "--cluster-token", token);
        await before.KillAsync();

        await using ServerProcess after = await ServerProcess.StartAsync(_root["first"], "--cluster-listen", address, "--storage-retention", "1y");
        await WriteHistoryAsync(after);

        await Eventually.HoldsAsync(HasHistoryAsync, Eventually.MaxWait, () => standby.Output);

        async Task<bool> HasHistoryAsync()
        {
            try
            {
                using HttpResponseMessage response = await standby.Client.GetAsync($"{url}/api/v1/query?query=count_over_time(history_v[200d])&time={_now}");
                return (await response.Content.ReadAsStringAsync()).Contains($"\"{Days}\"]", StringComparison.Ordinal);
            }
            catch (HttpRequestException)
            {
                return false; // it is restarting
            }
        }
    }

    private static string[] Founder() => ["--cluster-init", "--cluster-initial-nodes=1", "--cluster-listen", PeerProcess.FreeClusterAddress()];

    // A cluster is ready a moment after its database.
    private static async Task<JsonElement> PostAsync(ServerProcess server, string command)
    {
        string body = "";
        await Eventually.HoldsAsync(
            async () =>
            {
                using HttpResponseMessage response = await server.Client.PostAsync($"/api/v1/admin/{command}", null);
                body = await response.Content.ReadAsStringAsync();
                return response.IsSuccessStatusCode;
            },
            Eventually.MaxWait,
            () => body);
        return JsonElement.Parse(body.Length > 0 ? body : "{}");
    }

    private async Task WriteHistoryAsync(ServerProcess server) => Assert.That(
        await server.WriteAsync(string.Join('\n', Enumerable.Range(1, Days).Select(day => $"history v=1 {_now - (day * 86_400L)}000000000"))),
        Is.EqualTo(204));

    private async Task BackUpAndRestoreAsync(ServerProcess server, string directory)
    {
        Assert.That(await ModelServer.RunAsync(BackupVerb.Create(), _root[directory], _root["backups"], "--server", $"{server.Client.BaseAddress}"), Is.Zero);
        Assert.That(await ModelServer.RunAsync(RestoreVerb.Create(), _root["backups"], _root["restored"]), Is.Zero);
    }

    private async Task AssertHistoryAsync(ServerProcess server)
    {
        await PostAsync(server, "tsdb/compact");
        await PostAsync(server, "retention/apply");
        Assert.That(await server.QueryNumberAsync("count_over_time(history_v[200d])", _now), Is.EqualTo(Days));
    }
}
