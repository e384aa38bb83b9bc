using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Mqtt;

/// <summary>A second connection notices a filter that is missing in spite of its markers, and stores what the session has missed.</summary>
public sealed class MqttWatchTests : MarkerFixture
{
    private static readonly TimeSpan LongerThanAConclusion = TimeSpan.FromSeconds(7);

    [Test]
    public async Task Snapshot_AfterARunThatWasKilledAsItCreatedTheSession_StoresEveryMessage_AndCountsTheGap([Values(Version311, "5")] string protocol)
    {
        await RunAsync([Retained, Other], Site);
        Save("early");
        await Broker.EndSessionAsync("site");
        await KillAtTheAnswerAsync(protocol);
        Return("early");
        await using (ServerProcess repaired = await StartAsync([Retained, Other]))
        {
            await Broker.PublishAsync("m/a/new", Enumerable.Repeat("{\"n\":1}", 10));

            await UntilRenewedAsync(repaired, sum: 10);
            Assert.That(await ReadWholeLogAsync(repaired), Does.Contain("the session has not delivered m/a/new"));
        }

        await Broker.PublishAsync("m/queued", ["{\"n\":100}"]);
        await using ServerProcess server = await StartAsync([Retained, Other]);

        await Subscriber.UntilNumberAsync(server, SumAll, 110);
        await AssertNoReplayAsync(server, omitsRenewals: false);
        Assert.That(await Subscriber.NumberAsync(server, SumAll), Is.EqualTo(1110));
    }

    [Test]
    public async Task Session_WithANarrowerFilterThatKeepsItBusy_IsRenewed()
    {
        await RunAsync([Retained], Site);
        await Broker.EndSessionAsync("site");
        await Broker.AddFilterAsync("site", "m/busy");
        await using ServerProcess server = await StartAsync([Retained]);

        await Broker.PublishAsync("m/rare", ["{\"n\":1000000}"]);
        int count = await PublishUntilAsync("m/busy", async () => await Subscriber.SessionsLostAsync(server) > 0);

        await UntilRenewedAsync(server, sum: 1_000_000 + count);
    }

    [Test]
    public async Task Session_ThatIsIntact_IsNotRenewed_AndStoresEachMessageOnce([Values(0, 1)] int qos)
    {
        await RunAsync([Retained, Other]);
        await using ServerProcess server = await StartAsync([Retained, Other]);

        await Broker.PublishAsync("m/a/new", Enumerable.Repeat("{\"n\":1}", 1000), qos);
        await Task.Delay(LongerThanAConclusion);

        Assert.That((await Subscriber.NumberAsync(server, SumAll), Relay.Watches), Is.EqualTo((1000, 1)));
        await AssertNoReplayAsync(server, omitsRenewals: false);
    }

    [Test]
    public async Task Session_ThatIsBehind_IsNotRenewed_AndGetsTheLinkForItself()
    {
        await RunAsync([Retained]);
        await Broker.PublishAsync("m/queued", Enumerable.Repeat("{\"n\":1}", 5000));
        Relay.BeforeDelivery = () => Task.Delay(200); // which leaves about 100 messages a second
        await using ServerProcess server = await Subscriber.StartAsync(Files["data"], Relay.Url, [Retained], "--mqtt-protocol", Protocol);
        Assert.That(Relay.Watches, Is.EqualTo(1));

        await Broker.PublishAsync("m/rare", ["{\"n\":100000}"]);
        await UntilUnwatchedAsync(server);

        Assert.That(await Subscriber.NumberAsync(server, SumAll), Is.LessThan(5000));
        Relay.BeforeDelivery = () => Task.CompletedTask;
        await Subscriber.UntilNumberAsync(server, SumAll, 105_000);
        await AssertNoReplayAsync(server, omitsRenewals: false);
        Assert.That(await Subscriber.NumberAsync(server, SumAll), Is.EqualTo(106_000));
    }

    [Test]
    public async Task Session_WhoseLinkStalls_IsNotRenewed()
    {
        await RunAsync([Retained]);
        await using ServerProcess server = await StartAsync([Retained]);
        var stall = Task.Delay(LongerThanAConclusion);
        Relay.BeforeDelivery = () => stall;

        await Broker.PublishAsync("m/rare", ["{\"n\":1}"]);

        await Subscriber.UntilNumberAsync(server, SumAll, 1);
        await AssertNoReplayAsync(server, omitsRenewals: false);
        Assert.That(await Subscriber.NumberAsync(server, SumAll), Is.EqualTo(1001));
    }

    [TestCaseSource(nameof(Modes))]
    public async Task Connection_ThatHasSubscribed_IsNotWatched(string protocol, string limit)
    {
        await RunInAsync("5", [Retained]);
        Protocol = protocol;

        await using ServerProcess server = await StartAsync([Retained], limit);

        Assert.That(Relay.Watches, Is.Zero);
    }

    [Test]
    public async Task Watch_ThatFails_IsReported_AndCostsNoMessage()
    {
        await RunAsync([Retained]);
        Relay.LosesWatchAnswers = true;

        await using ServerProcess server = await StartAsync([Retained]);

        await AssertNoReplayAsync(server, omitsRenewals: false);
        Assert.That(await ReadWholeLogAsync(server), Does.Contain("No second connection watches the topics"));
    }

    [Test]
    public async Task Watch_ThatHasFailed_StartsAgainAfterFiveMinutes()
    {
        LongForm.Require();
        await RunAsync([Retained], Site);
        await Broker.EndSessionAsync("site");
        await Broker.AddFilterAsync("site", "unused");
        Relay.LosesWatchAnswers = true;
        await using ServerProcess server = await StartAsync([Retained]);
        Relay.LosesWatchAnswers = false;

        await Task.Delay(TimeSpan.FromMinutes(5.5));
        await Broker.PublishAsync("m/new", ["{\"n\":1}"]);

        await UntilRenewedAsync(server, sum: 1);
    }

    // Returns the number of messages, which have their own times.
    private async Task<int> PublishUntilAsync(string topic, Func<Task<bool>> condition)
    {
        int count = 0;
        await Eventually.HoldsAsync(
            async () =>
            {
                await Broker.PublishAsync(topic, [.. Enumerable.Range(0, 10).Select(_ => $"{{\"ts\":{Subscriber.FirstMs + count++},\"n\":1}}")]);
                return await condition();
            },
            Eventually.MaxWait,
            () => Broker.Output);
        return count;
    }

    // Afterward the session itself must deliver.
    private async Task UntilRenewedAsync(ServerProcess server, long sum)
    {
        await Subscriber.UntilNumberAsync(server, SumAll, sum);
        await UntilUnwatchedAsync(server);
        await Subscriber.UntilAsync(server, status => status.GetProperty("patterns")[0].GetProperty("retained").GetInt64() == Topics);
        Assert.That((await Subscriber.NumberAsync(server, SumAll), await Subscriber.SessionsLostAsync(server)), Is.EqualTo((sum, 1)));
    }

    private Task UntilUnwatchedAsync(ServerProcess server) =>
        Eventually.HoldsAsync(() => Task.FromResult(Relay.Watches == 0), Eventually.MaxWait, () => server.Output);
}
