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

    [Test]
    public async Task Restart_AfterAKillBeforeItsOwnGuardWasDeleted_CausesNoReplay()
    {
        await RunAsync([Retained], Site);
        var visit = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        int connections = 0;
        Relay.BeforeGuard = () => ++connections == 2 && visit.TrySetResult() ? Task.Delay(Eventually.MaxWait) : Task.CompletedTask;
        await using (ServerProcess killed = await LaunchAsync(Version311))
        {
            await visit.Task.WaitAsync(Eventually.MaxWait);
            await killed.KillAsync();
        }

        await using ServerProcess server = await StartAsync([Retained]);

        await AssertNoReplayAsync(server, omitsRenewals: false);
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

    [Test]
    public async Task Filter_ThatAnotherProgramHasRemoved_IsReportedAfterFiveMinutes_AndTheAdviceRestoresIt()
    {
        LongForm.Require();
        await RunAsync([Retained, Other], Site);
        await Broker.EndSessionAsync("site");
        await Broker.AddFilterAsync("site", "m/+");
        await using (ServerProcess warning = await StartAsync([Retained, Other]))
        {
            await Broker.PublishAsync("m/first", ["{\"n\":0}"]);
            await Task.Delay(TimeSpan.FromMinutes(5.5));
            Assert.That(await ReadWholeLogAsync(warning), Does.Contain("These filters have delivered nothing on this connection: m/a/+:"));
        }

        await using ServerProcess server = await StartAsync([Retained, Other], Unlimited);

        await AssertReceivesBothAsync(server);
    }
}
