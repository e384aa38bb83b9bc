using System.Net;
using Tsdb.Testing.Processes;
using Tsdb.Testing.Samples;

namespace Tsdb.EndToEnd.Tests.Mqtt;

/// <summary>Markers show a missing filter whichever snapshots of the server have run, in whichever order and protocol.</summary>
public sealed class MqttSnapshotTests : MarkerFixture
{
    [TestCaseSource(nameof(Modes))]
    public async Task LaterSnapshot_SubscribesToTheFilterThatAnEarlierOneHasRemoved_AndToNoOther(string protocol, string limit)
    {
        await RunInAsync(protocol, [Retained, Other], limit);
        Save("early");
        await RunAsync([Retained, Other, Third]);
        Save("late");
        Return("early");
        await RunInAsync(protocol, [Retained], limit);
        Return("late");

        await using ServerProcess server = await StartAsync([Retained, Other, Third]);

        await AssertRepairedAsync(server);
        Assert.That(await Subscriber.SumAsync(server, "retained"), Is.Zero);
    }

    [TestCaseSource(nameof(Modes))]
    public async Task LaterSnapshot_SubscribesToItsFilterThatIsAFormerOneOfAnEarlierOne(string protocol, string limit)
    {
        await RunInAsync(protocol, [Retained, Other], limit);
        await RunInAsync(protocol, [Retained], limit);
        Save("early");
        await RunAsync([Retained, Other]);
        Save("late");
        Return("early");
        await RunInAsync(protocol, [Retained], limit);
        Return("late");

        await using ServerProcess server = await StartAsync([Retained, Other]);

        await AssertRepairedAsync(server);
    }

    [Test]
    public async Task LaterSnapshot_SubscribesToItsFilterThatAnEarlierOneHasRemovedAsAStray()
    {
        const string narrow = "m/a/x?db=other";
        await RunInAsync("5", [narrow]);
        Save("early");
        await RunAsync([Retained, Other]);
        Save("late");
        Return("early");
        await using (ServerProcess early = await Subscriber.StartAsync(Files["data"], Relay.Url, [narrow]))
        {
            await Broker.PublishAsync("m/a/x", ["1", "2", "3"]);
            await Subscriber.UntilHandledAsync(early, 3);
            Assert.That(await ReadWholeLogAsync(early), Does.Contain("Removed a filter of other patterns"));
        }

        Return("late");
        await using ServerProcess server = await StartAsync([Retained, Other]);

        await AssertRepairedAsync(server);
    }

    [Test]
    public async Task Snapshot_ThatRunsTwice_DoesNotTrustTheMarkerThatItsFirstQuestionHasCreated([Values(1, 5, 6)] int lostAnswer)
    {
        await RunAsync([Other, Retained]);
        Save("early");
        await RunAsync([Retained]);
        Return("early");
        Relay.LostAnswer = Relay.MarkerConnections + lostAnswer; // for the reservation, or for the guard or the marker of the first filter
        await RunAsync([Other, Retained]);
        Return("early");

        await using ServerProcess server = await StartAsync([Other, Retained]);

        await AssertRepairedAsync(server);
    }

    [Test]
    public async Task Snapshot_SubscribesToTheFilterThatWasRemovedOnCommand_OnceItsMarkersWereReachable([Values(Version311, "5")] string protocol)
    {
        await RunAsync([Retained, Other]);
        Save("early");
        Protocol = protocol;
        await using (ServerProcess commanded = await StartWithoutMarkersAsync([Retained]))
        {
            Relay.LosesAnswers = true;
            Assert.That(await Subscriber.ReplaceFiltersAsync(commanded), Is.EqualTo(HttpStatusCode.NoContent));
            Assert.That(await ReadWholeLogAsync(commanded), Does.Contain("Any markers of the removed m/a/+ remain"));
        }

        Relay.LosesAnswers = false;
        await RunInAsync(protocol, [Retained]);
        Return("early");
        await using ServerProcess server = await StartAsync([Retained, Other]);

        await AssertRepairedAsync(server);
    }

    [Test]
    public async Task Mqtt5_VisitsMarkersOnlyToRemoveAFilter_AndNeedsNone()
    {
        await RunInAsync("5", [Retained, Other, Third]);
        Assert.That(Relay.MarkerConnections, Is.EqualTo(3), "the test of the broker");
        await RunInAsync("5", [Retained, Other]);
        int connections = Relay.MarkerConnections;
        await RunInAsync("5", [Retained, Other]);
        Assert.That(Relay.MarkerConnections, Is.EqualTo(connections));
        (Protocol, Relay.LosesAnswers) = ("5", true);

        await using ServerProcess server = await StartAsync([Retained]);

        await AssertRemovedAsync(server, omitsRenewals: false);
        Assert.That(await ReadWholeLogAsync(server), Does.Contain("Any markers of the removed m/a/+ remain"));
    }

    [Test]
    public async Task Mqtt5_RemovingAFilterOnABrokerThatAssignsClientIds_StoresTheBacklogOnce([Values(0, 1)] int qos)
    {
        const int backlog = 20_000;
        (Protocol, Relay.Port, Relay.RefusesGuards) = ("5", AssigningPort, true); // so that only the test can recognize the broker
        await RunAsync([Retained, Other], "--mqtt-username=site");
        await Broker.PublishAsync("m/queued", Enumerable.Repeat("{\"n\":1}", backlog), qos);

        await using ServerProcess server = await StartAsync([Retained], "--mqtt-username=site");
        await Broker.PublishAsync("m/last", ["{\"n\":100000}"]);

        await Subscriber.UntilNumberAsync(server, SumAll, 100_000);
        Assert.That(await Subscriber.NumberAsync(server, SumAll), Is.EqualTo(100_000 + backlog));
    }

    // Each run may follow the deletion of the session, a run that is killed as it connects, a return to any snapshot, and a crash of the broker.
    // It has random patterns, a random mode, and perhaps lost answers.
    [Test]
    public async Task RandomHistory_HidesNoMissingFilter()
    {
        (var random, int runs) = (new Random(TestSize.Seed), TestSize.Of(quick: 8, full: 80));
        (List<string> snapshots, int doubts) = ([], 0);
        for (int run = 0; run < runs; run++)
        {
            bool losesSession = random.Next(4) == 0;
            await (losesSession ? Broker.EndSessionAsync("site") : Task.CompletedTask);
            if (random.Next(6) < (losesSession ? 4 : 1))
            {
                string[] ofKilled = Modes[random.Next(Modes.Length)];
                await KillAtTheAnswerAsync(ofKilled[0], ofKilled[1]);
                Keep($"{run}-killed");
            }

            if (snapshots is not [] && random.Next(2) == 0)
            {
                Return(snapshots[random.Next(snapshots.Count)]);
            }

            await (random.Next(6) switch { 0 => Broker.SaveAsync(), 1 => Broker.RestartAsync(), _ => Task.CompletedTask });
            string[] rooms = [.. "abc".Where(_ => random.Next(3) > 0).DefaultIfEmpty('a').Select(room => $"m/{room}/")];
            string[] mode = Modes[random.Next(3) > 0 ? 0 : random.Next(1, Modes.Length)];
            Relay.LostAnswer = random.Next(3) == 0 ? Relay.MarkerConnections + random.Next(1, 24) : 0;
            Relay.LostGuardAnswers = random.Next(6) == 0 ? 1 : 0;
            TestContext.Out.WriteLine($"{run}: {string.Join(' ', [.. rooms, .. mode])}");

            string log = await RunAndProbeAsync(rooms, mode, run);
            doubts += log.Contains("Subscriptions are not renewed", StringComparison.Ordinal) ? 1 : 0;
            Keep($"{run}");
        }

        Assert.That(doubts, Is.LessThan(runs / 2), "Most runs must be probed.");

        void Keep(string snapshot)
        {
            snapshots = [.. snapshots.TakeLast(5), snapshot];
            Save(snapshot);
        }
    }

    // Expects a message for each pattern, unless the server reports that it cannot know. Returns its log.
    private async Task<string> RunAndProbeAsync(string[] rooms, string[] mode, int run)
    {
        string[] patterns = Array.ConvertAll(rooms, room => room + "{device}?db=home");
        await using ServerProcess server = await Subscriber.StartAsync(Files["data"], Relay.Url, patterns, "--mqtt-protocol", mode[0], mode[1], Site);
        if (!await Subscriber.OmitsRenewalsAsync(server))
        {
            await Task.WhenAll(rooms.Select(room => Broker.PublishAsync($"{room}r{run}", ["{\"n\":1}"])));
            await Subscriber.UntilNumberAsync(server, $"{SumAll} WHERE device = 'r{run}'", rooms.Length);
        }

        return await ReadWholeLogAsync(server);
    }
}
