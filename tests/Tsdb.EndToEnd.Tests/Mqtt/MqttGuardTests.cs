using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Mqtt;

/// <summary>No snapshot trusts its markers after a run that has created the session again, however early that run has ended.</summary>
public sealed class MqttGuardTests : MarkerFixture
{
    [Test]
    public async Task Snapshot_AfterARunThatWasKilledAsItCreatedTheSession_SubscribesAtOnce([Values(Version311, "5")] string protocol)
    {
        await RunAsync([Retained, Other], Site);
        Save("early");
        await Broker.EndSessionAsync("site");
        await KillAtTheAnswerAsync(protocol);
        Return("early");
        await using (ServerProcess repaired = await StartAsync([Retained, Other]))
        {
            Assert.That(await Subscriber.SessionsLostAsync(repaired), Is.EqualTo(1));
            await ReadWholeLogAsync(repaired);
        }

        await Broker.PublishAsync("m/a/queued", Enumerable.Repeat("{\"n\":1}", 10));
        await using ServerProcess server = await StartAsync([Retained, Other]);

        await Subscriber.UntilNumberAsync(server, SumAll, 10);
        await AssertNoReplayAsync(server, omitsRenewals: false);
        Assert.That(await Subscriber.NumberAsync(server, SumAll), Is.EqualTo(1010));
    }

    [Test]
    public async Task Snapshot_AfterARunThatWasKilledOnceItHadSubscribedToOtherPatterns_SubscribesAtOnce()
    {
        await RunAsync([Retained], Site);
        Save("early");
        await RunAsync([Retained, Other]);
        Save("late");
        Return("early");
        await Broker.EndSessionAsync("site");
        var visit = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Relay.BeforeMarker = () => visit.TrySetResult() ? Task.Delay(Eventually.MaxWait) : Task.CompletedTask;
        await using (ServerProcess killed = await LaunchAsync(Version311))
        {
            await visit.Task.WaitAsync(Eventually.MaxWait);
            await killed.KillAsync();
        }

        Return("late");
        await using ServerProcess server = await StartAsync([Retained, Other]);

        Assert.That(await Subscriber.SessionsLostAsync(server), Is.EqualTo(1));
        await AssertRepairedAsync(server);
    }

    [Test]
    public async Task Snapshot_ThatFindsAGuardAndNoSession_CountsOneGap()
    {
        await RunAsync([Retained, Other], Site);
        Save("early");
        await KillAtTheAnswerAsync(Version311);
        await Broker.EndSessionAsync("site");
        Return("early");

        await using ServerProcess server = await StartAsync([Retained, Other]);

        await AssertRepairedAsync(server);
    }

    [TestCase("5", Limited)]
    [TestCase(Version311, Unlimited)]
    public async Task Snapshot_AfterOneWithoutMarkersHasLeftTheSessionEmpty_SubscribesAtOnce(string protocol, string limit)
    {
        await RunInAsync(protocol, [Retained], Site, limit);
        Save("early");
        await RunAsync([Retained, Other]);
        Save("late");
        Return("early");
        await Broker.EndSessionAsync("site");
        await KillAtTheAnswerAsync(protocol, limit);
        Return("late");

        await using ServerProcess server = await StartAsync([Retained, Other]);

        await AssertRepairedAsync(server);
    }

    [Test]
    public async Task Snapshot_AfterAnEmptyDirectoryHasLeftTheSessionEmpty_SubscribesAtOnce([Values(Version311, "5")] string protocol)
    {
        await RunAsync([Retained, Other], Site);
        Save("full");
        Directory.Delete(Files["data"], recursive: true);
        await Broker.EndSessionAsync("site");
        await KillAtTheAnswerAsync(protocol);
        Return("full");

        await using ServerProcess server = await StartAsync([Retained, Other]);

        await AssertRepairedAsync(server);
    }

    [Test]
    public async Task Snapshot_OfARunThatHasLeftItsGuard_DoesNotTakeALaterOneForIt([Values] bool isDeletedBetween)
    {
        await RunAsync([Retained], Site);
        await KillBeforeTheGuardIsDeletedAsync(Version311);
        Save("guarded");
        await (isDeletedBetween ? RunInAsync("5", [Retained]) : Task.CompletedTask);
        await Broker.EndSessionAsync("site");
        await KillAtTheAnswerAsync(Version311);
        Return("guarded");

        await using ServerProcess server = await StartAsync([Retained, Other]);

        await AssertRepairedAsync(server);
    }

    [Test]
    public async Task Snapshot_WhoseQuestionForTheGuardIsUnanswered_AsksAgain()
    {
        await RunAsync([Retained, Other], Site);
        Save("early");
        await Broker.EndSessionAsync("site");
        await KillAtTheAnswerAsync(Version311);
        Return("early");
        Relay.LostGuardAnswers = 1;

        await using ServerProcess server = await StartAsync([Retained, Other]);

        await AssertRepairedAsync(server);
    }

    [Test]
    public async Task Snapshot_AfterOneThatCouldNotDeleteTheMarkersOfARemovedFilter_SubscribesToIt()
    {
        await RunInAsync("5", [Retained, Other], Site);
        Save("early");
        await RunAsync([Retained, Other]);
        Save("late");
        Return("early");
        Relay.LostAnswer = Relay.MarkerConnections + 1;
        await RunInAsync("5", [Retained]);
        Return("late");

        await using ServerProcess server = await StartAsync([Retained, Other]);

        await AssertRepairedAsync(server);
    }

    [Test]
    public async Task Reconnection_AfterItsGuardCouldNotBeDeleted_CausesNoReplay()
    {
        await RunAsync([Retained], Site);
        Relay.Cuts = 1;

        await using ServerProcess server = await StartAsync([Retained]);

        Assert.That(Relay.Cuts, Is.Zero);
        await AssertNoReplayAsync(server, omitsRenewals: false);
    }

    [Test]
    public async Task Restart_AfterARunThatTheBrokerHasRefused_CausesNoReplay()
    {
        await RunAsync([Retained], Site);
        Relay.RefusesSession = true;
        await using (ServerProcess refused = await LaunchAsync(Version311))
        {
            await Subscriber.UntilFailsAsync(refused, "the broker has refused");
            Relay.RefusesGuards = true; // so that the stop interrupts no later attempt
            await ReadWholeLogAsync(refused);
        }

        (Relay.RefusesSession, Relay.RefusesGuards) = (false, false);
        await using ServerProcess server = await StartAsync([Retained]);

        await AssertNoReplayAsync(server, omitsRenewals: false);
    }

    [Test]
    public async Task Restart_AfterAKillWhileItsFiltersWereChecked_CausesNoReplay()
    {
        await RunAsync([Retained], Site);
        (var visit, int ofGeneration) = (new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), Relay.MarkerConnections + 4);
        Relay.BeforeMarker = () => Relay.MarkerConnections == ofGeneration && visit.TrySetResult() ? Task.Delay(Eventually.MaxWait) : Task.CompletedTask;
        await using (ServerProcess killed = await LaunchAsync(Version311))
        {
            await visit.Task.WaitAsync(Eventually.MaxWait);
            await killed.KillAsync();
        }

        await using ServerProcess server = await StartAsync([Retained]);

        await AssertNoReplayAsync(server, omitsRenewals: false);
    }

    [Test]
    public async Task Mqtt5_ThatFindsAGuard_CountsAGapOnlyForThatOfAnotherRun([Values] bool returns)
    {
        await RunInAsync("5", [Retained, Other], Site);
        Save("early");
        await KillBeforeTheGuardIsDeletedAsync("5");
        if (returns)
        {
            Return("early");
        }

        Protocol = "5";
        await using ServerProcess server = await StartAsync([Retained]);

        Assert.That(await Subscriber.SessionsLostAsync(server), Is.EqualTo(returns ? 1 : 0));
    }

    [Test]
    public async Task Start_OfAnEmptyDirectoryOnABrokerThatAssignsClientIds_StoresTheBacklogOnce([Values(0, 1)] int qos, [Values(0, 3)] int delaySeconds)
    {
        const int backlog = 20_000;
        (Protocol, Relay.Port) = ("5", AssigningPort);
        await RunAsync([Retained], "--mqtt-username=site");
        Directory.Delete(Files["data"], recursive: true);
        await Broker.PublishAsync("m/queued", Enumerable.Repeat("{\"n\":1}", backlog), qos);
        Relay.BeforeGuard = () => Task.Delay(TimeSpan.FromSeconds(delaySeconds));

        await using ServerProcess server = await StartAsync([Retained], "--mqtt-username=site");
        await Broker.PublishAsync("m/last", ["{\"n\":100000}"]);

        await Subscriber.UntilNumberAsync(server, SumAll, 100_000);
        Assert.That(await Subscriber.NumberAsync(server, SumAll), Is.EqualTo(100_000 + backlog));
        Assert.That(await Subscriber.SessionsLostAsync(server), Is.Zero);
        Assert.That(await ReadWholeLogAsync(server), Does.Not.Contain("No connection to"), "No visit has taken over the subscriber's connection.");
    }

    [Test]
    public async Task Start_AfterAnUnansweredGuardOnABrokerThatAssignsClientIds_StoresTheBacklogOnce()
    {
        (Protocol, Relay.Port) = ("5", AssigningPort);
        await RunAsync([Retained], "--mqtt-username=site");
        Directory.Delete(Files["data"], recursive: true);
        await Broker.PublishAsync("m/queued", Enumerable.Repeat("{\"n\":1}", 20_000));
        (Relay.BeforeGuard, Relay.BeforeMarker) = (() => Task.Delay(Timeout.Infinite), () => Task.Delay(TimeSpan.FromMilliseconds(300)));

        await using ServerProcess server = await StartAsync([Retained], "--mqtt-username=site");
        await Broker.PublishAsync("m/last", ["{\"n\":100000}"]);

        await Subscriber.UntilNumberAsync(server, SumAll, 100_000);
        Assert.That(await Subscriber.NumberAsync(server, SumAll), Is.EqualTo(120_000));
    }

    [Test]
    public async Task Start_OnABrokerThatAssignsClientIds_CountsTheGapThatItsGuardHides([Values] bool isAnswered)
    {
        (Protocol, Relay.Port) = ("5", AssigningPort);
        await StopAsync(await Subscriber.StartAsync(Files["data"], $"mqtt://127.0.0.1:{AssigningPort}", [Retained], "--mqtt-username=site"));
        await Broker.EndSessionAsync("site");
        Relay.LostGuardAnswers = isAnswered ? 0 : 1;

        await using ServerProcess server = await StartAsync([Retained], "--mqtt-username=site"); // under a new URL, so that it knows nothing of the broker

        Assert.That(await Subscriber.SessionsLostAsync(server), Is.EqualTo(1));
    }

    [Test]
    public async Task Mqtt5_OnABrokerThatEndsTheOlderConnection_ReconnectsTwice_AndThenOpensNoOther()
    {
        (Protocol, Relay.Cuts) = ("5", int.MaxValue);
        await RunAsync([Retained]);
        int guards = 0;
        Relay.BeforeGuard = () => Task.FromResult(++guards);

        await using ServerProcess server = await StartAsync([Retained]);

        await AssertNoReplayAsync(server, omitsRenewals: false);
        Assert.That((Relay.MarkerConnections, guards), Is.EqualTo((2, 0)));
    }

    [Test]
    public async Task Start_OnABrokerThatAllowsOneSession_GivesItToTheSubscriber()
    {
        Relay.AllowsOneSession = true;
        await RunAsync([Other], Unlimited);
        await Broker.PublishAsync("m/a/queued", ["{\"n\":1}"]);

        await using ServerProcess server = await StartAsync([Other], Unlimited);

        await Subscriber.UntilNumberAsync(server, SumAll, 1);
        Assert.That(await Subscriber.SessionsLostAsync(server), Is.Zero);
    }

    [Test]
    public async Task Start_WhileTheGuardIsUnanswered_StoresTheBacklog()
    {
        await RunAsync([Retained], Site);
        await Broker.PublishAsync("m/queued", ["{\"n\":1}"]);
        Relay.BeforeGuard = () => Task.Delay(Eventually.MaxWait);
        int connections = Relay.MarkerConnections;

        await using ServerProcess server = await LaunchAsync(Version311);

        await Subscriber.UntilNumberAsync(server, SumAll, 1);
        Assert.That(Relay.MarkerConnections, Is.EqualTo(connections), "The check waits for the timeout of 10 s.");
    }

    [Test]
    public async Task Start_OnABrokerThatHasBegunToAssignAnotherClientId_SubscribesInTheNewSession()
    {
        await RunAsync([Retained, Other], Site, "--mqtt-username=assigned");
        Relay.Port = AssigningPort;

        await using ServerProcess server = await StartAsync([Retained, Other], "--mqtt-username=assigned");

        Assert.That(await Subscriber.SessionsLostAsync(server), Is.EqualTo(1));
        await AssertReceivesBothAsync(server);
    }
}
