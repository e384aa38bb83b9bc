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
        await ReplaceSessionAsync("m/unused/by/any/pattern");
        await using ServerProcess server = await StartWaitingAsync(limit);

        await Subscriber.UntilFailsAsync(server, "m/a/+ is not renewed, and delivers nothing if the session has lost it");
        Assert.That(await Subscriber.SilentFiltersAsync(server), Is.EqualTo(["m/+/+"]));
        using HttpResponseMessage refusal = await server.Client.PostAsync("/api/v1/admin/mqtt/renew_filters", content: null);
        Assert.That(refusal.StatusCode, Is.EqualTo(HttpStatusCode.Conflict));
        Assert.That(await refusal.Content.ReadAsStringAsync(), Does.Contain("is to be confirmed first"));
        Assert.That(await Subscriber.ReplaceFiltersAsync(server), Is.EqualTo(HttpStatusCode.NoContent));

        Assert.That(await Subscriber.SilentFiltersAsync(server), Is.EqualTo(["m/+/+"]), "The command alone does not show that it has helped.");
        await AssertReceivesWidenedAsync(server);
        Assert.That(await Subscriber.SilentFiltersAsync(server), Is.Empty);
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
    public async Task Start_WithAChangedPatternInAnIntactSession_ReportsNeitherAGapNorSilence()
    {
        await RunAsync([Other]);
        await StopAsync(await StartWaitingAsync(Limited));

        await using ServerProcess server = await StartWaitingAsync(Limited);

        await Broker.PublishAsync("m/a/old", ["{\"n\":1}"]);
        await Subscriber.UntilNumberAsync(server, SumAll, 1);
        Assert.That(await Subscriber.SilentFiltersAsync(server), Is.Empty);
        Assert.That(await Subscriber.SessionsLostAsync(server), Is.Zero);
        Assert.That(await Subscriber.OmitsRenewalsAsync(server), Is.False);
    }

    [Test]
    public async Task Filter_ThatAnotherProgramHasRemoved_IsReportedAsSilent_AndRenewedOnCommand()
    {
        await using ServerProcess server = await StartWithoutTheOtherFilterAsync();
        Assert.That(await Subscriber.SilentFiltersAsync(server), Is.EqualTo(["m/a/+"]));
        Assert.That(await server.Client.GetStringAsync("/metrics"), Does.Match(@"\nmqtt_silent_filters(\{.*\})? 1\n"));

        Assert.That(await Subscriber.RenewFiltersAsync(server), Is.EqualTo(HttpStatusCode.NoContent));

        Assert.That(await Subscriber.SilentFiltersAsync(server), Is.EqualTo(["m/a/+"]), "The command alone does not show that it has helped.");
        await AssertReceivesBothAsync(server);
        Assert.That(await Subscriber.SilentFiltersAsync(server), Is.Empty);
    }

    [Test]
    public async Task Filter_ThatAnotherProgramHasRemoved_IsLoggedAfterFiveMinutes()
    {
        LongForm.Require();
        await using ServerProcess server = await StartWithoutTheOtherFilterAsync();

        await Task.Delay(TimeSpan.FromMinutes(2.5));
        await Broker.PublishAsync("m/second", ["{\"n\":0}"]); // or its filter would fall silent just after the check
        await Task.Delay(TimeSpan.FromMinutes(3));

        Assert.That(await ReadWholeLogAsync(server), Does.Contain("These filters have delivered nothing for 5 min: m/a/+:"));
    }

    [Test]
    public async Task Filter_ThatAnotherProgramHasRemoved_IsReportedAsSilentAfterItsBacklog()
    {
        LongForm.Require();
        await RunAsync([Retained, Other], Site);
        await Broker.PublishAsync("m/a/queued", ["{\"n\":0}"]);
        await Broker.RemoveFilterAsync("site", "m/a/+");
        await using ServerProcess server = await StartAsync([Retained, Other]);
        await Subscriber.UntilNumberAsync(server, "SELECT count(n) FROM m", 1);

        await Task.Delay(TimeSpan.FromMinutes(5));
        await Broker.PublishAsync("m/live", ["{\"n\":0}"]);
        await Subscriber.UntilNumberAsync(server, "SELECT count(n) FROM m", 2);

        Assert.That(await Subscriber.SilentFiltersAsync(server), Is.EqualTo(["m/a/+"]));
        Assert.That(await Subscriber.RenewFiltersAsync(server), Is.EqualTo(HttpStatusCode.NoContent));
        await AssertReceivesBothAsync(server);
    }

    [Test]
    public async Task Filter_ThatAnInterruptedRunHasLostWithoutATrace_IsReportedAsSilent_AndRenewedOnCommand()
    {
        await RunAsync([Retained, Other], Site);
        Save("early");
        await Broker.EndSessionAsync("site");
        Relay.RefusesGuards = true;
        await KillAtTheAnswerAsync(Version311);
        Relay.RefusesGuards = false;
        Return("early");
        await using ServerProcess server = await StartAsync([Retained, Other]);

        Assert.That(await Subscriber.SilentFiltersAsync(server), Is.EqualTo(["m/+", "m/a/+"]));
        Assert.That(await Subscriber.RenewFiltersAsync(server), Is.EqualTo(HttpStatusCode.NoContent));

        await AssertReceivesBothAsync(server);
    }

    [Test]
    public async Task Filter_ThatTheConnectionHasRenewed_IsNotReportedAsSilent([Range(1, 2)] int mode)
    {
        (Protocol, string limit) = (Modes[mode][0], Modes[mode][1]);
        await RunAsync([Other], limit);

        await using ServerProcess server = await StartAsync([Other], limit);

        Assert.That(await Subscriber.SilentFiltersAsync(server), Is.Empty);
    }

    [Test]
    public async Task Renewal_DuringABacklog_StoresEachMessageOnce([Range(0, 2)] int mode)
    {
        const int backlog = 5000;
        (Protocol, string limit) = (Modes[mode][0], Modes[mode][1]);
        await RunAsync([Retained], limit);
        await Broker.PublishAsync("m/queued", Enumerable.Repeat("{\"n\":1}", backlog));
        await using ServerProcess server = await Subscriber.StartAsync(Files["data"], Relay.Url, [Retained], "--mqtt-protocol", Protocol, limit);

        Assert.That(await Subscriber.RenewFiltersAsync(server), Is.EqualTo(HttpStatusCode.NoContent));

        await Broker.PublishAsync("m/after", ["{\"n\":10000}"]);
        await Subscriber.UntilNumberAsync(server, SumAll, 10_000);
        Assert.That(await Subscriber.NumberAsync(server, SumAll), Is.EqualTo(10_000 + backlog));
    }

    [Test]
    public async Task Start_AfterARenewal_CausesNoReplay()
    {
        await RunAsync([Retained]);
        await using (ServerProcess renewing = await StartAsync([Retained]))
        {
            Assert.That(await Subscriber.RenewFiltersAsync(renewing), Is.EqualTo(HttpStatusCode.NoContent));
            await Subscriber.UntilHandledAsync(renewing, Topics);
            await ReadWholeLogAsync(renewing);
        }

        await using ServerProcess server = await StartAsync([Retained]);

        await AssertNoReplayAsync(server, omitsRenewals: false);
    }

    [Test]
    public async Task Renewal_WhoseReplayNearsTheQueueLimit_IsReported()
    {
        await RunAsync([Retained]);
        await Broker.RetainAsync(90);
        await using ServerProcess server = await StartAsync([Retained]);
        Assert.That(await Subscriber.LargeReplaysAsync(server), Is.Zero);

        Assert.That(await Subscriber.RenewFiltersAsync(server), Is.EqualTo(HttpStatusCode.NoContent));

        await Subscriber.UntilAsync(server, status => status.GetProperty("largeReplays").GetInt64() == 1);
    }

    [Test]
    public async Task Renewal_WithoutAConnection_IsRefused()
    {
        await using ServerProcess server = await StartAsync([Retained]);
        await Broker.DisposeAsync();
        await Subscriber.UntilAsync(server, status => !status.GetProperty("connected").GetBoolean());

        Assert.That(await Subscriber.RenewFiltersAsync(server), Is.EqualTo(HttpStatusCode.Conflict));
    }

    [Test]
    public async Task Renewal_ThatTheBrokerDoesNotGrant_IsNoSuccess()
    {
        await using Broker limited = await Broker.StartAsync(Directory.CreateDirectory(Files["limited"]).FullName, "max_qos 0");
        await using ServerProcess server = await Subscriber.StartAsync(Files["data"], limited, [Retained]);

        using HttpResponseMessage response = await server.Client.PostAsync("/api/v1/admin/mqtt/renew_filters", content: null);

        Assert.That(response.StatusCode, Is.EqualTo(HttpStatusCode.Conflict));
        Assert.That(await response.Content.ReadAsStringAsync(), Does.Contain("the broker has not granted QoS 1"));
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
    private async Task ReplaceSessionAsync(string filter)
    {
        await Broker.EndSessionAsync("site");
        await Broker.AddFilterAsync("site", filter);
    }

    private async Task<ServerProcess> StartWithoutTheOtherFilterAsync()
    {
        await RunAsync([Retained, Other], Site);
        await ReplaceSessionAsync("m/+");
        ServerProcess server = await StartAsync([Retained, Other]);
        await Broker.PublishAsync("m/first", ["{\"n\":0}"]);
        await Subscriber.UntilNumberAsync(server, "SELECT count(n) FROM m", 1);
        return server;
    }

    private async Task<ServerProcess> StartWaitingAsync(string limit)
    {
        ServerProcess server = await Subscriber.StartAsync(Files["data"], Relay.Url, [Widened], "--mqtt-protocol", Protocol, limit);
        await Subscriber.UntilFailsAsync(server, "m/a/+ instead of m/+/+");
        return server;
    }
}
