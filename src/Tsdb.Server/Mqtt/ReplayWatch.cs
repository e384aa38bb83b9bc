using Tsdb.Ingest.Messages;
using Tsdb.Server.Configuration;

namespace Tsdb.Server.Mqtt;

/// <summary>Knows which replays a connection has caused, and reports those that may have cost messages. One thread subscribes, and one acknowledges.</summary>
internal sealed class ReplayWatch(MqttReport report)
{
    private const double MaxShareOfQueue = 0.75; // the rest is for messages that were queued behind a replay, and are not recognized as such
    private const long FollowingNs = 3_000_000_000; // which allows for a slow first write; a queue should hold the messages of a restart anyway

    private readonly HashSet<Request?> _reported = []; // with null for the request of an earlier connection
    private volatile Request[] _requests = [];
    private long _acknowledged; // QoS 1 messages
    private (Request Cause, long ReceivedNs)? _lastReplayed;

    /// <inheritdoc cref="StoredSession.QueueLimit"/>
    public int QueueLimit { private get; set; } = MqttOptions.NoQueueLimit;

    /// <summary>True from before the first QoS 1 subscription is sent.</summary>
    public bool HasSubscribed => _requests is not [];

    /// <summary>The filters of those that were sent.</summary>
    public IEnumerable<string> Subscribed => _requests.Select(request => request.Filter);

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
                NoteReplayed(delivery);
            }

            CheckPosition(delivery);
        }
    }

    private void NoteReplayed(Delivery delivery)
    {
        if (Array.FindLast(_requests, request => TopicFilters.Overlap(delivery.Message.Topic, request.Filter)) is { } cause)
        {
            _lastReplayed = (cause, delivery.ReceivedNs);
            return;
        }

        report.Warn(
            "Skipped retained messages that were queued",
            $"they are the rest of a replay, unless the broker is Aedes before 0.40, which needs {MqttSettings.Aedes.Option}");
        ReportOnce(cause: null, "a connection has ended during the replay, so its size is unknown");
    }

    // The broker queues a replay at once, behind all that is unacknowledged, so the position of a message is the length of the queue up to it.
    // Messages that closely follow the replay may have been in that queue too.
    private void CheckPosition(Delivery delivery)
    {
        if (_lastReplayed is not var (cause, replayedNs) || delivery.ReceivedNs - replayedNs > FollowingNs)
        {
            return;
        }

        if (_acknowledged - cause.AcknowledgedBefore > QueueLimit * MaxShareOfQueue)
        {
            ReportOnce(cause, $"with the retained messages of {cause.Filter}, the queue may have been full");
        }
    }

    private void ReportOnce(Request? cause, string reason)
    {
        if (QueueLimit != MqttOptions.NoQueueLimit && _reported.Add(cause))
        {
            report.LargeReplay(
                $"{reason}; the broker is taken to queue {QueueLimit} messages; use MQTT 5, or raise that limit and state it with "
                + MqttSettings.QueueLimit.Option);
        }
    }

    private sealed record Request(string Filter, long AcknowledgedBefore);
}
