using System.Text.Json;
using System.Text.Json.Nodes;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;

namespace Tsdb.EndToEnd.Tests.Monitoring;

/// <summary>Seeded sequences of reloads, file moves, restarts and target changes, beside a real Prometheus and Alertmanager.</summary>
public sealed class AlertSequenceTests
{
    private const int Steps = 6;
    private const int Concurrency = 10; // a sequence mostly waits for Prometheus' discovery

    [Test]
    public async Task Sequences_ResolveOnlyWhatPrometheusResolves_AndNeitherMissNorResetAnAlert()
    {
        int count = TestSize.Of(quick: 1, full: 100, "TSDB_ALERT_SEQUENCES");
        string program = PeerProcess.TryFind("prometheus", out string? found)
            ? found
            : throw new IgnoreException("Prometheus was not found: run tests/get-clients.sh.");
        int resolutions = 0;
        await Parallel.ForAsync(TestSize.Seed, TestSize.Seed + count, new ParallelOptions { MaxDegreeOfParallelism = Concurrency }, async (seed, _) =>
        {
            await using AlertmanagerProcess alertmanager = await AlertmanagerProcess.TryStartAsync() ?? throw new IgnoreException(AlertmanagerProcess.Missing);
            await using var sequence = new Sequence(seed, program, alertmanager);
            Interlocked.Add(ref resolutions, await sequence.RunAsync());
        });
        await TestContext.Out.WriteLineAsync($"{count} sequences of {Steps} steps, with {resolutions} resolutions that Prometheus sent as well.");
    }

    private sealed class Sequence(int seed, string program, AlertmanagerProcess alertmanager) : IAsyncDisposable
    {
        private readonly Random _random = new(seed);
        private readonly TemporaryDirectory _directory = new();
        private readonly MockTargets _mock = new();
        private readonly List<string> _history = [$"seed {seed}"];
        private Dictionary<string, DateTimeOffset> _activeAt = [];
        private PeerProcess? _peer;
        private ServerProcess? _ours;
        private int _place;

        private string History => string.Join("; ", _history);

        // Returns the number of resolutions that it compared.
        public async Task<int> RunAsync()
        {
            var layout = new RuleLayout(_random, _mock);
            await RestartAsync(layout, kills: false);
            await SettleAsync(layout);
            int count = 0;
            for (int step = 0; step < Steps; step++)
            {
                (DateTimeOffset start, HashSet<string> known) = (TimeProvider.System.GetUtcNow(), [.. _mock.ListResolved()]);
                await ChangeAsync(layout);
                await SettleAsync(layout);
                await Eventually.HoldsAsync(
                    () => Task.FromResult(Resolved(isPeer: false, start).IsSubsetOf(Resolved(isPeer: true, start, known))), TimeSpan.FromSeconds(20),
                    () => $"{History}: only this server resolved one of {string.Join(' ', Resolved(isPeer: false, start))} since {start:O}:\n"
                        + string.Join('\n', _mock.ListResolved().Except(known)));
                count += Resolved(isPeer: false, start).Count;
            }

            (DateTimeOffset end, string[] firing) = (TimeProvider.System.GetUtcNow(), [.. layout.Expected.Distinct()]);
            HashSet<string> earlier = [.. _mock.ListResolved()];
            _mock.Body = "";
            await Eventually.HoldsAsync(
                () => Task.FromResult(HasEnded(isPeer: false) && HasEnded(isPeer: true)), Eventually.MaxWait,
                () => $"{History}: the end of the incident resolved only {string.Join(' ', Resolved(isPeer: false, end))}.");
            return count + firing.Length;

            bool HasEnded(bool isPeer) => Resolved(isPeer, end).IsSubsetOf(firing) && Resolved(isPeer, end, earlier).IsSupersetOf(firing);
        }

        public async ValueTask DisposeAsync()
        {
            await StopAsync();
            _mock.Dispose();
            _directory.Dispose();
        }

        private static string NameOf(JsonNode labels) => $"{labels["alertname"]}/{labels["instance"]}/{labels["disk"]}";

        private string Write(RuleLayout layout) => layout.Write(_directory[$"config-{_place}"], alertmanager.Url.Authority, _mock.Address);

        private async Task ChangeAsync(RuleLayout layout)
        {
            switch (_random.Next(8))
            {
                case < 4:
                    _history.Add(layout.ChangeRules());
                    Write(layout);
                    (await _peer!.Client.PostAsync("/-/reload", null)).EnsureSuccessStatusCode().Dispose();
                    (await _ours!.Client.PostAsync("/-/reload", null)).EnsureSuccessStatusCode().Dispose();
                    break;
                case < 6:
                    _history.Add(layout.ChangeTargets());
                    Write(layout);
                    break;
                default:
                    (bool kills, _place) = (_random.Next(2) == 0, _random.Next(2));
                    _history.Add($"{(kills ? "kill" : "stop")}, {(_random.Next(2) == 0 ? layout.ChangeRules() : "same rules")}, start in {_place}");
                    await RestartAsync(layout, kills);
                    break;
            }
        }

        private async Task RestartAsync(RuleLayout layout, bool kills)
        {
            if (!kills && _ours is not null)
            {
                await Task.WhenAll(_peer!.TerminateAsync(), _ours.TerminateAsync());
                await _ours.WaitForExitAsync();
            }

            await StopAsync();
            (string config, int port) = (Write(layout), PeerProcess.FreePort());
            _peer = await PeerProcess.StartAsync(
                "env", port, "/-/ready", "SERVER=peer", program, $"--config.file={config}", $"--storage.tsdb.path={_directory["peer"]}",
                $"--web.listen-address=127.0.0.1:{port}", "--web.enable-lifecycle");
            _ours = await ServerProcess.StartAsync(_directory["ours"], "--prometheus-config", config);
        }

        private async Task StopAsync()
        {
            await (_peer?.DisposeAsync() ?? default);
            await (_ours?.DisposeAsync() ?? default);
            (_peer, _ours) = (null, null);
        }

        // Waits until both servers have the expected alerts, and the Alertmanager has ours.
        private async Task SettleAsync(RuleLayout layout)
        {
            (string state, JsonNode[] alerts) = ("", []);
            await Eventually.HoldsAsync(
                async () =>
                {
                    await Task.Delay(250);
                    if ((await _peer!.Client.DataAsync("alertmanagers"))?["activeAlertmanagers"]!.AsArray().Count != 2 || !await IsSettledAsync(_peer.Client)
                        || !await IsSettledAsync(_ours!.Client))
                    {
                        return false;
                    }

                    string[] missed = [.. layout.Expected.Except((await alertmanager.AlertsAsync())
                        .Select(alert => JsonNode.Parse(alert.GetRawText())!["labels"]!).Where(labels => labels["server"] is null).Select(NameOf))];
                    state = $"the Alertmanager lacks {string.Join(' ', missed)}";
                    return missed.Length == 0;
                },
                Eventually.MaxWait, () => $"{History}: {state}; expected {string.Join(' ', layout.Expected)}.\n{_ours?.Output}");

            var activeAt = alerts.GroupBy(alert => NameOf(alert["labels"]!))
                .ToDictionary(same => same.Key, same => same.Min(one => (DateTimeOffset)one["activeAt"]!));
            Assert.That(
                activeAt.Where(now => _activeAt.TryGetValue(now.Key, out DateTimeOffset before) && now.Value > before.AddSeconds(1)),
                Is.Empty, $"{History}: reset");
            _activeAt = activeAt;

            async Task<bool> IsSettledAsync(HttpClient server)
            {
                JsonArray targets = (await server.DataAsync("targets"))!["activeTargets"]!.AsArray();
                alerts = [.. (await server.DataAsync("alerts"))!["alerts"]!.AsArray().Select(alert => alert!)];
                string[] names =
                    [.. alerts.Select(alert => NameOf(alert["labels"]!) + ((string?)alert["state"] == "firing" ? "" : "?")).Order(StringComparer.Ordinal)];
                state = $"{server.BaseAddress} has {string.Join(' ', names)}";
                return targets.Count == layout.TargetCount && targets.All(target => (string?)target!["health"] == "up") && names.SequenceEqual(layout.Expected);
            }
        }

        // Resolutions are repeated, so they count by their time, or because they are not among the known ones. A scrape has the time of its start, so a
        // late one sees a change after that time, and the resolution can be dated before its cause.
        private HashSet<string> Resolved(bool isPeer, DateTimeOffset since, HashSet<string>? known = null) =>
        [
            .. from json in _mock.ListResolved()
               let alert = JsonNode.Parse(json)!
               where (alert["labels"]!["server"] is not null) == isPeer
               where known?.Contains(json) == false || JsonElement.Parse(json).GetProperty("endsAt").GetDateTimeOffset() >= since
               select NameOf(alert["labels"]!),
        ];
    }
}
