using Tsdb.Ingest.Messages;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Mqtt;

/// <summary>Knows which replays a connection has caused, and reports those that may have cost messages. One thread subscribes, and one acknowledges.</summary>
internal sealed class ReplayWatch(MqttReport report)
{
    private const int DefaultQueueLength = 1000; // of Mosquitto

    private volatile Request[] _requests = [];
    private long _acknowledged; // QoS 1 messages

    /// <summary>True from before the first QoS 1 subscription is sent.</summary>
    public bool HasSubscribed => _requests is not [];

    /// <summary>True while a full queue at the broker would be a loss that has not been reported.</summary>
    public bool ReportsOverflow { private get; set; }

    /// <summary>Notes a QoS 1 subscription, before it is sent.</summary>
    public void Subscribing(string filter) => _requests = [.. _requests, new Request(filter, Volatile.Read(ref _acknowledged))];

    /// <summary>Checks messages that have been acknowledged, in their order.</summary>
    public void Check(List<Delivery> acknowledged)
    {
        foreach (Delivery delivery in acknowledged.Where(one => !one.IsUnrepeatable))
        {
            Interlocked.Increment(ref _acknowledged);
            if (delivery.IsReplay)
            {
                CheckReplay(delivery.Message.Topic);
            }
        }
    }

    // The broker queues a replay at once, behind all that is unacknowledged. So the queue was as long as the position of its last message.
    private void CheckReplay(string topic)
    {
        if (Array.FindLast(_requests, request => TopicFilters.Overlap(topic, request.Filter)) is not { } cause)
        {
            report.Warn(
                "Skipped retained messages that were queued",
                $"they are the rest of a replay, unless the broker is Aedes before 0.40, which needs {MqttSettings.Aedes.Option}");
        }
        else if (ReportsOverflow && _acknowledged - cause.AcknowledgedBefore >= DefaultQueueLength)
        {
            ReportsOverflow = false;
            report.LargeReplay(
                $"with the retained messages of {cause.Filter}, the broker has queued {DefaultQueueLength} or more, and may have dropped new ones; use MQTT 5, "
                + $"or raise its limit and set {MqttSettings.AlwaysRenew.Option}");
        }
    }

    private sealed record Request(string Filter, long AcknowledgedBefore);
}
