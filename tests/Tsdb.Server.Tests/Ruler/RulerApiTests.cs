using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Model.Errors;
using Tsdb.Server.Ruler;
using Tsdb.Server.Tests.Tenants;
using Tsdb.Storage.Groups;
using Tsdb.Storage.State;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.Server.Tests.Ruler;

public sealed class RulerApiTests
{
    private const string Rules = "/config/v1/rules";

    private const string Group = """
        name: g
        interval: 100ms
        rules:
        - {record: r, expr: 41.26}
        - {alert: High, expr: r>1, labels: {severity: page}, annotations: {text: "is {{ $value }}\n"}}
        """;

    private static readonly (string, string) Api = ("Rules:Api", "true");

    [Test]
    public async Task Group_Posted_IsEvaluatedListedRestoredAndDeleted()
    {
        await using TenantHarness harness = await TenantHarness.StartAsync(Api);
        string editor = await harness.TokenAsync("editor", "read,rules");
        Assert.That((await harness.SendAsync(editor, "GET /api/v1/status/buildinfo")).Text, Does.Contain("\"features\":{\"ruler_config_api\":\"true\"}"));
        Assert.That((await harness.SendAsync(editor, $"GET {Rules}")).Text, Is.EqualTo("{}\n"));
        Assert.That((await PostAsync(harness, harness.Admin, "a", Group)).Status, Is.EqualTo(403));
        Assert.That((await PostAsync(harness, editor, "a%2Fb", Group)).Status, Is.EqualTo(202));

        // What the API returns can be posted again.
        string stored = (await harness.SendAsync(editor, $"GET /prometheus{Rules}/a%2Fb/g")).Text;
        Assert.That((await PostAsync(harness, editor, "b", stored)).Status, Is.EqualTo(202));
        Assert.That((await harness.SendAsync(editor, $"GET {Rules}/b")).Text, Does.StartWith("\"b\":\n- name: g\n  interval: 100ms\n  rules:\n"));
        JsonElement alert = (await AlertsAsync(harness, editor, 2))[0];
        Assert.That(
            (Text(alert, "state"), Text(alert, "value"), Text(alert.GetProperty("annotations"), "text")), Is.EqualTo(("firing", "4.126e+01", "is 41.26\n")));

        JsonElement page = (await harness.SendAsync(editor, "GET /api/v1/rules?group_limit=1&match[]={severity=\"page\"}")).Data;
        JsonElement first = page.GetProperty("groups").EnumerateArray().Single();
        JsonElement rule = first.GetProperty("rules").EnumerateArray().Single();
        Assert.That((Text(first, "file"), Text(rule, "query"), Text(rule, "state"), Text(rule, "health")), Is.EqualTo(("a/b", "r > 1", "firing", "ok")));
        Assert.That(
            (await harness.SendAsync(editor, $"GET /api/v1/rules?type=record&group_limit=1&group_next_token={Text(page, "groupNextToken")}")).Text,
            Does.Contain("\"file\":\"b\"").And.Not.Contain("High").And.Not.Contain("groupNextToken"));

        Assert.That((await harness.SendAsync(editor, $"DELETE {Rules}/b")).Status, Is.EqualTo(202));
        Response missing = await harness.SendAsync(editor, $"GET {Rules}/b/g");
        Assert.That((missing.Status, missing.Text), Is.EqualTo((404, "group does not exist\n")));

        string activeAt = Text((await AlertsAsync(harness, editor, 1))[0], "activeAt");
        await harness.RestartAsync(Api);
        Assert.That(Text((await AlertsAsync(harness, editor, 1))[0], "activeAt")[..19], Is.EqualTo(activeAt[..19]));
    }

    [Test]
    public async Task Post_CreateOnly_NeverReplacesAGroup()
    {
        await using TenantHarness harness = await TenantHarness.StartAsync(Api);
        string editor = await harness.TokenAsync("editor", "read,rules");
        Response[] responses = await Task.WhenAll(Enumerable.Range(0, 3).Select(number =>
            PostAsync(harness, editor, "a?create_only=true", $"name: g\nrules:\n- record: r{number}\n  expr: up")));

        Assert.That(responses.Select(response => response.Status), Is.EquivalentTo(new[] { 202, 409, 409 }));
        int accepted = Array.FindIndex(responses, response => response.Status == 202);
        Assert.That((await harness.SendAsync(editor, $"GET {Rules}/a/g")).Text, Does.Contain($"r{accepted}"));
    }

    [Test]
    public async Task Request_ApiIsOff_NamesTheSetting()
    {
        await using TenantHarness harness = await TenantHarness.StartAsync();
        foreach (string request in (string[])[$"GET {Rules}", $"POST {Rules}/a", $"DELETE /prometheus{Rules}/a/g"])
        {
            Response response = await harness.SendAsync(harness.Admin, request);
            Assert.That(response.Status, Is.EqualTo(404));
            Assert.That(response.Text, Does.StartWith("404 page not found").And.Contain("--rules-api"));
        }
    }

    [Test]
    public async Task Tenant_HasLimitsAndIsolation_AndItsGroupsAreDeletedWithIt()
    {
        await using TenantHarness harness = await TenantHarness.StartAsync(Api);
        await harness.TenantAsync("shop", "rule_groups=1&rules_per_group=2");
        string shop = await harness.TokenAsync("editor", "read,rules", "tenant=shop");
        string slow = Group.Replace("100ms", "1m", StringComparison.Ordinal);
        Assert.That((await PostAsync(harness, shop, "a", slow)).Status, Is.EqualTo(202));
        foreach ((string space, string yaml, string reason) in (ValueTuple<string, string, string>[])[
            ("a", Group, "rule_interval"), ("b", slow, "rule_groups"), ("a", slow + "\n- {record: s, expr: 1}", "rules_per_group"),
            ("a", slow.Replace("r>1", "r>", StringComparison.Ordinal), "a:5: rules[1].expr"), ("a", "name: g", "at least one rule")])
        {
            Response response = await PostAsync(harness, shop, space, yaml);
            Assert.That((response.Status, response.Text.Contains(reason, StringComparison.Ordinal)), Is.EqualTo((400, true)), response.Text);
        }

        Assert.That((await harness.SendAsync(shop, "GET /api/v1/rules")).Text, Does.Contain("High"));
        Assert.That((await harness.AdministerAsync("GET /api/v1/rules")).Text + (await harness.AdministerAsync($"GET {Rules}")).Text, Does.Not.Contain("High"));

        await harness.AdministerAsync($"DELETE {TenantHarness.Tenants}?name=shop");
        Assert.That((await harness.SendAsync(await harness.TenantAsync("shop"), $"GET {Rules}")).Text, Is.EqualTo("{}\n"));
    }

    [TestCase("source_tenants: []\nremote_write: []\nevaluation_delay: 0s\nquery_offset: 0s\nalign_evaluation_time_on_interval: false", 202, "")]
    [TestCase("source_tenants: [default]\nevaluation_delay: 1m\nquery_offset: 60s", 202, "")]
    [TestCase("source_tenants: [default, shop]", 400, "source_tenants: a rule can read only its own tenant")]
    [TestCase("evaluation_delay: 1m\nquery_offset: 2m", 400, "evaluation_delay")]
    [TestCase("remote_write: [{url: 'http://a.invalid'}]", 400, "remote_write")]
    public async Task Post_KeysOfMimir_AreAcceptedIfTheyCanBeHonored(string keys, int status, string text)
    {
        await using TenantHarness harness = await TenantHarness.StartAsync(Api);
        Response response = await PostAsync(harness, await harness.TokenAsync("editor", "read,rules"), "a", $"{keys}\n{Group}");

        Assert.That((response.Status, response.Text.Contains(text, StringComparison.Ordinal)), Is.EqualTo((status, true)), response.Text);
    }

    [Test]
    public async Task Group_AlignedAndDelayed_WritesAtMultiplesOfItsIntervalInThePast()
    {
        await using TenantHarness harness = await TenantHarness.StartAsync(Api);
        string editor = await harness.TokenAsync("editor", "read,rules");
        await PostAsync(harness, editor, "a", $"evaluation_delay: 1h\nalign_evaluation_time_on_interval: true\n{Group}");
        await AlertsAsync(harness, editor, 1);

        JsonElement series = (await harness.SendAsync(editor, "GET /api/v1/query?query=r[1h] offset 59m")).Data.GetProperty("result")[0];
        Assert.That(series.GetProperty("values").EnumerateArray().Select(point => point[0].GetDecimal() % 0.1m), Is.All.Zero);
    }

    // Grafana pairs the rules of both lists by name, labels, annotations and the characters of the expression.
    [Test]
    public async Task List_GroupsOfFilesAndGroupLabels_AgreeWithTheRulesEndpoint()
    {
        const string group = "{name: g, labels: {team: a}, rules: [{record: r, expr: 'rate(m[60s])'}, {alert: A, expr: 'SUM(m)>0.50', labels: {n: 1}}]}";
        using var directory = new TemporaryDirectory();
        await File.WriteAllTextAsync(directory["rules.yml"], $"groups: [{group}, {{name: empty}}]");
        await File.WriteAllTextAsync(directory["prometheus.yml"], "rule_files: [rules.yml]");
        await using TenantHarness harness = await TenantHarness.StartAsync(Api, ("Prometheus:Config", directory["prometheus.yml"]));
        string editor = await harness.TokenAsync("editor", "read,rules");
        await PostAsync(harness, editor, "team", group);

        JsonElement[] listed = [];
        await Eventually.HoldsAsync(
            async () => (listed = [.. (await harness.SendAsync(editor, "GET /api/v1/rules")).Data.GetProperty("groups").EnumerateArray()]).Length == 2,
            Eventually.MaxWait, () => $"There are {listed.Length} groups.");
        string all = (await harness.SendAsync(editor, $"GET {Rules}")).Text;
        foreach (JsonElement one in listed)
        {
            string yaml = (await harness.SendAsync(editor, $"GET {Rules}/{Uri.EscapeDataString(Text(one, "file"))}/g")).Text;
            Assert.That(all, Does.Contain(Text(one, "file")).And.Not.Contain("empty"));
            Assert.That(yaml.Split("\"team\": \"a\""), Has.Length.EqualTo(3));
            foreach (JsonElement rule in one.GetProperty("rules").EnumerateArray())
            {
                Assert.That(yaml, Does.Contain($"expr: \"{Text(rule, "query")}\""));
            }
        }

        Assert.That(
            (await harness.SendAsync(editor, $"GET /prometheus{Rules}")).Text, Does.StartWith("\"team\":\n- name: g\n  labels:").And.Not.Contain("rules.yml"));
        Assert.That((await harness.SendAsync(editor, $"DELETE {Rules}/{Uri.EscapeDataString(directory["rules.yml"])}")).Text, Does.Contain("read-only"));
    }

    [Test]
    public void Record_DocumentedExample_IsWrittenAndRead()
    {
        (StoredGroup group, byte[] example) = (new("default", "team", "g", "name: g"), FormatDocument.Bytes("hex rule-group"));

        Assert.That(StateCodec.Encode([RuleRecords.Encode(default, group)]).Single(), Is.EqualTo(example));
        Assert.That(RuleRecords.Decode(StateCodec.Decode(example).Single()), Is.EqualTo(group));
    }

    [Test]
    public async Task QueryLimiter_QueueIsFull_RuleQueryWaits()
    {
        var limiter = new QueryLimiter(1, queueLength: 0, "full", TimeProvider.System);
        IDisposable running = await limiter.AcquireAsync(default);
        ValueTask<IDisposable> rule = limiter.AcquireAsync(isNeverRejected: true, default);
        Assert.That(async () => await limiter.AcquireAsync(default), Throws.TypeOf<UnavailableException>());
        running.Dispose();
        (await rule).Dispose();
    }

    private static string Text(JsonElement parent, string name) => parent.GetProperty(name).GetString()!;

    [Test]
    public async Task Changes_AppliedWithoutReading_AgreeWithTheRecords()
    {
        await using TenantHarness harness = await TenantHarness.StartAsync(Api);
        string editor = await harness.TokenAsync("editor", "read,rules");
        RuleStore store = harness.Server.Services.GetRequiredService<RuleStore>();
        var random = new Random(1);
        for (int step = 0; step < 40; step++)
        {
            (string space, string name) = ($"n{random.Next(3)}", $"g{random.Next(4)}");
            await (random.Next(4) == 0
                ? harness.SendAsync(editor, $"DELETE {Rules}/{space}{(step % 2 == 0 ? "" : $"/{name}")}")
                : PostAsync(harness, editor, space, $"{{name: {name}, rules: [{{record: r, expr: {random.Next(2)}}}]}}"));
            JsonElement running = (await harness.SendAsync(editor, "GET /api/v1/rules")).Data.GetProperty("groups");
            Assert.That(
                running.EnumerateArray().Select(group => (Text(group, "file"), Text(group, "version"))),
                Is.EqualTo(store.Current.GetValueOrDefault("default", []).Select(group => (group.Namespace, RuleStore.VersionOf(group)))));
        }

        StoredGroup[] applied = store.Current["default"];
        await store.RefreshAsync(CancellationToken.None);

        Assert.That(store.Current["default"], Is.EqualTo(applied));
    }

    private static Task<Response> PostAsync(TenantHarness harness, string secret, string space, string yaml) =>
        harness.SendAsync(secret, $"POST {Rules}/{space}", new StringContent(yaml));

    private static async Task<JsonElement[]> AlertsAsync(TenantHarness harness, string secret, int count)
    {
        JsonElement[] alerts = [];
        await Eventually.HoldsAsync(
            async () => (alerts = [.. (await harness.SendAsync(secret, "GET /api/v1/alerts")).Data.GetProperty("alerts").EnumerateArray()]).Length == count,
            TimeSpan.FromMinutes(1),
            () => $"There are {alerts.Length} alerts.");
        return alerts;
    }
}
