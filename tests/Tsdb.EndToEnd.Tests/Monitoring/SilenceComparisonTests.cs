using System.Text.Json.Nodes;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;

namespace Tsdb.EndToEnd.Tests.Monitoring;

/// <summary>The server and a real Alertmanager get the same alerts, and the same changes of silences.</summary>
public sealed class SilenceComparisonTests
{
    private const string Rules = "{name: g, interval: 50ms, rules: [{alert: Warm, expr: temp == 1}, {alert: Open, expr: door == 1, labels: {team: shop}}]}";

    private static readonly string[] Sensors = ["temp,id=a", "temp,id=ab,team=web", "temp,id=b,team=shop", "temp,id=é", "door,id=a", "door,id=A", "door"];
    private static readonly string[] Names = ["alertname", "id", "id", "team", "absent"];
    private static readonly string[] Values = ["", "a", "b", "Warm", "Open", "shop", "a|b", "a.*", ".*", ".+", ".", "(?i)a", "shop|", "[^a]+", "("];

    [Test]
    public async Task RandomHistories_BothServers_SilenceTheSameAlerts()
    {
        using var directory = new TemporaryDirectory();
        await using AlertmanagerProcess alertmanager = await AlertmanagerProcess.TryStartAsync() ?? throw new IgnoreException(AlertmanagerProcess.Missing);
        await using ServerProcess server = await ServerProcess.StartAsync(directory["data"], "--rules-api", "--alertmanager-url", $"{alertmanager.Url}");
        using var rules = new StringContent(Rules);
        (await server.Client.PostAsync("/config/v1/rules/a", rules)).EnsureSuccessStatusCode();
        HashSet<string> firing = [];
        int silenced = 0;
        for (int history = 0; history < TestSize.Of(quick: 10, full: 200, "TSDB_SILENCE_HISTORIES"); history++)
        {
            var random = new Random(unchecked(TestSize.Seed + history));
            (Side ours, Side theirs) = (new Side(server.Client), new Side(alertmanager.Peer.Client));
            for (int step = 0; step < 8; step++)
            {
                string context = $"TSDB_SEED={TestSize.Seed}, history {history}, step {step}";
                if (step == 4)
                {
                    await ToggleAsync(Sensors[random.Next(Sensors.Length)], ours, theirs);
                }

                int seed = random.Next();
                Assert.That(await ours.ChangeAsync(new Random(seed)), Is.EqualTo(await theirs.ChangeAsync(new Random(seed))), context);
                string[] alerts = await ours.AlertsAsync();
                Assert.That(alerts, Is.EqualTo(await theirs.AlertsAsync()), context);
                silenced += alerts.Count(alert => alert.Contains("suppressed", StringComparison.Ordinal));
            }

            await Task.WhenAll(ours.ExpireAllAsync(), theirs.ExpireAllAsync());
        }

        await TestContext.Out.WriteLineAsync($"{silenced} silenced alerts were compared");
        Assert.That(silenced, Is.Positive);

        async Task ToggleAsync(string sensor, params Side[] sides)
        {
            await server.WriteAsync($"{sensor} value={(firing.Remove(sensor) || !firing.Add(sensor) ? 0 : 1)}");
            foreach (Side side in sides)
            {
                await Eventually.HoldsAsync(async () => (await side.AlertsAsync()).Length == firing.Count, Eventually.MaxWait, () => server.Output);
            }
        }
    }

    // Names each silence by its position, since each server has its own IDs.
    private sealed class Side(HttpClient client)
    {
        private readonly List<string> _ids = [];

        public async Task<string[]> AlertsAsync() =>
        [
            .. (await client.GetFromJsonAsync<JsonArray>("/api/v2/alerts"))!.Select(alert => string.Join(' ', [
                .. alert!["labels"]!.AsObject().Select(label => $"{label.Key}={label.Value}").Order(StringComparer.Ordinal),
                $"{alert["status"]!["state"]}",
                .. alert["status"]!["silencedBy"]!.AsArray().Select(id => _ids.IndexOf($"{id}")).Order().Select(index => $"{index}")]))
            .Order(StringComparer.Ordinal),
        ];

        public Task ExpireAllAsync() => Task.WhenAll(_ids.Select(async id => (await client.DeleteAsync($"/api/v2/silence/{id}")).EnsureSuccessStatusCode()));

        /// <summary>Adds, expires, prolongs or rewrites a silence, and returns the status with the states of all.</summary>
        public async Task<string> ChangeAsync(Random random)
        {
            string? id = _ids.Count > 0 && random.Next(2) == 0 ? _ids[random.Next(_ids.Count)] : null;
            using HttpResponseMessage response = id is not null && random.Next(3) == 0
                ? await client.DeleteAsync($"/api/v2/silence/{id}")
                : await PostAsync(id, random);
            JsonNode[] all = await Task.WhenAll(_ids.Select(GetAsync));
            return $"{response.StatusCode} {string.Join(' ', all.Select(silence => silence["status"]!["state"]))}";
        }

        private static string HoursAhead(int hours) => $"{TimeProvider.System.GetUtcNow().AddHours(hours).UtcDateTime:s}Z";

        private static JsonNode Matcher(Random random) => new JsonObject
        {
            ["name"] = Names[random.Next(Names.Length)],
            ["value"] = Values[random.Next(Values.Length)],
            ["isRegex"] = random.Next(2) == 0,
            ["isEqual"] = random.Next(3) > 0,
        };

        private async Task<JsonNode> GetAsync(string id) => (await client.GetFromJsonAsync<JsonNode>($"/api/v2/silence/{id}"))!;

        private async Task<HttpResponseMessage> PostAsync(string? id, Random random)
        {
            JsonNode silence = id is null ? new JsonObject { ["createdBy"] = "a", ["comment"] = "b" } : await GetAsync(id);
            if (id is null || random.Next(2) == 0)
            {
                silence["matchers"] = new JsonArray([.. Enumerable.Range(0, random.Next(1, 3)).Select(_ => Matcher(random))]);
            }

            if (id is null || random.Next(3) == 0)
            {
                silence["startsAt"] = HoursAhead(random.Next(4) == 0 ? 2 : -2);
            }

            silence["endsAt"] = HoursAhead(random.GetItems([-1, 1, 3, 3, 4, 5], 1)[0]);
            HttpResponseMessage response = await client.PostAsJsonAsync("/api/v2/silences", silence);
            if (response.IsSuccessStatusCode && $"{(await response.Content.ReadFromJsonAsync<JsonNode>())!["silenceID"]}" is var saved && saved != id)
            {
                _ids.Add(saved);
            }

            return response;
        }
    }
}
