using System.Net;
using Tsdb.Testing.Processes;

namespace Tsdb.EndToEnd.Tests.Mqtt;

/// <summary>Where the server cannot know the session's filters, it reports that, does no harm, and repairs them on command.</summary>
public sealed class MqttCommandTests : MarkerFixture
{
    private const string Widened = "m/{room}/{device}?db=home";

    [Test]
    public async Task Start_WithAStateFromBeforeAConfirmedChange_DoublesNoMessage([Range(0, 2)] int mode)
    {
        (Protocol, string limit) = (Modes[mode][0], Modes[mode][1]);
        await RunAsync([Other], limit);
        Save("early");
        await using (ServerProcess confirmed = await StartWaitingAsync(limit))
        {
            Assert.That(await Subscriber.ReplaceFiltersAsync(confirmed), Is.EqualTo(HttpStatusCode.NoContent));
            await ReadWholeLogAsync(confirmed);
        }

        Return("early");
        await using ServerProcess server = await StartWaitingAsync(limit);

        await AssertReceivesWidenedAsync(server);
    }

    [Test]
    public async Task Start_WithAChangedPatternInAnEmptiedSession_ReportsTheDoubt_AndTheConfirmationRepairsIt([Range(0, 2)] int mode)
    {
        (Protocol, string limit) = (Modes[mode][0], Modes[mode][1]);
        await RunAsync([Other], limit, Site);
        await EmptySessionAsync();
        await using ServerProcess server = await StartWaitingAsync(limit);

        await Subscriber.UntilFailsAsync(server, "m/a/+ is not renewed, and delivers nothing if the session has lost it");
        Assert.That(await Subscriber.ReplaceFiltersAsync(server), Is.EqualTo(HttpStatusCode.NoContent));

        await AssertReceivesWidenedAsync(server);
    }

    [Test]
    public async Task Start_WithAChangedPatternWhoseOldFilterLacksItsMarker_CountsAGap()
    {
        await RunAsync([Retained, Other]);
        Save("early");
        await RunAsync([Retained]);
        Return("early");

        await using ServerProcess server = await StartWaitingAsync(Limited);

        Assert.That(await Subscriber.SessionsLostAsync(server), Is.EqualTo(1));
        Assert.That(await Subscriber.ReplaceFiltersAsync(server), Is.EqualTo(HttpStatusCode.NoContent));
        await AssertReceivesWidenedAsync(server);
        Assert.That(await Subscriber.OmitsRenewalsAsync(server), Is.False);
    }

    [Test]
    public async Task Start_WithAChangedPatternInAnIntactSession_CountsNoGap()
    {
        await RunAsync([Other]);
        await StopAsync(await StartWaitingAsync(Limited));

        await using ServerProcess server = await StartWaitingAsync(Limited);

        Assert.That(await Subscriber.SessionsLostAsync(server), Is.Zero);
        Assert.That(await Subscriber.OmitsRenewalsAsync(server), Is.False);
    }

    // The access list hides $SYS, so that the broker is not recognized as one that keeps the backlog of a replaced filter.
    protected override string Configure()
    {
        File.WriteAllText(Files["acl"], "topic readwrite m/#\n");
        return $"acl_file {Files["acl"]}\nallow_duplicate_messages true";
    }

    // A doubled message would precede the last one.
    private async Task AssertReceivesWidenedAsync(ServerProcess server)
    {
        await Broker.PublishAsync("m/a/old", Enumerable.Repeat("{\"n\":1}", 10));
        await Broker.PublishAsync("m/b/new", ["{\"n\":100}"]);
        await Subscriber.UntilNumberAsync(server, SumAll, 100);
        Assert.That(await Subscriber.NumberAsync(server, SumAll), Is.EqualTo(110));
    }

    // As another program with the client ID does. The markers stay.
    private async Task EmptySessionAsync()
    {
        await Broker.EndSessionAsync("site");
        await Broker.AddFilterAsync("site", "m/unused/by/any/pattern");
    }

    private async Task<ServerProcess> StartWaitingAsync(string limit)
    {
        ServerProcess server = await Subscriber.StartAsync(Files["data"], Relay.Url, [Widened], "--mqtt-protocol", Protocol, limit);
        await Subscriber.UntilFailsAsync(server, "m/a/+ instead of m/+/+");
        return server;
    }
}
