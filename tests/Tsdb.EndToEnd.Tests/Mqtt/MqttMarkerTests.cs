using System.Net;
using Tsdb.Testing.Files;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Mqtt;

/// <summary>In MQTT 3.1.1, a limited queue gets a replay only if a filter may be missing.</summary>
public sealed class MqttMarkerTests : MarkerFixture
{
    private static readonly TimeSpan NextRefresh = TimeSpan.FromMinutes(5.5);

    [Test]
    public async Task Restart_OfTheServerAndTheBroker_CausesNoReplay()
    {
        await RunAsync([Retained]);
        await Broker.SaveAsync();
        await Broker.RestartAsync();

        await using ServerProcess server = await StartAsync([Retained]);

        await AssertNoReplayAsync(server, omitsRenewals: false);
    }

    [Test]
    public async Task Restart_OfACopyWithAnAddedPattern_ReplaysNoKeptOne()
    {
        await RunAsync([Retained]);
        Directory.Move(Files["data"], Files["original"]);
        TemporaryDirectory.Copy(Files["original"], Files["data"]);

        await using ServerProcess server = await StartAsync([Retained, Other]);

        await AssertNoReplayAsync(server, omitsRenewals: false);
    }

    [Test]
    public async Task Start_AfterARollbackOfTheDirectory_SubscribesToTheFilterThatWasRemovedSince([Values(Version311, "5")] string protocolSince)
    {
        await RemoveAPatternAndRollBackAsync(protocolSince);

        await using ServerProcess server = await StartAsync([Retained, Other]);

        await AssertRepairedAsync(server);
    }

    [Test]
    public async Task Start_AfterARollback_SubscribesToTheFilterThatWasRemovedUnderAnotherUrl([Values(Version311, "5")] string protocolSince)
    {
        await RunAsync([Retained, Other]);
        TemporaryDirectory.Copy(Files["data"], Files["snapshot"]);
        await StopAsync(await Subscriber.StartAsync(Files["data"], Broker, [Retained], "--mqtt-protocol", protocolSince));
        Subscriber.RollBack(Files["data"], Files["snapshot"]);

        await using ServerProcess server = await StartAsync([Retained, Other]);

        await AssertRepairedAsync(server);
    }

    [Test]
    public async Task Start_AfterARollbackAndALostAnswer_DoesNotTrustTheMarkerThatTheQuestionHasCreated()
    {
        await RemoveAPatternAndRollBackAsync(Version311);
        Relay.LosesAnswers = true;
        await RunAsync([Retained, Other]);
        Relay.LosesAnswers = false;

        await using ServerProcess server = await StartAsync([Retained, Other]);

        await AssertRepairedAsync(server);
    }

    [Test]
    public async Task Restart_WithALostAnswer_CausesNoReplay_AndReportsTheDoubtUntilAMarkerIsFound()
    {
        await RunAsync([Retained]);
        Relay.LosesAnswers = true;
        await using (ServerProcess doubtful = await StartAsync([Retained]))
        {
            await AssertNoReplayAsync(doubtful, omitsRenewals: true);
            Assert.That(await doubtful.Client.GetStringAsync("/metrics"), Does.Match(@"\nmqtt_renewals_omitted(\{.*\})? 1"));
            Assert.That(doubtful.Output, Does.Contain("Subscriptions are not renewed"));
        }

        Relay.LosesAnswers = false;
        await using ServerProcess server = await StartAsync([Retained]);

        await AssertNoReplayAsync(server, omitsRenewals: false);
    }

    [Test]
    public async Task Start_WithACutWhileANewFilterGetsItsMarkers_CompletesThemAtTheNextConnection()
    {
        await RunAsync([Retained]);
        (Relay.LostAnswer, Relay.CutsAtLostAnswer) = (Relay.MarkerConnections + 8, true); // the first after the check

        await using ServerProcess server = await StartAsync([Retained, Other]);

        await AssertNoReplayAsync(server, omitsRenewals: false);
    }

    [Test]
    public async Task Start_OfACopyWithACutDuringTheCheck_CountsTheGapOfAMissingFilter_AndRenewsNoOther([Values(3, 6)] int lostAnswer)
    {
        await RemoveAPatternAndRollBackAsync(Version311);
        Directory.Move(Files["data"], Files["original"]);
        TemporaryDirectory.Copy(Files["original"], Files["data"]);
        (Relay.LostAnswer, Relay.CutsAtLostAnswer) = (Relay.MarkerConnections + lostAnswer, true); // for the marker of the generation, or of the first filter

        await using ServerProcess server = await StartAsync([Retained, Other]);

        await AssertRepairedAsync(server);
        Assert.That(await Subscriber.SumAsync(server, "retained"), Is.Zero);
    }

    [Test]
    public async Task Start_AfterOneWithAnUnlimitedQueue_TestsTheBrokerAgain()
    {
        Relay.LosesAnswers = true;
        await RunAsync([Retained]);
        Relay.LosesAnswers = false;
        await using (ServerProcess doubtful = await StartAsync([Retained]))
        {
            await AssertNoReplayAsync(doubtful, omitsRenewals: true);
        }

        await RunAsync([Retained], "--mqtt-queue-limit=unlimited");
        await using ServerProcess server = await StartAsync([Retained]);

        Assert.That(await Subscriber.OmitsRenewalsAsync(server), Is.False);
    }

    [TestCase(true, Version311)]
    [TestCase(false, Version311)]
    [TestCase(false, "5")] // which deletes the markers
    public async Task Restart_OnABrokerThatAssignsClientIds_StoresTheBacklogOnce(bool assignsFromTheStart, string laterProtocol)
    {
        string[] identity = ["--mqtt-username=site", "--mqtt-client-id=site"];
        Relay.Port = assignsFromTheStart ? AssigningPort : Broker.Port;
        await RunAsync([Retained, Other], identity);
        (Relay.Port, Protocol) = (AssigningPort, laterProtocol);
        await Broker.PublishAsync("m/queued", Enumerable.Range(0, 50).Select(i => $"{{\"ts\":{Subscriber.FirstMs + i},\"n\":1}}"));

        await using ServerProcess server = await StartAsync([Retained], identity);
        await Broker.PublishAsync("m/last", ["{\"n\":1000}"]);

        await Subscriber.UntilNumberAsync(server, SumAll, 1000);
        Assert.That(await Subscriber.NumberAsync(server, SumAll), Is.EqualTo(1050));
        Assert.That(await Subscriber.SumAsync(server, "retained"), Is.Zero);
        Assert.That(await Subscriber.OmitsRenewalsAsync(server), Is.EqualTo(laterProtocol == Version311));
        Assert.That(await ReadWholeLogAsync(server), Does.Contain("Any markers of the removed m/a/+ remain"));
    }

    [Test]
    public async Task Connection_WhoseCheckWasUnanswered_RepeatsItAfterFiveMinutes([Values] bool lacksAFilter)
    {
        LongForm.Require();
        await (lacksAFilter ? RemoveAPatternAndRollBackAsync(Version311) : RunAsync([Retained, Other]));
        await (lacksAFilter ? Broker.PublishAsync("m/a/old", ["{\"n\":10}"], retains: true) : Task.CompletedTask); // whose replay shows the renewal
        Relay.LosesAnswers = true;
        await using ServerProcess server = await StartAsync([Retained, Other]);
        int connections = Relay.MarkerConnections;
        Relay.LosesAnswers = false;

        await Task.Delay(TimeSpan.FromMinutes(4));
        Assert.That(Relay.MarkerConnections, Is.EqualTo(connections));
        await Eventually.HoldsAsync(async () => !await Subscriber.OmitsRenewalsAsync(server), TimeSpan.FromMinutes(2), () => server.Output);
        await Subscriber.UntilHandledAsync(server, lacksAFilter ? 1 : 0);

        await (lacksAFilter ? AssertRepairedAsync(server) : AssertNoReplayAsync(server, omitsRenewals: false));
    }

    [Test]
    public async Task Start_WhileAMarkerCannotBeDeleted_RemovesNoFilter_SoThatARollbackLacksNone(
        [Values(Version311, "5")] string protocol, [Values(Retained, "m/a/x?db=home")] string remaining)
    {
        await RunAsync([Retained, Other]);
        TemporaryDirectory.Copy(Files["data"], Files["snapshot"]);
        Protocol = protocol;
        await StopAsync(await StartWithoutMarkersAsync([remaining]));
        Protocol = Version311;
        Subscriber.RollBack(Files["data"], Files["snapshot"]);

        await using ServerProcess server = await StartAsync([Retained, Other]);

        await AssertReceivesBothAsync(server);
    }

    [Test]
    public async Task Filter_ThatWaitsForItsMarkers_IsRemovedAtTheNextConnection()
    {
        await RunAsync([Retained, Other]);
        await StopAsync(await StartWithoutMarkersAsync([Retained]));

        await using ServerProcess server = await StartAsync([Retained]);

        await AssertRemovedAsync(server, omitsRenewals: false);
    }

    [Test]
    public async Task Filter_ThatWaitsForItsMarkers_IsRemovedOnCommand()
    {
        await RunAsync([Retained, Other]);
        await using ServerProcess server = await StartWithoutMarkersAsync([Retained]);
        await Subscriber.UntilFailsAsync(server, "the session keeps m/a/+");

        Assert.That(await Subscriber.ReplaceFiltersAsync(server), Is.EqualTo(HttpStatusCode.NoContent));

        await AssertRemovedAsync(server, omitsRenewals: true);
    }

    [Test]
    public async Task Filter_ThatWaitsForItsMarkers_IsRemovedAfterFiveMinutes([Values(Version311, "5")] string protocol)
    {
        LongForm.Require();
        await RunAsync([Retained, Other]);
        Protocol = protocol;
        await using ServerProcess server = await StartWithoutMarkersAsync([Retained]);
        await Subscriber.UntilFailsAsync(server, "the session keeps m/a/+");

        await Eventually.HoldsAsync(async () => !(await Subscriber.StatusAsync(server)).TryGetProperty("error", out _), NextRefresh, () => server.Output);

        await AssertRemovedAsync(server, omitsRenewals: false);
    }

    [Test]
    public async Task Filter_ThatWaitedForItsMarkersInALostSession_IsSubscribedOnceItIsWantedAgain()
    {
        await RunAsync([Retained, Other]);
        await Broker.RestartAsync();
        await StopAsync(await StartWithoutMarkersAsync([Retained]));

        await using ServerProcess server = await StartAsync([Retained, Other]);

        await AssertReceivesBothAsync(server);
    }

    [Test]
    public async Task Connection_AfterTwoThatWereCutDuringAVisit_UsesItsMarkersAfterFiveMinutes()
    {
        LongForm.Require();
        await RunAsync([Retained]);
        Relay.Cuts = 2;
        await using ServerProcess server = await StartAsync([Retained]);
        Assert.That(await Subscriber.OmitsRenewalsAsync(server), Is.True);

        await Eventually.HoldsAsync(async () => !await Subscriber.OmitsRenewalsAsync(server), NextRefresh, () => server.Output);

        await AssertNoReplayAsync(server, omitsRenewals: false);
    }

    [Test]
    public async Task Connection_ThatEveryMarkerEnds_IsNotEndedAgainAfterTheSecondTest()
    {
        LongForm.Require();
        Relay.Cuts = int.MaxValue;
        await using ServerProcess server = await StartAsync([Retained]);

        await Task.Delay(2 * NextRefresh);

        Assert.That(Relay.MarkerConnections, Is.EqualTo(2));
        Assert.That(await Subscriber.OmitsRenewalsAsync(server), Is.True);
    }

    private async Task RemoveAPatternAndRollBackAsync(string protocolOfTheRemoval)
    {
        await RunAsync([Retained, Other]);
        TemporaryDirectory.Copy(Files["data"], Files["snapshot"]);
        Protocol = protocolOfTheRemoval;
        await RunAsync([Retained]);
        Protocol = Version311;
        Subscriber.RollBack(Files["data"], Files["snapshot"]);
    }
}
