using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Mqtt;

/// <summary>No snapshot of the server trusts markers that have outlasted their session.</summary>
public sealed class MqttGenerationTests : MarkerFixture
{
    [TestCaseSource(nameof(Modes))]
    public async Task LaterSnapshot_SubscribesToItsFilter_AfterAnEarlierOneHasCreatedTheSessionAgain(string protocol, string limit)
    {
        await RunInAsync(protocol, [Retained], limit, Site);
        Save("early");
        await RunAsync([Retained, Other]);
        Save("late");
        Return("early");
        await Broker.EndSessionAsync("site");
        await RunInAsync(protocol, [Retained], limit);
        Return("late");

        await using ServerProcess server = await StartAsync([Retained, Other]);

        await AssertRepairedAsync(server);
    }

    [Test]
    public async Task Snapshot_SubscribesToItsFilter_AfterAnEmptyDirectoryHasCreatedTheSessionAgain([Values(Version311, "5")] string protocol)
    {
        await RunAsync([Retained, Other], Site);
        Save("full");
        Directory.Delete(Files["data"], recursive: true);
        await Broker.EndSessionAsync("site");
        await RunInAsync(protocol, [Retained], Site);
        Return("full");

        await using ServerProcess server = await StartAsync([Retained, Other]);

        await AssertRepairedAsync(server);
    }

    [Test]
    public async Task Snapshot_SubscribesToItsFilter_AfterOneOfAnOlderSessionHasCreatedAThird()
    {
        await RunAsync([Retained], Site);
        Save("first");
        await Broker.EndSessionAsync("site");
        await RunAsync([Retained, Other]);
        Save("second");
        Return("first");
        await Broker.EndSessionAsync("site");
        await RunAsync([Retained]);
        Return("second");

        await using ServerProcess server = await StartAsync([Retained, Other]);

        await AssertRepairedAsync(server);
    }

    [Test]
    public async Task Start_AfterACrashOfTheBrokerUndidANewFilter_DoesNotTrustItsMarkersOfAnEarlierSession()
    {
        await RunAsync([Retained], Site);
        Save("early");
        await RunAsync([Retained, Other]);
        Return("early");
        await Broker.EndSessionAsync("site");
        await RunAsync([Retained]);
        await Broker.SaveAsync();
        await RunAsync([Retained, Other]);
        await Broker.RestartAsync();

        await using ServerProcess server = await StartAsync([Retained, Other]);

        await AssertRepairedAsync(server);
        Assert.That(await Subscriber.SumAsync(server, "retained"), Is.Zero);
    }

    [Test]
    public async Task Start_WhileTheMarkersOfALostSessionAreUnreachable_Warns_AndTheNextEndsThem([Values(Version311, "5")] string protocol)
    {
        await RunAsync([Retained], Site);
        Save("early");
        await RunAsync([Retained, Other]);
        Save("late");
        Return("early");
        await Broker.EndSessionAsync("site");
        Protocol = protocol;
        await using (ServerProcess cutOff = await StartWithoutMarkersAsync([Retained]))
        {
            Assert.That(await ReadWholeLogAsync(cutOff), Does.Contain("Any markers of an earlier session remain"));
        }

        await RunInAsync(protocol, [Retained]);
        Return("late");
        await using ServerProcess server = await StartAsync([Retained, Other]);

        await AssertRepairedAsync(server);
    }

    [Test]
    public async Task Start_WithACutBeforeTheMarkersOfALostSessionAreEnded_Warns()
    {
        await RunAsync([Other], Site);
        await Broker.EndSessionAsync("site");
        Relay.Cuts = 1;

        await using ServerProcess server = await StartAsync([Other]);

        Assert.That(await Subscriber.OmitsRenewalsAsync(server), Is.False);
        Assert.That(await ReadWholeLogAsync(server), Does.Contain("Any markers of an earlier session remain"));
    }

    [Test]
    public async Task Mqtt5_TriesARefusedMarkerAgain_WhenItCreatesTheSessionOrRemovesAFilter([Values] bool losesSession)
    {
        (string[] early, Relay.LosesAnswers) = (losesSession ? [Retained] : [Retained, Other], true);
        await RunInAsync("5", early, Site);
        Relay.LosesAnswers = false;
        Save("early");
        await RunAsync([Retained, Other]);
        Save("late");
        Return("early");
        await (losesSession ? Broker.EndSessionAsync("site") : Task.CompletedTask);
        await RunInAsync("5", [Retained]);
        Return("late");

        await using ServerProcess server = await StartAsync([Retained, Other]);

        await AssertRepairedAsync(server);
    }

    [TestCase(Version311, false)]
    [TestCase("5", false)]
    [TestCase("5", true)] // so that it tests the broker
    public async Task Start_WithALostSession_SubscribesBeforeItVisitsAMarker(string protocol, bool wasRefused)
    {
        (Protocol, Relay.LosesAnswers) = (protocol, wasRefused);
        await RunAsync([Retained, Other], Site);
        await Broker.EndSessionAsync("site");
        var publication = new Lazy<Task>(() => Broker.PublishAsync("m/early", ["{\"n\":1}"]));
        (Relay.LosesAnswers, Relay.BeforeMarker) = (false, () => publication.Value);

        await using ServerProcess server = await StartAsync(wasRefused ? [Retained, Other] : [Retained]);
        await Broker.PublishAsync("m/last", ["{\"n\":100}"]);

        await Subscriber.UntilNumberAsync(server, SumAll, 100);
        Assert.That(await Subscriber.NumberAsync(server, SumAll), Is.EqualTo(101));
    }

    [Test]
    public async Task Mqtt5_WithALostSessionOnABrokerThatAssignsClientIds_StoresEachMessageOnce()
    {
        (Protocol, Relay.Port, Relay.RefusesGuards) = ("5", AssigningPort, true); // so that only the test can recognize the broker
        await RunAsync([Retained], "--mqtt-username=site");
        await Broker.EndSessionAsync("site");
        var publication = new Lazy<Task>(() => Broker.PublishAsync("m/early", Enumerable.Repeat("{\"n\":1}", 1000)));
        Relay.BeforeMarker = () => publication.Value;

        await using ServerProcess server = await StartAsync([Retained], "--mqtt-username=site");
        await Broker.PublishAsync("m/last", ["{\"n\":100000}"]);

        await Subscriber.UntilNumberAsync(server, SumAll, 100_000);
        Assert.That(await Subscriber.NumberAsync(server, SumAll), Is.EqualTo(101_000));
    }

    [Test]
    public async Task FirstStart_OnABrokerThatAssignsClientIds_DoesNotInterruptItsReplay()
    {
        Relay.Port = AssigningPort;

        await using ServerProcess server = await StartAsync([Retained], Site, "--mqtt-username=site", Unlimited);

        await Subscriber.UntilHandledAsync(server, Topics);
        Assert.That(await Subscriber.SumAsync(server, "retained"), Is.EqualTo(Topics));
    }

    [Test]
    public async Task Mqtt5_WhileTheTestOfTheBrokerIsUnanswered_StoresMessages([Values] bool losesSession)
    {
        (Protocol, Relay.LosesAnswers) = ("5", true);
        await RunAsync(losesSession ? [Retained] : [Retained, Other], Site);
        await (losesSession ? Broker.EndSessionAsync("site") : Task.CompletedTask);
        Relay.BeforeMarker = () => Task.WhenAll(Broker.PublishAsync("m/early", ["{\"n\":1}"]), Task.Delay(Eventually.MaxWait));

        await using ServerProcess server = await ServerProcess.StartAsync(Files["data"], ["--mqtt-broker", Relay.Url, "--mqtt-topics", Retained]);

        await Subscriber.UntilNumberAsync(server, SumAll, 1);
        Assert.That((await Subscriber.StatusAsync(server)).GetProperty("connected").GetBoolean(), Is.False, "The test lasts 10 s.");
    }

    [Test]
    public async Task Restart_InASessionThatWasCreatedAgain_CausesNoReplay()
    {
        await RunAsync([Retained, Other], Site);
        await Broker.EndSessionAsync("site");
        await using (ServerProcess first = await StartAsync([Retained, Other]))
        {
            await AssertRepairedAsync(first);
            await ReadWholeLogAsync(first);
        }

        await using ServerProcess server = await StartAsync([Retained, Other]);

        await AssertNoReplayAsync(server, omitsRenewals: false);
    }

    [Test]
    public async Task Servers_ThatTakeTurnsWithOneClientId_ShareAGeneration()
    {
        await RunAsync([Retained], Site);
        Save("one");
        await Broker.EndSessionAsync("site");
        await RunAsync([Retained]);
        Save("another");
        Return("one");
        await RunAsync([Retained]);
        Return("another");

        await using ServerProcess server = await StartAsync([Retained]);

        await AssertNoReplayAsync(server, omitsRenewals: false);
    }

    [Test]
    public async Task Start_AfterFiftyLostSessions_ReportsThatItHasNoMarkers_UntilItGetsAnotherClientId()
    {
        for (int generation = 0; generation < 49; generation++)
        {
            await Broker.AddFilterAsync($"site-{generation}-00000000r0", "unused");
        }

        await RunAsync([Other], Site);
        int connections = Relay.MarkerConnections;
        await RunAsync([Other]);
        Assert.That(Relay.MarkerConnections - connections, Is.EqualTo(4 + 3 + 49), "the check of the last generation");
        await Broker.EndSessionAsync("site");
        await using (ServerProcess exhausted = await StartAsync([Other]))
        {
            Assert.That(await ReadWholeLogAsync(exhausted), Does.Contain("No more markers are created"));
        }

        await using (ServerProcess restarted = await StartAsync([Other]))
        {
            Assert.That(await Subscriber.OmitsRenewalsAsync(restarted), Is.True);
        }

        await using ServerProcess server = await StartAsync([Other], "--mqtt-client-id=other");

        Assert.That(await Subscriber.OmitsRenewalsAsync(server), Is.False);
    }

    [Test]
    public async Task Snapshot_OfALostSession_IsRepairedEachTimeItRuns()
    {
        await RunAsync([Other], Site);
        Save("early");
        await Broker.EndSessionAsync("site");
        await RunInAsync("5", [Other]);

        for (int run = 0; run < 4; run++) // one more than there are markers to guard
        {
            Return("early");
            await using ServerProcess server = await StartAsync([Other]);
            Assert.That((await Subscriber.SessionsLostAsync(server), await Subscriber.OmitsRenewalsAsync(server)), Is.EqualTo((1, false)));
        }
    }

    [Test]
    public async Task Mqtt5_OnABrokerThatRefusesMarkers_WarnsOnceForANewSession_AndStoresItsMessages()
    {
        (Protocol, Relay.LosesAnswers) = ("5", true);
        await using (ServerProcess first = await StartAsync([Retained], Site))
        {
            await AssertNoReplayAsync(first, omitsRenewals: false);
            Assert.That(await ReadWholeLogAsync(first), Does.Contain("Any markers of an earlier session remain"));
        }

        await using ServerProcess server = await StartAsync([Retained]);

        await AssertNoReplayAsync(server, omitsRenewals: false);
        Assert.That(Relay.MarkerConnections, Is.EqualTo(1));
        Assert.That(await ReadWholeLogAsync(server), Does.Not.Contain("Any markers"));
    }
}
