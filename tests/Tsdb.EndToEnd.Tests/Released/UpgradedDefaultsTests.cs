using System.Text.Json.Nodes;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Released;

/// <summary>Servers of 0.6.0, whose defaults differed, go on with unchanged flags. The member is a cluster of one node.</summary>
public sealed class UpgradedDefaultsTests
{
    private const string In1900 = "-2208988800";

    [Test]
    public async Task Server_WithAScriptThatRepeatsItsPolicy_ExpiresNothingUntilTheDurationChanges([Values("single", "member")] string role)
    {
        using var directory = new TemporaryDirectory();
        var release = new ReleasedServer("0.6.0", role);
        release.Unpack(directory["data"]);
        JsonNode tokens = JsonNode.Parse(await File.ReadAllTextAsync(release.RecordPath))!["tokens"]!;
        await using ServerProcess server = await release.StartAsync(directory["data"]);

        Assert.That(await WriteAsync("rp=century", "old v=1"), Is.EqualTo(204));
        string repeated = await QueryAsync(
            "CREATE RETENTION POLICY century ON boss_plant DURATION 5200w REPLICATION 1; ALTER RETENTION POLICY century ON boss_plant DURATION 5200w");

        Assert.That(repeated, Does.Not.Contain("error").And.Contain("an earlier release stored it"));
        Assert.That(await WriteAsync("rp=century", "old w=2"), Is.EqualTo(204));
        Assert.That(await QueryAsync("SELECT v, w FROM century.old"), Does.Contain($"[[{In1900},1,2]]"));

        await QueryAsync("CREATE RETENTION POLICY day ON boss_plant DURATION 1d REPLICATION 1; ALTER RETENTION POLICY century ON boss_plant DURATION 5201w");

        Assert.That(await WriteAsync("rp=day", "old v=1"), Is.EqualTo(400));
        Assert.That(await QueryAsync("SELECT v, w FROM century.old"), Does.Not.Contain("error").And.Not.Contain(In1900));

        async Task<int> WriteAsync(string policy, string line) => (await ReleasedServer.SendAsync(
            server, (string?)tokens["boss"], $"POST /write?db=boss_plant&precision=s&{policy}", new StringContent($"{line} {In1900}"))).Status;

        async Task<string> QueryAsync(string statements) =>
            (await ReleasedServer.SendAsync(server, (string?)tokens["boss"], $"POST /query?db=boss_plant&epoch=s&q={statements}")).Body!.ToJsonString();
    }
}
