using System.Text.Json;
using Tsdb.EndToEnd.Tests.Clients;
using Tsdb.EndToEnd.Tests.Sharding;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Monitoring;

/// <summary>Silences on real servers, with the real amtool.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class SilenceTests : IDisposable
{
    private const string Rules = "{name: g, interval: 250ms, rules: [{alert: Warm, expr: 'last_over_time(temp[1d]) > 0', annotations: {summary: Too warm}}]}";

    private readonly TemporaryDirectory _directory = new();
    private readonly WebhookReceiver _receiver = new();

    // No rule resends an alert, so only the end of a silence can announce it.
    private string[] Flags => ["--rules-api", "--webhook-url", _receiver.Url, "--webhook-group-interval", "0s", "--rules-resend-delay", "1h"];

    public void Dispose()
    {
        _receiver.Dispose();
        _directory.Dispose();
    }

    [Test]
    public async Task Amtool_WithAPrefixAndAToken_AddsListsAndExpires()
    {
        string amtool = PeerProcess.TryFind("amtool", out string? found) ? found : throw new IgnoreException(AlertmanagerProcess.Missing);
        await using ServerProcess server = await ServerProcess.StartAsync(_directory["data"], [.. Flags, "--http-path-prefix", "/tsdb"]);
        await StoreRulesAsync(server);
        await FireAsync(server, "a");
        server.AllowFirstToken();
        using HttpResponseMessage created = await server.Client.PostAsync("/api/v1/admin/tokens?name=a&allow=read,rules,admin", null);
        string secret = $"{(await created.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("data").GetProperty("secret")}";

        Assert.That(await RunAsync(0, "alert", "query", "Warm", "id=a"), Does.Match("Warm .* Too warm +active"));
        string id = (await RunAsync(0, "silence", "add", "Warm", "id=~a|b", "-a", "ada", "-c", "Defrosting")).Trim();
        Assert.That(await RunAsync(0, "silence", "query", "Warm"), Does.Match($"""{id} +alertname="Warm" id=~"a\|b" .* ada +Defrosting"""));
        Assert.That(await RunAsync(0, "silence", "query", "Cold"), Does.Not.Contain(id));
        Assert.That(await RunAsync(0, "alert", "query"), Does.Not.Contain("Warm"));
        Assert.That(await RunAsync(0, "alert", "query", "--silenced", "--receiver=webhook-1"), Does.Match("Warm .* suppressed"));
        await RunAsync(0, "silence", "expire", id);
        Assert.That(await RunAsync(0, "silence", "query"), Does.Not.Contain(id));
        Assert.That(await RunAsync(0, "silence", "query", "--expired"), Does.Contain(id));
        Assert.That(await RunAsync(1, "silence", "add", "id=~.*", "-c", "All"), Does.Contain("must not match the empty string"));
        Assert.That(await RunAsync(0, "config", "routes", "test", "alertname=Warm"), Does.Contain("webhook-1"));
        secret = "wrong";
        Assert.That(await RunAsync(1, "silence", "add", "Warm", "-c", "Defrosting"), Does.Contain("401"));

        async Task<string> RunAsync(int expected, params string[] arguments)
        {
            (int exitCode, string output) = await ClientProgram.RunAsync(
                _directory.Path, amtool,
                [$"--alertmanager.url=http://token:{secret}@{server.Client.BaseAddress!.Authority}/tsdb", "--no-version-check", .. arguments]);
            Assert.That(exitCode, Is.EqualTo(expected), output);
            return output;
        }
    }

    [Test]
    public async Task Silence_ThroughARestartOrARestore_HoldsUntilItIsExpired([Values] bool isRestore)
    {
        string id;
        await using (ServerProcess first = await ServerProcess.StartAsync(_directory["data"], Flags))
        {
            id = await BeforeAsync(first);
            if (isRestore)
            {
                await ToolAsync("backup", "data", "backups", "--server", $"{first.Client.BaseAddress}");
                await ToolAsync("restore", "backups", "restored");
            }

            await first.KillAsync();
        }

        await using ServerProcess server = await ServerProcess.StartAsync(_directory[isRestore ? "restored" : "data"], Flags);
        await AfterAsync(server, id);

        Task ToolAsync(params string[] arguments) =>
            DotnetCommand.RunAsync(_directory.Path, [RepositoryPaths.ProgramOf("tools/Tsdb.Tool", "tsdb.dll"), .. arguments]);
    }

    [Test]
    public async Task Silence_ThroughAFailover_HoldsUntilItIsExpired()
    {
        await using var cluster = new ClusterHarness();
        await cluster.StartAsync([1, 2, 3], Flags);
        await cluster.WaitUntilInSyncAsync();
        int primary = await cluster.FindPrimaryAsync();
        ServerProcess other = cluster.Servers[(primary % 3) + 1];
        string id = await BeforeAsync(other);

        await cluster.KillAsync(primary);

        await AfterAsync(other, id);
    }

    [Test]
    public async Task Silence_RulesInTwoShardGroups_MutesThemInBoth()
    {
        await using var cluster = new ClusterHarness();
        await cluster.StartAsync(1, Flags);
        ServerProcess second = await cluster.StartAsync(2, [.. Flags, "--cluster-group", "2"]);
        await cluster.MoveAsync(1, "rebalance");
        string id = await SilenceAsync(second);
        foreach (int i in Enumerable.Range(0, 8))
        {
            await StoreRulesAsync(second, $"{{name: g{i}, interval: 1s, rules: [{{alert: A{i}, expr: vector(1), labels: {{id: quiet}}}}]}}");
        }

        await UntilAsync(async () => await CountAsync(second, "active=false") == 8);
        Assert.That(await CountAsync(second, "local=true"), Is.InRange(1, 7));
        Assert.That((await second.Client.GetFromJsonAsync<JsonElement>("/api/v2/alerts/groups?active=false")).GetArrayLength(), Is.EqualTo(8));
        await second.Client.UntilAsync("min(count_over_time(ALERTS[1h])) > 3");
        Assert.That(_receiver.Alerts, Has.None.Contains("quiet"));
        (await second.Client.DeleteAsync($"/api/v2/silence/{id}")).EnsureSuccessStatusCode();
        await UntilAsync(() => Task.FromResult(_receiver.Alerts.Count(alert => alert.EndsWith("quiet firing", StringComparison.Ordinal)) == 8));
    }

    private static async Task StoreRulesAsync(ServerProcess server, string rules = Rules)
    {
        using var body = new StringContent(rules);
        (await server.Client.PostAsync("/config/v1/rules/a", body)).EnsureSuccessStatusCode();
    }

    private static async Task<string> SilenceAsync(ServerProcess server)
    {
        using var body = new StringContent("""{"matchers":[{"name":"id","value":"quiet|brief","isRegex":true}],"endsAt":"2999-01-01T00:00:00Z"}""");
        using HttpResponseMessage response = await server.Client.PostAsync("/api/v2/silences", body);
        return $"{(await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonElement>()).GetProperty("silenceID")}";
    }

    private static async Task<int> CountAsync(ServerProcess server, string query) =>
        (await server.Client.GetFromJsonAsync<JsonElement>($"/api/v2/alerts?{query}")).GetArrayLength();

    private Task UntilAsync(Func<Task<bool>> condition) => Eventually.HoldsAsync(condition, Eventually.MaxWait, () => string.Join(", ", _receiver.Alerts));

    private Task UntilHeardAsync(string alert) => UntilAsync(() => Task.FromResult(_receiver.Alerts.Contains(alert)));

    private Task WriteAsync(ServerProcess server, string lines) => UntilAsync(async () => await server.WriteOnceAsync(lines) == 204);

    // Messages keep their order, so anything that was queued earlier has arrived by then.
    private async Task FireAsync(ServerProcess server, string id)
    {
        await WriteAsync(server, $"temp,id={id} value=1");
        await UntilHeardAsync($"Warm {id} firing");
    }

    private async Task<string> BeforeAsync(ServerProcess server)
    {
        string id = await SilenceAsync(server);
        await StoreRulesAsync(server);
        await WriteAsync(server, "temp,id=quiet value=1\ntemp,id=brief value=1");
        await FireAsync(server, "before");
        return id;
    }

    private async Task AfterAsync(ServerProcess server, string id)
    {
        await WriteAsync(server, "temp,id=brief value=0");
        await FireAsync(server, "after");
        Assert.That(await CountAsync(server, "active=false"), Is.EqualTo(1));
        Assert.That(_receiver.Alerts, Has.None.Match("quiet|brief"));

        (await server.Client.DeleteAsync($"/api/v2/silence/{id}")).EnsureSuccessStatusCode();
        await UntilHeardAsync("Warm quiet firing");
        await WriteAsync(server, "temp,id=quiet value=0");
        await UntilHeardAsync("Warm quiet resolved");

        Assert.That(_receiver.Alerts.Where(alert => alert.Split(' ')[1] is "quiet" or "brief"), Is.EqualTo(["Warm quiet firing", "Warm quiet resolved"]));
    }
}
