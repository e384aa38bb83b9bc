using MQTTnet;
using MQTTnet.Packets;
using MQTTnet.Protocol;
using Tsdb.Server.Mqtt;

namespace Tsdb.Server.Tests.Mqtt;

public sealed class DeliveryComparisonTests
{
    private readonly List<string> _stored = [];
    private DeliveryComparison _comparison = null!;

    [SetUp]
    public void Start()
    {
        _stored.Clear();
        _comparison = new DeliveryComparison(["m/+", "new/+"], unproven: ["m/+"], one => _stored.Add(one.ApplicationMessage.ConvertPayloadToString()));
    }

    [Test]
    public void MissedMessages_AreStoredInOrderAfterTwoWholeRounds_UntilTheSessionDeliversTheirTopic()
    {
        Receive("m/rare", "1");
        Rounds(2, () => Both("m/busy", 10));
        Receive("m/rare", "2");
        Assert.That(_stored, Is.Empty);

        Rounds(1, () => Both("m/busy", 10));
        Receive("m/rare", "3");
        Deliver("m/rare", "4");
        Receive("m/rare", "4");

        Assert.That((_comparison.MissedTopic, string.Join(' ', _stored)), Is.EqualTo(("m/rare", "1 2 3")));
    }

    [Test]
    public void Topic_ThatTheSessionDeliversLate_OrWhoseFilterIsProven_IsNotMissed()
    {
        Receive("m/late", "1");
        Receive("new/a", "1");
        Rounds(2, () => { });
        Deliver("m/late", "1");

        Rounds(20, () => { });

        Assert.That((_comparison.MissedTopic, _comparison.IsFutile, _stored.Count), Is.EqualTo(((string?)null, false, 0)));
    }

    [TestCase(100, 10)] // a backlog of equal readings
    [TestCase(10, 100)] // more than the link carries
    public void Session_ThatStaysBehind_MakesTheWatchFutile(int delivered, int received)
    {
        Receive("m/rare", "1");

        Rounds(5, () =>
        {
            Repeat(delivered, () => Deliver("m/busy", "on"));
            Repeat(received, () => Receive("m/busy", "on"));
        });

        Assert.That((_comparison.MissedTopic, _comparison.IsFutile), Is.EqualTo(((string?)null, true)));
    }

    [Test]
    public void Session_WithASlowBacklogAmidQos0Messages_IsBehind()
    {
        Receive("m/rare", "1");

        Rounds(5, () =>
        {
            Both("m/busy", 100, MqttQualityOfServiceLevel.AtMostOnce);
            Deliver("m/queued", "old");
        });

        Assert.That(_comparison.MissedTopic, Is.Null);
    }

    [Test]
    public void Session_ThatCannotStore_IsBehind()
    {
        Receive("m/rare", "1");

        Repeat(5, () => _comparison.EndRound(wasStoring: false));

        Assert.That(_comparison.MissedTopic, Is.Null);
    }

    [Test]
    public void Session_ThatDeliversOnlyOtherFilters_GetsFifteenRounds()
    {
        Receive("m/rare", "1");
        Rounds(15, () => Deliver("removed/a", "1"));
        Assert.That(_comparison.MissedTopic, Is.Null);

        Rounds(1, () => Deliver("removed/a", "1"));

        Assert.That(_comparison.MissedTopic, Is.EqualTo("m/rare"));
    }

    [Test]
    public void HeldMessages_AreLimited()
    {
        Repeat(20, () => Receive("m/rare", new string('x', 1 << 20)));

        Rounds(3, () => { });

        Assert.That(_stored, Has.Count.EqualTo(8));
    }

    private static MqttApplicationMessage Message(string topic, string payload, MqttQualityOfServiceLevel level) =>
        new MqttApplicationMessageBuilder().WithTopic(topic).WithPayload(payload).WithQualityOfServiceLevel(level).Build();

    private static void Repeat(int count, Action action)
    {
        for (int i = 0; i < count; i++)
        {
            action();
        }
    }

    private void Rounds(int count, Action traffic) => Repeat(count, () =>
    {
        traffic();
        _comparison.EndRound(wasStoring: true);
    });

    private void Both(string topic, int count, MqttQualityOfServiceLevel level = MqttQualityOfServiceLevel.AtLeastOnce) => Repeat(count, () =>
    {
        Receive(topic, "on");
        Deliver(topic, "on", level);
    });

    private void Deliver(string topic, string payload, MqttQualityOfServiceLevel level = MqttQualityOfServiceLevel.AtLeastOnce) =>
        _comparison.AddDelivered(Message(topic, payload, level));

    private void Receive(string topic, string payload) => _comparison.AddReceived(
        new("watch", Message(topic, payload, MqttQualityOfServiceLevel.AtMostOnce), new MqttPublishPacket(), (_, _) => Task.CompletedTask));
}
