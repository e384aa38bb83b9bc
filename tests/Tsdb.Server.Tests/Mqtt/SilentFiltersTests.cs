using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using Tsdb.Server.Mqtt;
using Tsdb.Server.Transport;
using Tsdb.Testing.Logging;

namespace Tsdb.Server.Tests.Mqtt;

/// <summary>The silent filters of the status, on a simulated clock.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class SilentFiltersTests : IDisposable
{
    private static readonly string[] Patterns = ["renewed", "a/+/x", "b/#", "a/y/+"];
    private static readonly string[] Unrenewed = ["b/#", "a/+/+"];

    private readonly ServiceProvider _services = new ServiceCollection().AddMetrics().BuildServiceProvider();
    private readonly FakeTimeProvider _time = new();
    private readonly MqttReport _report;

    public SilentFiltersTests()
    {
        IMeterFactory meters = _services.GetRequiredService<IMeterFactory>();
        _report = new MqttReport(MqttSamples.OptionsFor(Patterns), meters, _time, new ListLogger<MqttReport>()) { IsActive = true };
        _report.Connected("site", missing: null, Unrenewed);
    }

    private string[] Silent => _report.Read().SilentFilters;

    public void Dispose() => _services.Dispose();

    [TestCase("renewed", "b/# a/+/+")]
    [TestCase("a/+/x", "b/#")]
    [TestCase("a/y/+", "b/#")]
    [TestCase("b/#", "a/+/+")]
    public void Message_EndsTheSilenceOfItsFilterAlone(string pattern, string silent)
    {
        Receive(pattern);

        Assert.That(Silent, Is.EqualTo(silent.Split(' ')));
    }

    [Test]
    public void Filter_ThatHasOnlyABacklog_IsSilentFiveMinutesAfterItsLastMessage()
    {
        Receive("b/#");
        _time.Advance(TimeSpan.FromMinutes(4));
        Receive("b/#");

        _time.Advance(TimeSpan.FromSeconds(299));
        Assert.That(Silent, Does.Not.Contain("b/#"));
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.That(Silent, Does.Contain("b/#"));
    }

    [Test]
    public void Outage_NeitherBeginsNorEndsASilence()
    {
        Receive("b/#");

        _report.Disconnected("the broker is down");
        _time.Advance(TimeSpan.FromHours(1));

        Assert.That(Silent, Is.EqualTo(["a/+/+"]));
        _report.Connected("site", missing: null, Unrenewed);
        Assert.That(Silent, Is.EqualTo(Unrenewed));
    }

    [Test]
    public void FailingWrite_NeitherBeginsNorEndsASilence()
    {
        Receive("b/#");

        _report.CannotWrite("the disk is full");
        _time.Advance(TimeSpan.FromHours(1));

        Assert.That(Silent, Is.EqualTo(["a/+/+"]));
        _report.Written(pattern: 0, new InProcessResponse(Status: 204, Error: ""));
        Assert.That(Silent, Is.EqualTo(Unrenewed));
    }

    [Test]
    public void Renewal_EndsASilenceOnlyWithAMessage_AndThenForGood()
    {
        _report.Connected("site", missing: null, unrenewed: []);
        Assert.That(Silent, Is.EqualTo(Unrenewed));

        Receive("b/#");
        _time.Advance(TimeSpan.FromHours(1));

        Assert.That(Silent, Is.EqualTo(["a/+/+"]));
    }

    [Test]
    public void Replay_EndsNoSilence()
    {
        _report.Admit(new Delivery(MqttSamples.Message(isRetained: true), ReceivedNs: 0) { IsReplay = true }, Patterns.IndexOf("b/#"));

        Assert.That(Silent, Is.EqualTo(Unrenewed));
    }

    [TestCase("a/u/u", "b/#")]
    [TestCase("stray", "b/# a/+/+")]
    public void UnmatchedMessage_EndsTheSilenceOfAFilterThatCoversIt(string topic, string silent)
    {
        var delivery = new Delivery(MqttSamples.Message(isRetained: false), ReceivedNs: 0);
        delivery.Message.Topic = topic;

        _report.Admit(delivery, pattern: null);

        Assert.That(Silent, Is.EqualTo(silent.Split(' ')));
    }

    private void Receive(string pattern) => _report.Admit(new Delivery(MqttSamples.Message(isRetained: false), ReceivedNs: 0), Patterns.IndexOf(pattern));
}
