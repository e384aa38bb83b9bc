using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Mqtt;

/// <summary>A second connection notices a session that is empty in spite of its markers, and stores what that has missed.</summary>
public sealed class MqttWatchTests : MarkerFixture
{
    [Test]
    public async Task Session_ThatASnapshotWithoutMarkersHasLeftEmpty_IsRenewed_AndMissesNoMessage()
    {
        await RunInAsync("5", [Retained], Site);
        Save("early");
        await RunAsync([Retained]);
        Save("late");
        Return("early");
        await Broker.EndSessionAsync("site");
        await KillAtTheAnswerAsync("5");
        Return("late");
        await using ServerProcess server = await StartAsync([Retained]);

        await Broker.PublishAsync("m/new", Enumerable.Repeat("{\"n\":1}", 1000));

        await UntilRenewedAsync(server, sum: 1000);
        Assert.That(await ReadWholeLogAsync(server), Does.Contain("the session is silent although m/new was published"));
    }

    [Test]
    public async Task Stop_JustAfterAMissedMessage_StoresIt_AndRenewsTheSession()
    {
        await LeaveTheSessionEmptyAsync();
        await using (ServerProcess stopped = await StartAsync([Retained]))
        {
            await Broker.PublishAsync("m/new", ["{\"n\":1}"]);
            await Task.Delay(TimeSpan.FromSeconds(1));
            Assert.That(await ReadWholeLogAsync(stopped), Does.Contain("Messages may be missing"));
        }

        await Broker.PublishAsync("m/queued", ["{\"n\":10}"]);
        await using ServerProcess server = await StartAsync([Retained]);

        await Subscriber.UntilNumberAsync(server, SumAll, 10);
        Assert.That(await Subscriber.NumberAsync(server, SumAll), Is.EqualTo(11));
    }

    [Test]
    public async Task Watch_OfAnIntactSession_EndsAtItsFirstMessage_AndStoresNoCopy([Values(0, 1)] int qos)
    {
        await RunAsync([Retained, Other]);
        await using ServerProcess server = await StartAsync([Retained, Other]);
        Assert.That(Relay.Watches, Is.EqualTo(1));

        await Broker.PublishAsync("m/a/new", Enumerable.Repeat("{\"n\":1}", 100), qos);

        await UntilUnwatchedAsync(server);
        await Subscriber.UntilNumberAsync(server, SumAll, 100);
        await AssertNoReplayAsync(server, omitsRenewals: false);
        Assert.That(await Subscriber.NumberAsync(server, SumAll), Is.EqualTo(1100));
    }

    [Test]
    public async Task Session_WhoseLinkStalls_IsNotRenewed()
    {
        await RunAsync([Retained]);
        await using ServerProcess server = await StartAsync([Retained]);
        var stall = Task.Delay(TimeSpan.FromSeconds(4));
        Relay.BeforeDelivery = () => stall;

        await Broker.PublishAsync("m/new", ["{\"n\":1}"]);

        await stall;
        await Subscriber.UntilNumberAsync(server, SumAll, 1);
        await AssertNoReplayAsync(server, omitsRenewals: false);
        Assert.That(await Subscriber.NumberAsync(server, SumAll), Is.EqualTo(1001));
    }

    [TestCaseSource(nameof(Modes))]
    public async Task Connection_ThatHasSubscribed_IsNotWatched(string protocol, string limit)
    {
        await RunInAsync("5", [Other]);
        Protocol = protocol;

        await using ServerProcess server = await StartAsync([Other], limit);

        Assert.That(Relay.Watches, Is.Zero);
    }

    [Test]
    public async Task Watch_ThatFails_IsReported_AndCostsNoMessage()
    {
        await RunAsync([Retained]);
        Relay.LosesWatchAnswers = true;

        await using ServerProcess server = await StartAsync([Retained]);

        await AssertNoReplayAsync(server, omitsRenewals: false);
        Assert.That(await ReadWholeLogAsync(server), Does.Contain("No second connection watches the silent session"));
    }

    [Test]
    public async Task Watch_ThatHasFailed_StartsAgainAfterFiveMinutes()
    {
        LongForm.Require();
        await LeaveTheSessionEmptyAsync();
        Relay.LosesWatchAnswers = true;
        await using ServerProcess server = await StartAsync([Retained]);
        Relay.LosesWatchAnswers = false;

        await Task.Delay(TimeSpan.FromMinutes(5.5));
        await Broker.PublishAsync("m/new", ["{\"n\":1}"]);

        await UntilRenewedAsync(server, sum: 1);
    }

    // As another program with the same client ID can.
    private async Task LeaveTheSessionEmptyAsync()
    {
        await RunAsync([Retained], Site);
        await Broker.EndSessionAsync("site");
        await Broker.AddFilterAsync("site", "unused");
    }

    private async Task UntilRenewedAsync(ServerProcess server, long sum)
    {
        await Subscriber.UntilNumberAsync(server, SumAll, sum);
        await Subscriber.UntilAsync(server, status => status.GetProperty("patterns")[0].GetProperty("retained").GetInt64() == Topics);
        await UntilUnwatchedAsync(server);
        await Broker.PublishAsync("m/last", ["{\"n\":100000}"]);
        await Subscriber.UntilNumberAsync(server, SumAll, 100_000);
        Assert.That((await Subscriber.NumberAsync(server, SumAll), await Subscriber.SessionsLostAsync(server)), Is.EqualTo((sum + 100_000, 1)));
    }

    private Task UntilUnwatchedAsync(ServerProcess server) =>
        Eventually.HoldsAsync(() => Task.FromResult(Relay.Watches == 0), Eventually.MaxWait, () => server.Output);
}
