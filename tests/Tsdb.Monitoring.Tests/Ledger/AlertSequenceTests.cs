using System.Text.Json;
using Microsoft.Extensions.Time.Testing;
using Tsdb.Model.Labels;
using Tsdb.Storage.State;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;

namespace Tsdb.Monitoring.Tests.Ledger;

/// <summary>Whatever happens to sensors, rules, the process and the receiver, each incident is closed, and none while its condition holds.</summary>
public sealed class AlertSequenceTests
{
    private const int MaxStepsToSettle = 300;

    private static readonly TimeSpan[] Outages =
        [TimeSpan.Zero, TimeSpan.FromMinutes(1), TimeSpan.FromMinutes(10), TimeSpan.FromHours(2), TimeSpan.FromDays(40)];

    [Test]
    public async Task RandomSequence_ReceiversOfGroupsAndOfFingerprints_CloseExactlyWhatHasEnded()
    {
        int closed = 0;
        foreach (int seed in Enumerable.Range(TestSize.Seed, TestSize.Of(quick: 10, full: 200, "TSDB_INCIDENT_SEQUENCES")))
        {
            closed += await RunAsync(seed);
        }

        Assert.That(closed, Is.Positive);
        await TestContext.Out.WriteLineAsync($"{closed} incidents were closed");
    }

    private static async Task<int> RunAsync(int seed)
    {
        var random = new Random(seed);
        var time = new FakeTimeProvider(new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero));
        var plant = new Plant(random);
        using var receiver = new WebhookReceiver();
        List<string> history = [];
        AlertingNode node = await AlertingNode.StartAsync(new InMemoryFileSystem(), time, receiver.Url, plant.ExternalLabels);
        try
        {
            await node.LoadAsync(plant.Files);
            for (int step = 0; step < 40; step++)
            {
                int choice = random.Next(20);
                if (choice < 9)
                {
                    history.Add(plant.ChangeValue());
                }
                else if (choice < 13)
                {
                    history.Add(plant.ChangeRule());
                    await node.LoadAsync(plant.Files);
                }
                else if (choice < 15)
                {
                    int status = random.Next(2) == 0 ? 200 : 503;
                    receiver.StatusFor = _ => status;
                    history.Add($"the receiver answers {status}");
                }
                else if (choice < 18)
                {
                    (bool isCrash, TimeSpan outage) = (random.Next(2) == 0, Outages[random.Next(Outages.Length)]);
                    InMemoryFileSystem files = await node.StopAsync(isCrash);
                    time.Advance(outage);
                    history.Add($"{(isCrash ? "crash" : "stop")} for {outage}: {(random.Next(2) == 0 ? plant.ChangeValue() : plant.ChangeAnything())}");
                    node = await AlertingNode.StartAsync(files, time, receiver.Url, plant.ExternalLabels);
                    await node.LoadAsync(plant.Files);
                    for (int silent = random.Next(6); silent > 0; silent--)
                    {
                        await node.StepAsync();
                    }
                }

                await node.StepAsync(plant.Values);
            }

            receiver.StatusFor = _ => 200;
            Receivers heard;
            for (int step = 0; !IsSettled(heard = new Receivers(receiver.Bodies)) && step < MaxStepsToSettle; step++)
            {
                await node.StepAsync(plant.Values);
            }

            string context = $"TSDB_SEED={seed}\n{string.Join('\n', history)}\n{string.Join('\n', receiver.Alerts)}";
            Assert.That(heard.OpenAlerts.Keys, Is.EquivalentTo(plant.Firing), context);
            Assert.That(heard.OpenGroups, Is.EquivalentTo(heard.OpenAlerts.Values.Distinct()), context);
            Assert.That(heard.GroupsClosedEarly, Is.Empty, context);
            Assert.That(heard.Closings.CountBy(alert => alert).Where(closings => closings.Value > plant.EndsOf(closings.Key)), Is.Empty, context);
            Assert.That(node.State.List(StateKind.AnnouncedAlert), Has.Length.EqualTo(plant.Firing.Count), context);
            return heard.Closings.Count;
        }
        finally
        {
            await node.DisposeAsync();
        }

        bool IsSettled(Receivers heard) =>
            plant.Firing.SetEquals(heard.OpenAlerts.Keys) && node.State.List(StateKind.AnnouncedAlert).Length == plant.Firing.Count;
    }

    // A rule in one of its spellings. The latched ones are those of the chart's dialog.
    private sealed record Threshold(string Name, string Severity, int Above, string File, int Style)
    {
        public override string ToString() => $"{File}: {Yaml}";

        public string Yaml => $"{{alert: {Name}, expr: '{Expression}', labels: {{severity: {Severity}}}}}";

        private string Expression => Style switch
        {
            0 => $"m > {Above}",
            1 => $"{Above} < (last_over_time(m[1h]))",
            _ => $$"""
                last_over_time(m[2m]) > {{Above}} or (NaN * max without (alertname, alertstate, severity)
                (ALERTS{alertname="{{Name}}", severity="{{Severity}}", alertstate="firing"}) unless last_over_time(m[2m]) <= {{Above}})
                """.ReplaceLineEndings(" "),
        };
    }

    // The truth: the sensors, the rules, and how often the condition of each alert has ended.
    private sealed class Plant
    {
        private readonly Random _random;
        private readonly Threshold?[] _rules;
        private readonly List<LabelSet> _ends = [];
        private string _site = "north";

        public Plant(Random random)
        {
            _random = random;
            _rules = [AnyRule(0), AnyRule(1), AnyRule(2)];
        }

        public Dictionary<string, int> Values { get; } = new() { ["a"] = 0, ["b"] = 0, ["c"] = 0 };

        public HashSet<LabelSet> Firing { get; private set; } = [];

        public LabelSet ExternalLabels => LabelSet.Of(("site", _site));

        public IEnumerable<(string File, string Rules)> Files =>
            _rules.OfType<Threshold>().GroupBy(rule => rule.File, (file, rules) => (file, string.Join(", ", rules.Select(rule => rule.Yaml))));

        public int EndsOf(LabelSet alert) => _ends.Count(end => end == alert);

        public string ChangeValue()
        {
            string id = $"{"abc"[_random.Next(3)]}";
            return Changed($"{id} = {Values[id] = _random.Next(4)}");
        }

        public string ChangeRule()
        {
            int index = _random.Next(_rules.Length);
            _rules[index] = _random.Next(4) == 0 ? null : AnyRule(index);
            return Changed($"rule {index} = {_rules[index]}");
        }

        public string ChangeAnything() => _random.Next(4) > 0 ? ChangeRule() : ChangeSite();

        // An alert whose end was not yet noticed is restored under the new labels, and then ends under those too.
        private string ChangeSite()
        {
            string description = Changed($"site = {_site += "-2"}");
            IEnumerable<LabelSet> moved = _ends.Select(end => LabelsOf(end["alertname"], end["severity"], end["id"]));
            _ends.AddRange([.. moved.Except(Firing)]);
            return description;
        }

        private LabelSet LabelsOf(string name, string severity, string id) =>
            LabelSet.Of(("alertname", name), ("severity", severity), ("id", id), ("site", _site));

        // The first two share their name, and so their group.
        private Threshold AnyRule(int index) =>
            new(index < 2 ? "Warm" : "Wet", $"s{index}{_random.Next(5) / 4}", _random.Next(3), $"f{_random.Next(2)}", _random.Next(3));

        private string Changed(string description)
        {
            HashSet<LabelSet> firing =
            [
                .. from rule in _rules.OfType<Threshold>()
                   from sensor in Values
                   where sensor.Value > rule.Above
                   select LabelsOf(rule.Name, rule.Severity, sensor.Key),
            ];
            _ends.AddRange(Firing.Except(firing));
            Firing = firing;
            return description;
        }
    }

    // What a receiver that tracks fingerprints, and one that tracks groups, make of the same messages.
    private sealed class Receivers
    {
        private readonly Dictionary<string, LabelSet> _byFingerprint = [];

        public Receivers(IEnumerable<string> bodies)
        {
            foreach (JsonElement message in bodies.Select(body => JsonElement.Parse(body)))
            {
                string group = $"{message.GetProperty("groupKey")}";
                foreach (JsonElement alert in message.GetProperty("alerts").EnumerateArray())
                {
                    Track(alert, group);
                }

                _ = IsFiring(message) ? OpenGroups.Add(group) : OpenGroups.Remove(group);
                GroupsClosedEarly.AddRange(!IsFiring(message) && OpenAlerts.ContainsValue(group) ? [$"{message}"] : []);
            }
        }

        /// <summary>With their groups.</summary>
        public Dictionary<LabelSet, string> OpenAlerts { get; } = [];

        public HashSet<string> OpenGroups { get; } = [];

        public List<LabelSet> Closings { get; } = [];

        public List<string> GroupsClosedEarly { get; } = [];

        private static bool IsFiring(JsonElement json) => json.GetProperty("status").ValueEquals("firing");

        private void Track(JsonElement alert, string group)
        {
            string fingerprint = $"{alert.GetProperty("fingerprint")}";
            if (IsFiring(alert))
            {
                var labels = LabelSet.Of([.. alert.GetProperty("labels").EnumerateObject().Select(label => (label.Name, $"{label.Value}"))]);
                OpenAlerts[_byFingerprint[fingerprint] = labels] = group;
            }
            else if (_byFingerprint.Remove(fingerprint, out LabelSet? labels))
            {
                OpenAlerts.Remove(labels);
                Closings.Add(labels);
            }
        }
    }
}
