using System.Text.Json.Nodes;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Released;

/// <summary>
/// A released server's data directory opens without loss: samples, histograms, exemplars, metadata, databases, tenants, usage, tokens and membership;
/// since 0.3.0 also typed fields, deletions, retention policies, continuous queries, dashboards and rules;
/// since 0.4.0 also blocks of version 7, dashboards of version 2, and the files STATE, INVENTORY and RETENTION;
/// since 0.5.0 also dashboards of version 3, and the file LINEAGE;
/// since 0.6.0 also intents in the WAL, and the file SETTINGS;
/// since 0.7.0 also groups in the WAL, scoped tokens, dashboards of version 4, a silence, and the files UNIFIED, TOKEN_USE and LAST_BACKUP.
/// </summary>
public sealed class ReleasedServerTests
{
    [TestCaseSource(typeof(ReleasedServer), nameof(ReleasedServer.All))]
    public async Task Start_ReleasedDataDirectory_ReturnsRecordedResponsesAndAcceptsWrites(ReleasedServer release)
    {
        using var directory = new TemporaryDirectory();
        bool isBackup = release.Role == ReleasedServer.Backup;
        release.Unpack(directory[isBackup ? "backups" : "data"]);
        JsonNode record = JsonNode.Parse(await File.ReadAllTextAsync(release.RecordPath))!;
        if (isBackup)
        {
            await DotnetCommand.RunAsync(directory.Path, ReleasedServer.Tool, "restore", "backups", "data");
            foreach (JsonNode? tenant in record["responses"]!["boss /api/v1/admin/tenants"]!["body"]!["data"]!.AsArray())
            {
                tenant!.AsObject().Remove("usage"); // not part of a backup
            }
        }

        await DotnetCommand.RunAsync(directory.Path, ReleasedServer.Tool, "verify", "data");
        await using ServerProcess server = await release.StartAsync(directory["data"]);
        await Eventually.HoldsAsync(async () => (await server.Client.GetAsync("/-/ready")).IsSuccessStatusCode, Eventually.MaxWait, () => server.Output);

        await CompareAsync();
        Assert.That((await SendAsync("boss", "POST /api/v1/admin/tsdb/compact")).Status, Is.InRange(200, 204));
        await CompareAsync();
        Assert.That((await SendAsync("shop", "POST /write?db=shop_plant", new StringContent("pump pressure=1"))).Status, Is.EqualTo(204));
        if (release.IsAtLeast("0.7.0") && !isBackup)
        {
            JsonArray tokens = (await SendAsync("boss", "GET /api/v1/admin/tokens")).Body!["data"]!.AsArray();
            Assert.That(tokens.Single(token => (string?)token!["name"] == ReleasedServer.IdleToken)!["lastUsed"], Is.Not.Null);
            Assert.That($"{(await SendAsync("boss", "GET /metrics")).Body}", Does.Match(@"(?m)^tsdb_last_backup_timestamp_seconds\S* [1-9]"));
        }

        Task<(int Status, JsonNode? Body)> SendAsync(string tokenName, string request, HttpContent? content = null) =>
            ReleasedServer.SendAsync(server, (string?)record["tokens"]![tokenName], request, content);

        async Task CompareAsync()
        {
            foreach ((string read, JsonNode? expected) in record["responses"]!.AsObject())
            {
                (int status, JsonNode? body) = await SendAsync(read.Split(' ')[0], $"GET {read.Split(' ', 2)[1]}");
                Assert.That(status, Is.EqualTo((int)expected!["status"]!), read);
                Assert.That(status != 200 || Contains(body, expected["body"]), Is.True, $"{read}\nexpected {expected["body"]}\nbut was {body}");
            }
        }
    }

    // Later versions may add members.
    private static bool Contains(JsonNode? actual, JsonNode? expected) => (actual, expected) switch
    {
        (JsonObject have, JsonObject want) => want.All(member => Contains(have[member.Key], member.Value)),
        (JsonArray have, JsonArray want) => have.Count == want.Count && have.Zip(want).All(pair => Contains(pair.First, pair.Second)),
        _ => JsonNode.DeepEquals(actual, expected),
    };
}
